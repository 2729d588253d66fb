using AkkaHa.Core.Leases;
using AkkaHa.Devices.Fencing.SelfFence;

namespace AkkaHa.Devices.Fencing.Hold;

/// <summary>
/// Holds a node's guests in the watchdog feeder, which outlasts the daemon. The watchdog stays the proof: without a
/// deadline, it is fed only after a check that no guest can act. The daemon does the killing.
/// </summary>
/// <param name="host">The guests and the packet filter.</param>
/// <param name="load">Reads what the daemon has saved.</param>
/// <param name="publish">Replaces the hold that the daemon sees. May throw <see cref="IOException"/>.</param>
/// <param name="bootTime">CLOCK_BOOTTIME.</param>
internal sealed class HoldKeeper(
    IHoldHost host, Func<SavedFreeze?> load, Action<GuestHold?> publish, Func<TimeSpan> bootTime)
{
    // A large guest takes a while to exit, and is as harmless meanwhile as it was before.
    private static readonly TimeSpan KillTimeout = TimeSpan.FromSeconds(30);

    // A seal also stops other programs, so a guest that exits promptly must not cause one.
    private static readonly TimeSpan ExitTime = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private IReadOnlyList<int> _clusterPorts = [];
    private TimeSpan _leaseUntil;
    private TimeSpan? _daemonHeardAt;
    private TimeSpan _endedAt;

    /// <summary>Null while the last lease has not ended.</summary>
    public GuestHold? Current { get; private set; }

    /// <summary>When the daemon last sent a message; null if it never has. Any thread may read it.</summary>
    public TimeSpan? DaemonHeardAt
    {
        get
        {
            lock (_lock)
                return _daemonHeardAt;
        }
    }

    /// <summary>The daemon has sent a message. This may be called from any thread.</summary>
    /// <param name="leaseUntil">The expiry of its lease; null if the message has none.</param>
    public void Hear(TimeSpan? leaseUntil = null)
    {
        lock (_lock)
            (_daemonHeardAt, _leaseUntil) = (bootTime(), leaseUntil ?? _leaseUntil);
    }

    /// <summary>Called before each feed after the deadline. The first call begins the hold.</summary>
    /// <returns>Whether guests are held, and nothing on this host can run a guest or write its disks.</returns>
    public bool Enforce()
    {
        if (Current is null or { Phase: HoldPhase.Resuming })
            Begin();
        if (Current is not { IsInPlace: true, End: not HoldEnd.Failed } || !Try(host.Verify))
            return false;
        var isWorthFeeding = Current.Phase == HoldPhase.Holding || (host.IsAnyAlive && bootTime() - _endedAt < KillTimeout);
        if (!isWorthFeeding || host.IsAllElseGone())
            return isWorthFeeding;
        return bootTime() - Current.Since >= ExitTime && Try(() => host.Seal(_clusterPorts)) && host.IsAllElseGone();
    }

    /// <summary>Called after each feed. Releases or ends the hold.</summary>
    /// <param name="hasDeadline">Whether the feeder's deadline is ahead. It may be shorter than a reported lease.</param>
    public void Follow(bool hasDeadline)
    {
        if (Current is not { } hold)
            return;
        if (hasDeadline && HasLease())
        {
            if (!hold.IsInPlace || TryRelease())
                Current = host.Resuming is { IsEmpty: false } paused ? Resuming(hold) with { Guests = paused } : null;
        }
        else if (hold.Phase == HoldPhase.Holding && WhyEnds(hold, load()) is { } end)
        {
            EndWith(end);
        }
        else if (hold.AwaitsOnlyKills && !host.IsAnyAlive && host.IsEmpty() && TryRelease())
        {
            Current = hold with { Phase = HoldPhase.Over, End = hold.End ?? HoldEnd.NoGuest, Guests = [] };
        }

        Try(() => publish(Current));
    }

    private static GuestHold Resuming(GuestHold hold) => hold with { Phase = HoldPhase.Resuming, End = null, Error = "" };

    private void Begin()
    {
        var saved = load();
        var hold = GuestHold.Begin(saved?.State, bootTime());
        var end = WhyEnds(hold, saved);
        _clusterPorts = saved?.ClusterPorts ?? [];
        Current = hold with { Phase = HoldPhase.Over, End = end ?? HoldEnd.NoGuest };
        Try(() =>
        {
            var permit = saved?.State.Permit;
            var guests = end is null ? host.Choose(permit!.Guests.Except(saved!.State.Spared), permit.Migrating) : [];
            var isNeeded = end is null && host.IsAnyAlive;
            if (isNeeded)
            {
                Current = hold with { Guests = guests };
                // Before the daemon kills them: the connections of a process that is exiting cannot be listed.
                host.FreezeUnheld();
            }

            // Now, so that the daemon kills the other guests meanwhile, and sends no query to the held ones.
            publish(Current);
            if (isNeeded)
                host.Hold();
        });
    }

    // Only a daemon can get the lease that releases the guests. Without one, the watchdog's reset brings it back.
    private HoldEnd? WhyEnds(GuestHold hold, SavedFreeze? saved)
    {
        var now = bootTime();
        if (hold.WhyEnds(saved?.State, now) is { } end)
            return end;
        lock (_lock)
            return now - _daemonHeardAt <= saved!.DaemonGrace ? null : HoldEnd.DaemonDown;
    }

    private bool HasLease()
    {
        lock (_lock)
            return bootTime() < _leaseUntil;
    }

    private void EndWith(HoldEnd end, string error = "")
    {
        _endedAt = bootTime();
        Current = Current! with { Phase = Current.IsInPlace ? HoldPhase.Ending : HoldPhase.Over, End = end, Error = error };
    }

    private bool TryRelease()
    {
        try
        {
            host.Release();
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private bool Try(Action step)
    {
        try
        {
            step();
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            if (Current is { Phase: not HoldPhase.Resuming })
                EndWith(HoldEnd.Failed, e.Message.TrimEnd('.'));
            return false;
        }
    }
}
