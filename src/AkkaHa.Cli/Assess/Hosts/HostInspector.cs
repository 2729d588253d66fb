using System.Collections.Immutable;
using System.Diagnostics;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Text.Json;
using AkkaHa.Cli.Assess.Managers;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Storage.Fingerprints;

namespace AkkaHa.Cli.Assess.Hosts;

/// <summary>Answers an assessment's two requests on a host. It writes only to its temporary directory.</summary>
internal sealed class HostInspector(ProxmoxHost proxmox, IToolRunner tools, TimeProvider time)
{
    private static readonly TimeSpan FileTimeout = TimeSpan.FromSeconds(5);

    // For all large local images together.
    private static readonly TimeSpan HashTime = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan HashPoll = TimeSpan.FromSeconds(0.5);

    private readonly MountThreads _threads = new();
    private IGuestReader? _reader;

    public async Task ServeAsync(TextReader input, TextWriter output)
    {
        if (await input.ReadLineAsync().ConfigureAwait(false) is not { } first)
            return;
        var survey = await SurveyAsync(JsonSerializer.Deserialize(first, HostJson.Default.SurveyRequest)!)
            .ConfigureAwait(false);
        await output.WriteLineAsync(HostSession.Prefix + JsonSerializer.Serialize(survey, HostJson.Default.HostSurvey))
            .ConfigureAwait(false);

        if (await input.ReadLineAsync().ConfigureAwait(false) is not { } second)
            return;
        var checks = await CheckAsync(JsonSerializer.Deserialize(second, HostJson.Default.CheckRequest)!)
            .ConfigureAwait(false);
        await output.WriteLineAsync(HostSession.Prefix + JsonSerializer.Serialize(checks, HostJson.Default.HostChecks))
            .ConfigureAwait(false);
    }

    private async Task<HostSurvey> SurveyAsync(SurveyRequest request)
    {
        var name = Dns.GetHostName();
        var (kind, texts) = await ManagerAsync().ConfigureAwait(false);
        var survey = new HostSurvey(name, kind, texts)
        {
            MemoryMib = HostFacts.GuestMemoryMib(),
            Watchdog = WatchdogDevices.OfThisHost.Facts(WatchdogDevices.Default)?.Identity,
            Nics = await NicsAsync(name).ConfigureAwait(false),
        };
        var node = AssessedHost.NameOf(name);
        _reader = proxmox.IsPresent
            ? new ProxmoxReader(node, new ProxmoxCluster(proxmox, tools, time))
            : new LibvirtReader(node, request.Shared, tools, time);
        try
        {
            var (guests, storages) = await _reader.FindAsync(survey.Problems).ConfigureAwait(false);
            var disks = await FingerprintsAsync(guests, storages).ConfigureAwait(false);
            foreach (var guest in guests)
            {
                survey.Guests.Add(guest with
                {
                    Disks = disks.GetValueOrDefault(guest.Definition.Id) ?? GuestDisks.None,
                    Stamps = await StampsAsync(guest).ConfigureAwait(false),
                });
            }

            return survey with { Storages = storages };
        }
        catch (Exception e) when (e is IOException or ToolMissingException)
        {
            return survey with { Outage = e.Message };
        }
    }

