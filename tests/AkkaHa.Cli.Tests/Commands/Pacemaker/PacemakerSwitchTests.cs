using System.Xml.Linq;
using AkkaHa.Cli.Commands.Pacemaker;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Inventory.Pacemaker;
using AkkaHa.Devices.Processes;
using AkkaHa.Node.Settings;
using AkkaHa.Protocol.Operator;
using static AkkaHa.Cli.Tests.Commands.Pacemaker.CibBuilder;

namespace AkkaHa.Cli.Tests.Commands.Pacemaker;

/// <summary>Three hosts with SBD, whose tools and daemons the test plays. Pacemaker runs web and db on h1.</summary>
public sealed class PacemakerSwitchTests : IToolRunner
{
    private static readonly string[] _hosts = ["h1", "h2", "h3"];

    private readonly CibBuilder _cib = new CibBuilder().Guests("web", "db")
        .Options("have-watchdog=true|stonith-watchdog-timeout=10")
        .Add("constraints", "<rsc_order id='order' first='db' then='web'/>");

    private readonly Dictionary<string, FoundGuest> _domains = [];
    private readonly List<AddResource> _adopted = [];
    private readonly HashSet<string> _armed = [];
    private readonly List<string> _changes = [];
    private readonly List<string> _printed = [];
    private string _saved = "";
    private string _watchdogObstacle = "";
    private bool _isStopped;
    private int _staleReadings;
    private int? _failingChange;
    private string? _failingName;

    public PacemakerSwitchTests()
    {
        Found("web");
        Found("db");
    }

    [Fact]
    public async Task Guests_are_released_then_adopted_and_SBD_stops_before_its_watchdog_is_taken()
    {
        _cib.Add("resources", Domain("old", "target-role=Stopped")).Attributes(3, "standby=on");

        await Switch();

        string[] expected =
        [
            "maintenance h3", "define", "release", "adopt db Started", "adopt web Started", "adopt old Stopped",
            "maintenance-mode", "systemctl stop pacemaker", "systemctl stop corosync",
            "systemctl mask pacemaker corosync", "akkaha pacemaker watchdog",
        ];
        Assert.Equal(expected, _changes.Distinct());
        Assert.Equal(_hosts, _armed);
    }

