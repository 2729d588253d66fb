using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.Hold;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Storage.Ceph;
using AkkaHa.Devices.Storage.Heartbeats;
using AkkaHa.Devices.Storage.San;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node;

/// <summary>Derives a node's freeze settings and heartbeat areas from its configuration.</summary>
internal static class FreezeSetup
{
    /// <summary>An area on a storage, or else on the disk <c>Name</c>, which may be in a volume group.</summary>
    private sealed record Area(string Name, StorageDefinition? Storage, string? Group = null)
    {
        public string Location => Storage is null ? HeartbeatLocation.OfDisk(Name) : HeartbeatLocation.Of(Storage);

        public IHeartbeatArea Open(TimeProvider time) => Storage switch
        {
            null => new DiskHeartbeatArea(Name, time)
            {
                Volume = Group is null ? null : new HeartbeatVolume(Name, Group, new Lvm(new ToolRunner(time)), time),
            },
            { Ceph: { } pool } => new CephHeartbeatArea(Name, pool, time),
            _ => new FileHeartbeatArea(Storage, time),
        };
    }

    /// <summary>The real devices that the lease guard works with.</summary>
    public static LeaseStage Devices(
        NodeSettings settings, HostSystem host, LeaseFile lease, FeederClient? feeder, Func<Guid> newId)
    {
        var hold = new HoldFile(settings.Hypervisor.RunDirectory);
        // A run directory on a disk may still have the hold of an earlier boot, and no feeder would replace it.
        if (feeder is null)
            hold.Write(null);
        var areas = Areas(settings).Select(area => area.Open(host.Time));
        return new(
            host, lease, new FreezeFile(settings.Hypervisor.RunDirectory), new(areas, host.BootTime, newId), feeder,
            feeder is null ? null : new FeederHold(feeder, hold, new(DeviceFactory.FeederOf(settings), host.Time)))
        {
            FeederWritesFirst = feeder is { WritesFirst: true },
            FeederSpares = feeder is { Spares: true },
        };
    }

    public static void Reconfigure(ILeaseGuard guard, NodeSettings before, NodeSettings after, TimeProvider time)
    {
        var (old, now) = (Areas(before), Areas(after));
        var keeper = guard.Freeze!;
        keeper.Heartbeat.Reconfigure(
            [.. old.Except(now).Select(area => area.Name)], now.Except(old).Select(area => area.Open(time)));
        keeper.Reconfigure(Of(after, guard.Boot, guard.Terms));
    }

    public static FreezeSettings Of(NodeSettings settings, Boot boot, LeaseTerms terms) => new(
        boot,
        settings.Lease,
        NeedsStorage: terms.IsArmed || IsFencedWithoutPowerOff(settings),
        CoversAllStorages: WithoutArea(settings).All(storage => StandIn(storage, settings) is not null),
        DaemonGrace: settings.FencesIsolatedNodes ? settings.ReturnGrace : TimeSpan.MaxValue,
        Directories: Areas(settings).ConvertAll(area => area.Location))
    {
        RecordKeepers = WithoutArea(settings).Where(storage => StandIn(storage, settings) is not null)
            .ToImmutableDictionary(storage => storage.Name, storage => StandIn(storage, settings)!),
        ClusterPorts = [.. settings.Nodes.Values.Select(node => node.Port).Distinct()],
    };

    /// <summary>Whether a storage heartbeat can keep the guests of a node with a watchdog running without quorum.</summary>
    public static bool HasHeartbeat(NodeSettings settings) => settings.Lease.Freezes && Areas(settings).Count > 0
        && WithoutArea(settings).All(storage => StandIn(storage, settings) is not null);

    private static List<Area> Areas(NodeSettings settings)
    {
        var storages = SharedStorages(settings).ToList();
        List<Area> areas = [.. storages.Where(HasArea).Select(storage => new Area(storage.Name, storage))];
        if (settings.HeartbeatDisk is { } disk && WithoutArea(settings).Any())
            areas.Add(new(disk, null, storages.Find(s => s.VolumeGroup is not null && s.Holds(disk))?.VolumeGroup));
        return areas;
    }

    // Guests do not start without the storage that keeps their records, so its area adds no dependency.
    private static string? StandIn(StorageDefinition storage, NodeSettings settings) =>
        settings.HeartbeatDisk ?? storage.RecordsIn;

    private static bool HasArea(StorageDefinition storage) => storage.HasFiles || storage.Ceph is not null;

    /// <summary>The node's shared storages that have no place for a heartbeat.</summary>
    public static IEnumerable<StorageDefinition> WithoutArea(NodeSettings settings) =>
        SharedStorages(settings).Where(storage => !HasArea(storage));

    private static IEnumerable<StorageDefinition> SharedStorages(NodeSettings settings) =>
        settings.Storages.Values.Where(s => s.IsOn(settings.Node) && s.Definition.IsShared).Select(s => s.Definition);

    // A device with proves-off may only cut storage access. The guests must be stopped before that fence is lifted.
    private static bool IsFencedWithoutPowerOff(NodeSettings settings) =>
        settings.OwnFenceDevices.Any(device => device.Settings is { MayOnlyCutStorage: true });
}
