using AkkaHa.Devices.Hypervisors.Qmp;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>
/// Runs commands whose duration depends on the guest. libvirt reports no progress for them, so a command counts as in
/// progress while libvirt answers a probe.
/// </summary>
internal sealed class SlowCalls(Virsh virsh, QmpTimeouts timeouts, TimeProvider time)
{
    private readonly Lock _probing = new();
    private Task<VirshAnswer>? _probe;

    /// <summary>Runs a command until it ends, libvirt stops answering, or the limit is reached.</summary>
    public async Task<VirshAnswer> RunAsync(
        IReadOnlyList<string> command, string input, TimeSpan limit, CancellationToken cancellationToken)
    {
        using var abandon = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var started = time.GetTimestamp();
        var call = virsh.RunAsync(input, limit, abandon.Token, command);
        while (!await call.IsCompletedWithinAsync(timeouts.Command, time, cancellationToken).ConfigureAwait(false))
        {
            var probe = ProbeAsync();
            if (await Task.WhenAny(call, probe).ConfigureAwait(false) == probe
                && await probe.ConfigureAwait(false) is { IsAnswered: false } silence)
            {
                await abandon.CancelAsync().ConfigureAwait(false);
                return silence with { Problem = $"{silence.Problem}, during 'virsh {command[0]}'" };
            }
        }

        var answer = await call.ConfigureAwait(false);
        return answer with { IsOverdue = !answer.IsAnswered && time.GetElapsedTime(started) >= limit };
    }

    // All waiting calls share one probe. libvirt answers it with a priority worker, even if the others are all busy.
    private Task<VirshAnswer> ProbeAsync()
    {
        lock (_probing)
        {
            return _probe is { IsCompleted: false }
                ? _probe
                : _probe = virsh.RunAsync(2 * timeouts.Spawn, CancellationToken.None, "hostname");
        }
    }
}
