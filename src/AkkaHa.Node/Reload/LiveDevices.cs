using System.Collections.Immutable;
using AkkaHa.Cluster;
using AkkaHa.Core.Model;
using AkkaHa.Devices;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Storage;
using AkkaHa.Node.Checks;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Reload;

/// <summary>The devices that follow a reload. Those with unchanged settings are kept, with their state.</summary>
internal sealed class LiveDevices
{
    private readonly DeviceFactory _devices;
    private readonly TimeProvider _time;

    public LiveDevices(NodeSettings settings, DeviceFactory devices, TimeProvider time)
    {
        (Settings, _devices, _time) = (settings, devices, time);
        Probes = devices.StorageProbes(settings);
        Fences = IdentifiedDevice.WrapAll(devices.FenceLevels(settings), Owners, time);
    }

    public NodeSettings Settings { get; private set; }

    public PowerOwners Owners { get; } = new();

    public ImmutableList<IStorageProbe> Probes { get; private set; }

    public ImmutableSortedDictionary<NodeName, ImmutableList<ImmutableList<IFenceDevice>>> Fences { get; private set; }

    public LiveList<StorageDefinition> OwnStorages => new(() => Probes.Select(probe => probe.Storage));

    public LiveList<StorageDefinition> AllStorages =>
        new(() => Settings.Storages.Values.Select(s => s.Definition with { IsNodePowerRead = IsPowerRead }));

    private bool IsPowerRead => !NfsLockCheck.Of(Settings, Fences).Unreadable.Contains(Settings.Node);

    /// <summary>Creates all devices before it replaces any, so that a failure changes nothing.</summary>
    /// <returns>Whether the fence devices are new.</returns>
    public bool Reload(NodeSettings next)
    {
        var hasNewFences =
            SettingsDiff.Section(Settings, "akkaha.fencing") != SettingsDiff.Section(next, "akkaha.fencing");
        var fences = hasNewFences ? IdentifiedDevice.WrapAll(_devices.FenceLevels(next), Owners, _time) : Fences;
        var probes = _devices.StorageProbes(next).ConvertAll(probe => Probes.Find(p => IsAlike(p, probe)) ?? probe);
        (Settings, Fences, Probes) = (next, fences, probes);
        return hasNewFences;
    }

    public NodeContext AddTo(NodeContext context) => context with
    {
        Storages = Probes,
        PowerOwners = Owners,
        Faults = _devices.Faults(Settings),
        HostProbe = _devices.HostProbe(Settings),
    };

    private static bool IsAlike(IStorageProbe one, IStorageProbe other) => one.Storage == other.Storage
        && (one as RecordCheckingProbe)?.Keeper == (other as RecordCheckingProbe)?.Keeper;
}
