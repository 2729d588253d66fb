using AkkaHa.Devices.Drivers.Libvirt.Rpc;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>
/// Keeps autostart off for all managed guests. A node may still have a definition from before a guest was added, and
/// libvirt would start a second instance from it at boot.
/// </summary>
internal sealed class AutostartGuard(LibvirtApi libvirt, Func<Guid, bool> isReleased, TimeProvider time)
{
    private static readonly TimeSpan _interval = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan _retry = TimeSpan.FromSeconds(10);

    // Guests are added in bursts, and one check covers all that came meanwhile.
    private static readonly TimeSpan _pause = TimeSpan.FromSeconds(2);

    private readonly Wakeup _due = new();
    private volatile HashSet<Guid>? _guests;
    private volatile bool _isStopped;

    public void Watch(HashSet<Guid> guests)
    {
        var before = Interlocked.Exchange(ref _guests, guests);
        if (before is null)
            _ = RunAsync();
        else if (!guests.IsSubsetOf(before))
            _due.Set();
    }

    public void Stop()
    {
        _isStopped = true;
        _due.Set();
    }

    private async Task RunAsync()
    {
        while (!_isStopped)
        {
            var automatic = await libvirt.ListAutostartedAsync().ConfigureAwait(false);
            foreach (var (_, uuid, _) in automatic.Value ?? [])
            {
                if (_guests!.Contains(uuid) && !isReleased(uuid))
                    await libvirt.SetAutostartAsync(uuid, isOn: false).ConfigureAwait(false);
            }

            await Task.Delay(_pause, time).ConfigureAwait(false);
            await _due.WaitAsync((automatic.Problem is null ? _interval : _retry) - _pause, time).ConfigureAwait(false);
        }
    }
}
