using System.Collections.Immutable;
using AkkaHa.Core.Node;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Devices.Fencing.Sbd;

/// <summary>Reports a node's observations of the shared disks that hold its mailbox.</summary>
internal interface ISentry
{
    /// <summary>
    /// Subscribes to the disks' current health and all later observations, which the callback must only forward.
    /// Dispose the result to unsubscribe.
    /// </summary>
    IDisposable Watch(Action<SbdSight> onSight);
}

/// <summary>
/// Watches this node's mailboxes while the daemon runs, and powers off or resets the host on request. It belongs to the
/// process, so it also works while the actor system hangs or restarts.
/// </summary>
internal sealed class SbdSentry : ISentry, IAsyncDisposable
{
    private static readonly TimeSpan KillTimeout = TimeSpan.FromSeconds(5);

    private readonly Lock _listenerLock = new();
    private readonly IGuestGate _vmHost;
    private readonly SysRq _sysRq;
    private readonly Action<string> _report;
    private readonly CancellationTokenSource _stopped = new();
    private readonly Task _watching;
    private readonly SbdSight.Health?[] _health;
    private ImmutableList<Action<SbdSight>> _listeners = [];

    /// <summary>Starts watching, and allocates a slot on each disk where the node has none.</summary>
    /// <param name="devices">The SBD devices that fence this node.</param>
    /// <param name="vmHost">The owner of the guests.</param>
    /// <param name="machine">Powers off or resets the host.</param>
    /// <param name="time">The clock.</param>
    /// <param name="tell">Receives messages for the operator, possibly just before the host goes down.</param>
    public SbdSentry(
        IReadOnlyList<SbdSettings> devices, IGuestGate vmHost, SysRq machine, TimeProvider time, Action<string> tell)
    {
        _vmHost = vmHost;
        _sysRq = machine;
        _report = tell;
        _health = new SbdSight.Health?[devices.Count];
        var hasLiveGuests = HasLiveGuestsAsync();
        _watching = Task.WhenAll(devices.Select((device, i) =>
            new SbdWatcher(device, time, observation => OnObservation(i, observation)).RunAsync(hasLiveGuests, _stopped.Token)));
    }

    /// <inheritdoc />
    public IDisposable Watch(Action<SbdSight> onSight)
    {
        lock (_listenerLock)
        {
            _listeners = _listeners.Add(onSight);
            foreach (var health in _health.OfType<SbdSight.Health>())
                onSight(health);
        }

        return new Subscription(() =>
        {
            lock (_listenerLock)
                _listeners = _listeners.Remove(onSight);
        });
    }

    /// <inheritdoc />
    public async ValueTask DisposeAsync()
    {
        await _stopped.CancelAsync().ConfigureAwait(false);
        await _watching.ConfigureAwait(false);
        _stopped.Dispose();
    }

    private void OnObservation(int device, SbdSight observation)
    {
        if (observation is SbdSight.Ordered { Message: var message, Disk: var disk } && Sentry.IsDeadly(message.Command))
            Obey(message, disk);
        lock (_listenerLock)
        {
            if (observation is SbdSight.Health health)
                _health[device] = health;
            foreach (var listener in _listeners)
                listener(observation);
        }
    }

    private void Obey(SbdMessage message, string disk)
    {
        _report(
            $"{message.Sender} sent '{message.Command.ToString().ToLowerInvariant()}' to this host's "
            + $"SBD mailbox on {disk}");
        if (_sysRq.Give(message.Command == SbdCommand.Off ? SysRq.Off : SysRq.Reset) is { } problem)
            _report(
                $"this host failed to self-fence as requested: {problem}. Its guests are being killed; "
                + "power it off manually.");
        // In case the kernel does not halt at once, kill the guests. This repeats at each poll until the mailbox is
        // cleared.
        _ = Kill();
    }

    private async Task Kill()
    {
        var closed =
            await _vmHost.CloseGateAsync("this host received an SBD fence request", KillTimeout).ConfigureAwait(false);
        if (!closed.AllDead)
            _report(closed.Detail);
    }

    private async Task<bool> HasLiveGuestsAsync()
    {
        try
        {
            return (await _vmHost.ListAsync(_stopped.Token).ConfigureAwait(false)).Count > 0;
        }
        catch (Exception e) when (e is IOException or InvalidOperationException or TimeoutException)
        {
            // Without certainty, a fence request must not be cleared.
            return true;
        }
    }
}
