using AkkaHa.Devices.Drivers.Libvirt.Rpc;
using AkkaHa.Devices.Host.Qemu;
using AkkaHa.Devices.Inventory.Libvirt;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>
/// Makes calls whose duration depends on the guest. libvirt reports no progress for them, so a call counts as in
/// progress while libvirt answers a probe.
/// </summary>
internal sealed class SlowCalls(LibvirtApi libvirt, QmpTimeouts timeouts, TimeProvider time)
{
    private readonly Lock _probing = new();
    private Task<LibvirtAnswer>? _probe;

    /// <summary>Runs a call until it ends, libvirt stops answering, or the limit is reached.</summary>
    public async Task<LibvirtAnswer> RunAsync(
        Func<TimeSpan, CancellationToken, Task<LibvirtAnswer>> begin, TimeSpan limit, CancellationToken cancellationToken)
    {
        using var abandon = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var call = begin(limit, abandon.Token);
        while (!await call.IsCompletedWithinAsync(timeouts.Command, time, cancellationToken).ConfigureAwait(false))
        {
            var probe = ProbeAsync();
            if (await Task.WhenAny(call, probe).ConfigureAwait(false) == probe
                && await probe.ConfigureAwait(false) is { IsAnswered: false } silence)
            {
                await abandon.CancelAsync().ConfigureAwait(false);
                return silence;
            }
        }

        var answer = await call.ConfigureAwait(false);
        return answer with { IsOverdue = answer.TimedOut };
    }

    // All waiting calls share one probe.
    private Task<LibvirtAnswer> ProbeAsync()
    {
        lock (_probing)
            return _probe is { IsCompleted: false } ? _probe : _probe = libvirt.Within(2 * timeouts.Spawn).PingAsync();
    }
}
