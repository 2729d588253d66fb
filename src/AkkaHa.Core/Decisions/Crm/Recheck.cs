using AkkaHa.Core.Log;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Crm;

/// <summary>Skips decision passes whose inputs have not changed, since each one visits all resources.</summary>
/// <param name="pause">
/// The longest delay of a time-triggered decision. It is four times as long in an idle cluster.
/// </param>
internal sealed class Recheck(TimeSpan pause)
{
    private readonly record struct Inputs(ClusterState Projected, ClusterState Committed, Observations Seen, bool HasAuthority);

    private const int IdleFactor = 4;

    // Reports and commits arrive in bursts, one per node. A short delay lets one pass cover them all.
    private static readonly TimeSpan BurstDelay = TimeSpan.FromMilliseconds(4);

    private Inputs? _last;
    private bool? _isIdle;
    private TimeSpan _decidedAt;
    private TimeSpan? _endedAt;

    /// <summary>Whether a pass is due. If so, the inputs are recorded as handled.</summary>
    public bool IsDue(ClusterState projected, ClusterState committed, Observations seen, bool hasAuthority, TimeSpan now)
    {
        var inputs = new Inputs(projected, committed, seen.Timeless, hasAuthority);
        if (_last is { } last
            && ReferenceEquals(last.Projected, inputs.Projected) && ReferenceEquals(last.Committed, inputs.Committed)
            && last.HasAuthority == hasAuthority && last.Seen == inputs.Seen
            && (now - _decidedAt < pause
                || (now - _decidedAt < pause * IdleFactor && (_isIdle ??= IdleCheck.IsIdle(committed, seen)))))
            return false;
        _last = inputs;
        _isIdle = null;
        _decidedAt = now;
        return true;
    }

    /// <summary>
    /// When the CRM must look at the time again. In an idle cluster that is the log's next round. Otherwise many
    /// timeouts may be running, and all of them are polled.
    /// </summary>
    public TimeSpan NextDeadline(Leader? leader, TimeSpan poll, TimeSpan now) =>
        leader?.IdleUntil is { } round && _last is { HasAuthority: true } last
        && last.Committed is { Rolling: null or { IsActive: false }, Rehearsals.Open: null, Shutdown: null }
        && (_isIdle ??= IdleCheck.IsIdle(last.Committed, last.Seen))
            ? round > now ? round : now + poll
            : now + poll;

    /// <summary>The pass that <see cref="IsDue"/> asked for has ended.</summary>
    public void EndPass(TimeSpan now) => _endedAt = now;

    /// <summary>
    /// Whether the last pass took so long that the next should first let all queued messages in. With a pass after
    /// each of them, the queue of a large cluster would grow until its commands time out.
    /// </summary>
    public bool IsSlow => _endedAt - _decidedAt > BurstDelay;

    /// <summary>How long the next pass must wait to cover a whole burst; zero if it may begin now.</summary>
    public TimeSpan Wait(TimeSpan now) => _endedAt is { } at && now - at < BurstDelay ? at + BurstDelay - now : TimeSpan.Zero;
}