    private async Task<HostChecks> CheckAsync(CheckRequest request)
    {
        var (reader, node) = (_reader!, new NodeName(request.Name));
        var all = request.Guests.ConvertAll(guest => guest.Definition);
        var findings = (await reader.CheckAsync(all).ConfigureAwait(false)).ToImmutableSortedDictionary();
        var certain = findings.RemoveRange(findings.Keys.Where(reader.IsInDoubt));
        var disks = await FingerprintsAsync(request.Guests, request.Storages).ConfigureAwait(false);
        var running =
            from guest in all
            where guest.Driver!.Source == node
            let process = reader.ProcessOf(guest)
            where process is not null
            select (guest.Id, process.Value);
        var none = ImmutableSortedDictionary<ResourceId, DateTimeOffset>.Empty;
        var report = ClusterModel.EmptyReport(node) with
        {
            Drivers = [reader.Driver],
            CannotRun = certain,
            Standby = StandbyStatus.None with
            {
                Doubts = findings.RemoveRange(certain.Keys),
                Lacks = reader.Lacks,
                Unjudged = reader.Unjudged,
                Memory = new MemoryMeter().Measure(running) is { } use ? use with { AllowsOvercommit = true } : null,
                Supplies = reader.Supplies(all.FindAll(guest => guest.Driver!.Source == node))
                    .ToImmutableSortedDictionary(StringComparer.Ordinal),
            },
            Disks = disks.Where(guest => guest.Value is not null)
                .ToImmutableSortedDictionary(guest => guest.Key, guest => guest.Value!),
            Replicas = reader.Replicas ?? none,
            ReplicaDeadlines = reader.ReplicaDeadlines ?? none,
            DeadUplinks = await new UplinkCheck([reader], new Uplinks(), time).CheckAsync(all).ConfigureAwait(false),
        };
        Dictionary<string, List<DiskStamp>> stamps = [];
        foreach (var guest in request.Guests)
            stamps[$"{guest.Definition.Id}"] = await StampsAsync(guest).ConfigureAwait(false);
        return new(report, stamps, reader.Untried.ToDictionary(guest => $"{guest.Key}", guest => guest.Value));
    }

    private async Task<(string Kind, Dictionary<string, string> Texts)> ManagerAsync()
    {
        foreach (var manager in PresentManagers.All)
        {
            if (await manager.ReadAsync(tools).ConfigureAwait(false) is { } texts)
                return (manager.Kind, texts);
        }

        throw new UnreachableException();
    }

    private async Task<Dictionary<ResourceId, GuestDisks?>> FingerprintsAsync(
        List<SurveyedGuest> guests, List<SharedStorage> storages)
    {
        var reader = new DiskFingerprinter(
            storages.ConvertAll(storage => storage.Definition), _reader!.Sources, Path.GetTempPath(), tools, time);
        var (records, began) = (guests.ConvertAll(ClusterModel.RecordOf), time.GetTimestamp());
        while (true)
        {
            var found = await reader.ReadAsync(records).ConfigureAwait(false);
            var isPending = found.Values.SelectMany(guest => guest?.All ?? [])
                .Any(disk => disk.Kind == FingerprintKind.Pending);
            if (!isPending || time.GetElapsedTime(began) > HashTime)
                return found;
            await Task.Delay(HashPoll, time).ConfigureAwait(false);
        }
    }

    private async Task<List<DiskStamp>> StampsAsync(SurveyedGuest guest)
    {
        var mounts = Mounts.All();
        var paths = DiskUse.Written(guest.Definition).Select(disk => disk.Path).Where(DiskPath.IsFile).ToList();
        List<DiskStamp> Read() => [.. paths.Select(path => DiskStamp.Read(path, mounts)).OfType<DiskStamp>()];
        try
        {
            return await _threads.Of("stamps", paths, mounts).RunAsync(Read, FileTimeout, time).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or TimeoutException)
        {
            return [];
        }
    }

    private async Task<Dictionary<string, List<string>>> NicsAsync(string name)
    {
        Dictionary<string, List<string>> nics = [];
        foreach (var link in NetworkInterface.GetAllNetworkInterfaces())
        {
            foreach (var own in link.GetIPProperties().UnicastAddresses.Where(a => !IPAddress.IsLoopback(a.Address)))
            {
                if (new Uplinks().NicsOf(link.Name) is [_, ..] carriers)
                    nics[$"{own.Address}"] = carriers;
            }
        }

        try
        {
            var named = await Dns.GetHostAddressesAsync(name).WaitAsync(FileTimeout, time).ConfigureAwait(false);
            if (named.Select(address => $"{address}").Where(nics.ContainsKey).Distinct().ToList() is [var only])
                nics[name] = nics[only];
        }
        catch (Exception e) when (e is SocketException or TimeoutException)
        {
            // Then corosync cannot use the name either.
        }

        return nics;
    }
}
