using AkkaHa.Cli.Assess;
using AkkaHa.Cli.Assess.Hosts;
using AkkaHa.Cli.Assess.Managers;
using AkkaHa.Cli.Assess.Output;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;

namespace AkkaHa.Cli.Tests.Assess;

/// <summary>What the hosts h1, h2 and so on of a healthy cluster would answer. A test plants its faults.</summary>
internal sealed class Site
{
    public static readonly DateTimeOffset Now = new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);

    private readonly IPresentManager _manager;
    private readonly string _driver;
    private readonly List<Func<AssessedCluster, AssessedCluster>> _faults = [];

    public Site(IPresentManager manager, int hosts = 3)
    {
        (_manager, _driver) = (manager, manager is StockProxmox ? DriverDefinition.Proxmox : "libvirt");
        Hosts = Enumerable.Range(1, hosts).ToDictionary(n => $"h{n}", n => new HostSurvey($"h{n}", manager.Kind, [])
        {
            MemoryMib = 8192,
            Nics = new() { [$"10.0.0.{n}"] = ["eth0"], [$"10.0.1.{n}"] = ["eth1"] },
        });
    }

    public Dictionary<string, HostSurvey> Hosts { get; }

    public static string CorosyncConf(int hosts, string quorum = "") =>
        "nodelist {\n" + string.Concat(Enumerable.Range(1, hosts).Select(
            n => $"node {{\nname: h{n}\nnodeid: {n}\nring0_addr: 10.0.0.{n}\nring1_addr: 10.0.1.{n}\n}}\n"))
        + $"}}\nquorum {{\n{quorum}\n}}\n";

    /// <summary>Sets a text of the manager on one host, or on all.</summary>
    public Site Text(string name, string text, string? host = null)
    {
        foreach (var survey in Hosts.Values.Where(survey => (host ?? survey.Name) == survey.Name))
            survey.Texts[name] = text;
        return this;
    }

    /// <summary>Adds a running guest with a disk on the share.</summary>
    public Site Guest(string host, int number, Func<SurveyedGuest, SurveyedGuest>? change = null, int memoryMib = 1024)
    {
        var path = $"/mnt/vm/{number}.raw";
        var definition = new ResourceDefinition(
            ResourceId.Vm(number), new Guid(number, 0, 0, new byte[8]), $"web{number}", memoryMib, 1,
            [new("nas", path)])
        {
            Driver = new(_driver) { Source = new(host) },
        };
        var guest = new SurveyedGuest(definition, GuestDisks.None, [new(path, 7, "nas:/vm", Now.UtcDateTime)]);
        Hosts[host].Guests.Add(change?.Invoke(guest) ?? guest);
        return this;
    }

    /// <summary>Changes what hosts have found for the guest that was added with this number.</summary>
    public Site Finds(string hosts, int number, Func<HostChecks, ResourceId, HostChecks> change) => With(
        hosts,
        (host, cluster) => host with
        {
            Checks = change(host.Checks!, cluster.Guests.First(g => g.Definition.Uuid.ToByteArray()[0] == number).Id),
        });

    public Site Refuses(string hosts, int number, string why) => Finds(hosts, number, (checks, id) =>
        checks with { Report = checks.Report with { CannotRun = checks.Report.CannotRun.Add(id, why) } });

    public Site Unreachable(string host)
    {
        Hosts[host].Guests.Clear();
        return With(host, (known, _) => new(known.Name) { Error = "No route to host" });
    }

    public Report Assess(string fail = "", params string[] zones)
    {
        var hosts = Hosts.Values.Select(survey => new AssessedHost(new(survey.Name)) { Survey = survey }).ToList();
        var guests = ClusterReader.GuestsOf(hosts);
        var stamps = guests.ToDictionary(guest => $"{guest.Id}", guest => guest.Found.Stamps);
        var cluster = new AssessedCluster(
            [
                .. hosts.Select(host => host with
                {
                    Checks = new(ClusterModel.EmptyReport(host.Name) with { Drivers = [_driver] }, new(stamps), []),
                }),
            ],
            guests);
        cluster = _faults.Aggregate(cluster, (next, fault) => fault(next));
        return Assessment.Of(
            cluster with { Now = Now, Zones = AssessCommand.ZonesOf(zones) }, _manager,
            [.. fail.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(name => new NodeName(name))]);
    }

    /// <summary>The fate of the first guest of h1, or of another.</summary>
    public GuestFate FateOf(int index = 0) => Assess("h1").Failures[0].Guests[index];

    private Site With(string hosts, Func<AssessedHost, AssessedCluster, AssessedHost> change)
    {
        _faults.Add(cluster => cluster with
        {
            Hosts = cluster.Hosts.ConvertAll(h => hosts.Split(',').Contains(h.Name.Value) ? change(h, cluster) : h),
        });
        return this;
    }
}