    [Fact]
    public async Task A_dry_run_changes_nothing_and_prints_no_password()
    {
        _cib.Bmcs();

        await Switch(isConfirmed: false);

        Assert.Empty(_changes);
        Assert.Contains("  - add and test the fence devices bmc1, bmc2, bmc3", _printed);
        Assert.DoesNotContain(_printed, line => line.Contains("hunter22", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_same_command_continues_after_a_failure_of_any_step()
    {
        await Switch();
        foreach (var index in Enumerable.Range(0, _changes.Count))
        {
            var cluster = new PacemakerSwitchTests { _failingChange = index };

            var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => cluster.Switch());
            await cluster.Switch();

            Assert.EndsWith("repeat: akkaha pacemaker switch-over", failure.Message, StringComparison.Ordinal);
            Assert.Equal((2, 3, true), (cluster._adopted.Count, cluster._armed.Count, cluster._isStopped));
        }
    }

    [Fact]
    public async Task Guests_that_are_tied_to_another_resource_stay_and_so_does_Pacemaker()
    {
        Found("mail");
        _cib.Bmcs().Guests("mail").Colocation("db", "share", "INFINITY")
            .Add("resources", Primitive("share", "ocf:heartbeat:Filesystem"));

        await Switch();

        Assert.Equal(["devices", "fence test", "release", "adopt mail Started"], _changes.Distinct());
        Assert.Equal(["web", "db"], _cib.Cib.Guests.Where(guest => guest.IsManaged).Select(guest => guest.Id));
        AssertStays("web", "'order' ties it to db");
    }

    [Fact]
    public async Task Guests_on_a_file_system_of_all_hosts_are_taken_once_a_standby_would_drain_them()
    {
        _cib.Bmcs().Colocation("db", "share", "INFINITY")
            .Add("resources", $"<clone id='share'>{Primitive("mount", "ocf:heartbeat:Filesystem")}</clone>");

        await Switch();

        Assert.Equal(
            ["devices", "fence test", "drain", "release", "adopt db Started", "adopt web Started"],
            _changes.Distinct());
    }

    [Theory]
    [InlineData("is-managed=false", "", "unmanaged")]
    [InlineData("remote-node=inner", "", "guest node")]
    [InlineData("", "hypervisor=xen:///", "qemu:///system")]
    [InlineData("", "backingfile=/base", "backingfile")]
    [InlineData("", "", "It should run")]
    public async Task A_guest_that_cannot_be_taken_is_listed_with_the_reason(string meta, string parameters, string why)
    {
        _cib.Bmcs().Add("resources", Domain("odd", meta, parameters));

        await Switch();

        AssertStays("odd", why);
        Assert.Equal((2, false), (_adopted.Count, _isStopped));
    }

    [Fact]
    public async Task A_released_guest_that_AkkaHa_refuses_returns_to_Pacemaker()
    {
        _cib.Bmcs();
        await Assert.ThrowsAsync<InvalidOperationException>(() => SwitchFailingAt("adopt web Started"));
        _domains["web"] = _domains["web"] with { Obstacle = "It has a local disk." };

        await Switch();

        Assert.Equal(["web"], _cib.Cib.Guests.Where(guest => guest.IsManaged).Select(guest => guest.Id));
    }

    [Fact]
    public async Task A_guest_that_ends_between_its_release_and_its_adoption_is_started_by_AkkaHa()
    {
        await Assert.ThrowsAsync<InvalidOperationException>(() => SwitchFailingAt("adopt web Started"));
        _domains.Remove("web");

        await Switch();

        Assert.Equal(("web", RequestedState.Started), (_adopted[^1].Definition.Name, _adopted[^1].Requested));
    }

    [Theory]
    [InlineData("offline", "Pacemaker does not run on h2")]
    [InlineData("maintenance", "maintenance mode")]
    [InlineData("other resource", "SBD keeps the watchdogs")]
    [InlineData("nowayout", "SBD keeps the watchdogs")]
    [InlineData("no fencing", "akkaha setup --bmc h1=ADDRESS")]
    public async Task Nothing_changes_if_guests_would_lose_protection_or_get_two_managers(string fault, string why)
    {
        _watchdogObstacle = fault == "nowayout" ? fault : "";
        _ = fault switch
        {
            "offline" => _cib.Offline(2),
            "maintenance" => _cib.Options("maintenance-mode=true"),
            "other resource" => _cib.Add("resources", Primitive("address", "ocf:heartbeat:IPaddr2")),
            "no fencing" => _cib.Options("stonith-enabled=false"),
            _ => _cib,
        };

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => Switch());

        Assert.Contains(why, refusal.Message, StringComparison.Ordinal);
        Assert.Empty(_changes);
    }

    Task<ToolResult> IToolRunner.RunAsync(ToolCommand command, CancellationToken cancellationToken)
    {
        var line = command.Program is "sh" or "ssh"
            ? command.Arguments[^1]
            : $"{command.Program} {string.Join(' ', command.Arguments)}";
        var output = Play(line, command.Program == "ssh" ? $"h{command.Arguments[^2][^1]}" : "h1", command.Input);
        return Task.FromResult(new ToolResult(new(output is null ? 1 : 0, null), false, output ?? "", "", default));
    }

    private string? Play(string line, string host, string input)
    {
        string? Change(string name, Action effect)
        {
            if (!Succeeds(name))
                return null;
            effect();
            return "";
        }

        return line.Split(' ') switch
        {
            ["cibadmin", "--query", ..] => _isStopped ? _saved : _cib.ToString(),
            ["cat", ..] => ReadDisk(),
            ["for", ..] => string.Concat(_cib.Cib.Guests.Select(g => $"<domain><name>{g.Id}</name></domain>\0")),
            [.., "--check"] => _watchdogObstacle,
            ["akkaha", "fence", ..] => Change("fence test", () => { }),
            ["akkaha", ..] => Change(line, () => Assert.True(_isStopped && _armed.Add(host))),
            ["virsh", .., var name] => Change("define", () => Found(name.Trim('\''), isOff: true)),
            ["systemctl", ..] => Change(line.Split(" &&")[0], () => _isStopped = true),
            _ when _isStopped => null,
            ["crm_resource", "--wait", ..] => "",
            ["crm_attribute", ..] => Change("maintenance-mode", () => _cib.Options("maintenance-mode=true")),
            ["cibadmin", "--modify", _, "configuration", ..] => Change("drain", () => { }),
            ["cibadmin", "--modify", ..] => Change("release", () => Merge(XElement.Parse(input))),
            ["cibadmin", "--delete", _, var path] => Change("return", () => Marks(path.Split('\'')[1]).Remove()),
            _ => throw new NotSupportedException(line),
        };
    }

    private void AssertStays(string guest, string why) => Assert.Contains(
        why, _printed.Single(line => line.StartsWith($"Stays with Pacemaker: {guest}.", StringComparison.Ordinal)),
        StringComparison.Ordinal);

    // The disks lag behind for more than one round of readings.
    private string ReadDisk()
    {
        _staleReadings = _saved == Configuration() ? 0 : _staleReadings + 1;
        return _saved = _staleReadings > _hosts.Length ? Configuration() : _saved;
    }

    private string Configuration() => new XElement("cib", _cib.Root.Element("configuration")).ToString();

    private IEnumerable<XElement> Marks(string id) => _cib.Root.Descendants().Where(each => CibValues.Id(each) == id);

    private void Merge(XElement change)
    {
        foreach (var set in change.Descendants("meta_attributes").Where(set => !Marks(CibValues.Id(set)).Any()))
            Marks(CibValues.Id(set.Parent!)).Single().Add(set);
    }

    private object Answer(IOperatorRequest request) => request switch
    {
        StatusRequest => new StatusReply
        {
            AnsweredBy = new("h1"),
            Nodes =
            [
                .. _hosts.Select(host => new NodeStatus(new(host), "online", "", "", true, true, "", false)
                {
                    Facts = _armed.Contains(host) ? NodeFacts.HasWatchdog : NodeFacts.Known,
                }),
            ],
        },
        FoundGuestsRequest => new FoundGuestsReport([new(new("h1"), [.. _domains.Values])], []),
        ResourceQuery => new ResourceReply(
            [.. _adopted.Select(add => new ResourceRecord(add.Definition, add.Requested, ActualState.Started))],
            [], []),
        ReadinessRequest => new ReadinessReport([], []),
        ShowConfig => new ConfigText(1, ""),
        ChangeConfig change when change.IsDryRun || Succeeds("devices") => new ConfigReport(2, [], []),
        Submit { Command: SetMaintenance set } when Succeeds($"maintenance {set.Node}") => new CommandAccepted(1),
        Submit { Command: AddResource add, TakesOver: true }
            when Succeeds($"adopt {add.Definition.Name} {add.Requested}") => Adopt(add),
        _ => new CommandRefused("no"),
    };

    private CommandAccepted Adopt(AddResource add)
    {
        Assert.False(Cib.Parse(_saved).Guests.Single(guest => guest.Id == add.Definition.Name).IsManaged);
        Assert.All(add.Definition.After, first => Assert.Contains(_adopted, each => each.Definition.Id == first));
        Assert.DoesNotContain(_adopted, each => each.Definition.Id == add.Definition.Id);
        _adopted.Add(add);
        return new(1);
    }

    private bool Succeeds(string change)
    {
        _changes.Add(change);
        return _changes.Count - 1 != _failingChange && change != _failingName;
    }

    private async Task SwitchFailingAt(string change)
    {
        _failingName = change;
        try
        {
            await Switch();
        }
        finally
        {
            _failingName = null;
        }
    }

    private void Found(string name, bool isOff = false) =>
        _domains[name] =
            new(name, new(ResourceId.Vm(1), new(name[0], 0, 0, new byte[8]), name, 64, 1, [])) { IsOff = isOff };

    private Task Switch(bool isConfirmed = true)
    {
        _saved = Configuration();
        var nodes = string.Join(", ", _hosts.Select(host => $"{host}.address = \"10.0.0.{host[1]}:4400\""));
        var settings = SettingsReader.Read($"akkaha {{ node = h1, data-directory = /x, nodes {{ {nodes} }} }}", "test");
        var steps = new PacemakerSteps(
            settings, this, request => Task.FromResult(Answer(request)), _printed.Add, default)
        {
            PollInterval = TimeSpan.Zero,
        };
        return new PacemakerSwitch(steps, "/secrets").Run(() => Task.FromResult(isConfirmed));
    }
}
