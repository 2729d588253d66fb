using System.Collections.Immutable;
using System.Net;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Storage.Ceph;

/// <inheritdoc cref="ICephHost" />
internal sealed class CephHost(IEnumerable<StorageDefinition> storages, CephScanner scanner, TimeProvider time) : ICephHost
{
    private static readonly TimeSpan ScanInterval = TimeSpan.FromSeconds(15);

    // The monitors commit about once a second, so the commands of a release are sent in parallel.
    private readonly DeviceThread _threads = new("Ceph host", abandonedLimit: 128);
    private volatile ImmutableList<CephIdentity> _own = [];
    private Task _scan = Task.CompletedTask;
    private long? _scannedAt;

    public ImmutableList<CephIdentity> OwnIdentities
    {
        get
        {
            if (_scan.IsCompleted && !(_scannedAt is { } last && time.GetElapsedTime(last) < ScanInterval))
                (_scannedAt, _scan) = (time.GetTimestamp(), ScanAsync());
            return _own;
        }
    }

    public async Task<ImmutableList<CephIdentity>> ScanAsync()
    {
        // Pools come first: if a daemon serves a file system too, the pool's user reports it.
        var released = storages.Where(storage => storage is { CephLogin: not null, ReleasesLocks: true })
            .OrderBy(storage => storage.Type).ToList();
        return _own = released.Count == 0 ? [] : await RunAsync<ImmutableList<CephIdentity>>(() =>
            [.. released.SelectMany(Scan).DistinctBy(each => (each.Role, each.Name, each.UpFrom))]).ConfigureAwait(false);
    }

    public async Task ReleaseAsync(ImmutableList<CephIdentity> identities, TimeSpan deadline)
    {
        var name = identities[0].Storage;
        var login = storages.FirstOrDefault(storage => storage.Name == name)?.CephLogin
            ?? throw new IOException($"the storage {name} is not configured on this node");
        try
        {
            // A session of its own: it does not wait for the dead monitor, and closing it withdraws what is pending.
            using var ceph = await RunAsync(() => CephConnection.Open(login with { Pool = "" }, TimeLeft(deadline)))
                .ConfigureAwait(false);
            await Task.WhenAll(Commands(identities, ceph, deadline).Select(command => RunAsync(() =>
            {
                command();
                return true;
            }))).ConfigureAwait(false);
        }
        catch (IOException e) when (e.HResult == -LibCeph.TimedOut)
        {
            throw new TimeoutException(e.Message, e);
        }
    }

    public Task AbandonAsync(CephIdentity dead, bool callsElection) => RunAsync(() =>
    {
        foreach (var text in dead.Endpoints.Split(' '))
        {
            if (IPEndPoint.TryParse(text, out var endpoint))
                TcpConnection.To(endpoint).ToList().ForEach(connection => connection.Drop());
        }

        foreach (var monitor in scanner.Sockets().Where(socket => callsElection && socket.Type == "mon"))
        {
            if (IsInQuorum(monitor, dead.Name) && monitor.Run("quorum enter") is null)
                throw new IOException($"{monitor.Path} does not answer");
        }

        return true;
    });

    // Another election would only start the one in progress again.
    private static bool IsInQuorum(AdminSocket monitor, string name) =>
        monitor.Query("mon_status") is { } status && (string?)status["state"] is "leader" or "peon"
        && status["monmap"]?["mons"]?.AsArray().FirstOrDefault(each => (string?)each?["name"] == name) is { } dead
        && status["quorum"]?.AsArray().Any(rank => (int?)rank == (int?)dead["rank"]) == true;

    private static TimeSpan TimeLeft(TimeSpan deadline) => deadline - HostClock.BootTime() is { Ticks: > 0 } left
        ? left
        : throw new TimeoutException("Ceph's monitors did not answer in time");

    private static IEnumerable<Action> Commands(ImmutableList<CephIdentity> all, CephConnection ceph, TimeSpan deadline)
    {
        CephMonitors InTime()
        {
            ceph.LimitCommandsTo(TimeLeft(deadline));
            return new CephMonitors(ceph);
        }

        var byRole = all.ToLookup(identity => identity.Role);
        if (byRole.Contains(CephRole.Osd))
        {
            yield return () =>
            {
                var dead = InTime().Osds().FindAll(osd => IsAmong(osd, byRole[CephRole.Osd]));
                if (dead.Count > 0)
                    InTime().MarkDown(dead.Select(osd => osd.Name));
            };
        }

        if (byRole.Contains(CephRole.Mds))
            yield return () => byRole[CephRole.Mds].ToList().ForEach(server => InTime().Fail(server.Name));
        foreach (var client in byRole[CephRole.Client])
            yield return () => InTime().Block(client.Name);
    }

    private static bool IsAmong(CephDaemon osd, IEnumerable<CephIdentity> dead) =>
        dead.Any(each => each.Name == osd.Name && each.UpFrom == osd.UpFrom);

    private IEnumerable<CephIdentity> Scan(StorageDefinition storage) =>
        BestEffort.Read<IEnumerable<CephIdentity>>(() => [.. scanner.Clients(storage), .. Daemons(storage)])
        ?? _own.Where(known => known.Storage == storage.Name);

    private List<CephIdentity> Daemons(StorageDefinition storage)
    {
        try
        {
            return scanner.Daemons(storage);
        }
        catch (IOException)
        {
            // Each names one run of a daemon, so an outdated one does no harm.
            return [.. _own.Where(known => known.Storage == storage.Name && known.Role != CephRole.Client)];
        }
    }

    // Ceph's own timeouts end each call.
    private Task<T> RunAsync<T>(Func<T> call) => _threads.RunAsync(call, Timeout.InfiniteTimeSpan, time);
}
