using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.SelfFence;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Storage.Ceph;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node;

/// <summary>Derives a node's freeze settings and heartbeat areas from its configuration.</summary>
internal static class FreezeSetup
{
    public static FreezeKeeper Keeper(NodeSettings settings, Boot boot, LeaseTerms terms, TimeProvider time, Func<Guid> newId)
    {
        var areas = SharedStorages(settings).Where(HasArea).Select(storage => AreaOn(storage, time));
        return new FreezeKeeper(
            Of(settings, boot, terms), new FreezeFile(settings.Hypervisor.RunDirectory),
            new StorageHeartbeat(areas, HostClock.BootTime, newId), HostClock.BootTime);
    }

    public static void Reconfigure(ILeaseGuard guard, NodeSettings before, NodeSettings after, TimeProvider time)
    {
        var (old, now) = (SharedStorages(before).Where(HasArea).ToList(), SharedStorages(after).Where(HasArea).ToList());
        var keeper = guard.Freeze!;
        keeper.Heartbeat.Reconfigure([.. old.Except(now).Select(s => s.Name)], now.Except(old).Select(s => AreaOn(s, time)));
        keeper.Reconfigure(Of(after, guard.Boot, guard.Terms));
    }

    public static FreezeSettings Of(NodeSettings settings, Boot boot, LeaseTerms terms) => new(
        boot,
        settings.Lease,
        NeedsStorage: terms.IsArmed || IsFencedWithoutPowerOff(settings),
        // Guests do not start without the storage that keeps their records, so its area adds no dependency.
        CoversAllStorages: SharedStorages(settings).All(storage => HasArea(storage) || storage.RecordsIn is not null),
        DaemonGrace: settings.FencesIsolatedNodes ? settings.ReturnGrace : TimeSpan.MaxValue,
        Directories: [.. SharedStorages(settings).Where(HasArea).Select(HeartbeatLocation.Of)])
    {
        RecordKeepers = SharedStorages(settings).Where(storage => !HasArea(storage) && storage.RecordsIn is not null)
            .ToImmutableDictionary(storage => storage.Name, storage => storage.RecordsIn!),
    };

    private static bool HasArea(StorageDefinition storage) => storage.HasFiles || storage.Ceph is not null;

    private static IHeartbeatArea AreaOn(StorageDefinition storage, TimeProvider time) => storage.Ceph is { } pool
        ? new CephHeartbeatArea(storage.Name, pool, time)
        : new FileHeartbeatArea(storage, time);

    private static IEnumerable<StorageDefinition> SharedStorages(NodeSettings settings) =>
        settings.Storages.Values.Where(s => s.IsOn(settings.Node) && s.Definition.IsShared).Select(s => s.Definition);

    // A device with proves-off may only cut storage access. The guests must be stopped before that fence is lifted.
    private static bool IsFencedWithoutPowerOff(NodeSettings settings) =>
        settings.OwnFenceDevices.Any(device => device.Settings is { MayOnlyCutStorage: true });
}
