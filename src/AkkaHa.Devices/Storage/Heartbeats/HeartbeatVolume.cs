using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Storage.San;

namespace AkkaHa.Devices.Storage.Heartbeats;

/// <summary>
/// Keeps the logical volume of a heartbeat active, with its current mapping. After another host has moved or removed
/// it, its old extents may be given to a guest.
/// </summary>
internal sealed class HeartbeatVolume(string path, string group, Lvm lvm, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(5);

    private long? _checkedAt;
    private string? _revision;
    private int _isBusy;
    private volatile bool _isRemoved;

    /// <summary>Whether its group no longer has it, although it may still be mapped here.</summary>
    public bool IsRemoved => _isRemoved;

    public async Task UpdateWhenDueAsync()
    {
        var isActive = FileNumbers.Of(path) is not null;
        var isRecent = _checkedAt is { } last && time.GetElapsedTime(last) < (isActive ? Interval : RetryInterval);
        if (isRecent || Interlocked.Exchange(ref _isBusy, 1) == 1)
            return;
        try
        {
            // A refresh suspends the volume for a moment, so it waits for a change of the metadata.
            if (await lvm.GroupsAsync(group).ConfigureAwait(false) is not [var found]
                || (isActive && found.Revision == _revision))
                return;
            if (await lvm.ActivateAsync(path, isActive, CancellationToken.None).ConfigureAwait(false) is null)
                (_revision, _isRemoved) = (found.Revision, false);
            else if (await lvm.VolumesAsync(group).ConfigureAwait(false) is [_, ..] volumes)
                _isRemoved = !volumes.Exists(volume => IsNamed(volume.Name));
        }
        finally
        {
            _checkedAt = time.GetTimestamp();
            Volatile.Write(ref _isBusy, 0);
        }
    }

    private bool IsNamed(string name) => Path.GetFileName(path) == name
        || path.EndsWith("-" + name.Replace("-", "--", StringComparison.Ordinal), StringComparison.Ordinal);
}
