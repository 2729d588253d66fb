using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Storage.San;

/// <summary>Adds the state of a storage's multipath devices to its probe.</summary>
internal sealed class MultipathProbe(IStorageProbe probe, IToolRunner tools, TimeProvider time) : IStorageProbe
{
    private static readonly TimeSpan SearchInterval = TimeSpan.FromMinutes(5);

    private List<BlockDevice> _devices = [];
    private long? _searchedAt;
    private int? _paths;

    public StorageDefinition Storage => probe.Storage;

    public async Task<ProbeResult> ProbeAsync(TimeSpan deadline, CancellationToken cancellationToken = default)
    {
        var result = await probe.ProbeAsync(deadline, cancellationToken).ConfigureAwait(false);
        // LVM reads the disks, and would hang with them.
        if (result.Succeeded && !(_searchedAt is { } last && time.GetElapsedTime(last) < SearchInterval))
            await SearchAsync(cancellationToken).ConfigureAwait(false);
        else if (_searchedAt is null)
            _devices = SanDevices.MultipathBelow(Storage, group: null);
        if (_devices.Count == 0)
            return result;
        var maps = await new Multipathd(tools).MapsAsync(_devices, cancellationToken).ConfigureAwait(false);
        // The daemon does not answer while one of its path checks hangs.
        _paths = maps.Count > 0 ? maps.Min(map => map.ActivePaths) : _paths;
        var isWaiting = maps.Exists(map => map.Queueing == Queueing.CountingDown);
        return result with { Multipath = new MultipathState(_paths, isWaiting) };
    }

    private async Task SearchAsync(CancellationToken stop)
    {
        _searchedAt = time.GetTimestamp();
        if (!BlockDevice.All.Any(device => device.IsMultipath))
            return;
        var groups = Storage.VolumeGroup is { } name
            ? await new Lvm(tools).GroupsAsync(name, stop).ConfigureAwait(false)
            : [];
        if (SanDevices.MultipathBelow(Storage, groups.FirstOrDefault()) is { Count: > 0 } found)
            _devices = found;
    }
}
