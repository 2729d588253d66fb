using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Crm;

/// <summary>Skips decision passes whose inputs have not changed, since each one visits all resources.</summary>
/// <param name="pause">
/// The longest delay of a time-triggered decision. It is four times as long in an idle cluster.
/// </param>
internal sealed class Recheck(TimeSpan pause)
{
    private readonly record struct Sight(ClusterState Projected, ClusterState Committed, Observations Seen, bool HasAuthority);

    private const int RestingPauses = 4;

    // Reports and commits arrive in bursts, one per node. A short delay lets one pass cover them all.
    private static readonly TimeSpan Breath = TimeSpan.FromMilliseconds(4);

    private Sight? _last;
    private bool? _isIdle;
    private TimeSpan _lookedAt;
    private TimeSpan? _endedAt;

    /// <summary>Whether a pass is due. If so, the inputs are recorded as handled.</summary>
    public bool IsDue(ClusterState projected, ClusterState committed, Observations seen, bool hasAuthority, TimeSpan now)
    {
        var sight = new Sight(projected, committed, seen.Timeless, hasAuthority);
        if (_last is { } last
            && ReferenceEquals(last.Projected, sight.Projected) && ReferenceEquals(last.Committed, sight.Committed)
            && last.HasAuthority == hasAuthority && last.Seen == sight.Seen
            && (now - _lookedAt < pause
                || (now - _lookedAt < pause * RestingPauses && (_isIdle ??= IdleCheck.IsIdle(committed, seen)))))
            return false;
        _last = sight;
        _isIdle = null;
        _lookedAt = now;
        return true;
    }

    /// <summary>The pass that <see cref="IsDue"/> asked for has ended.</summary>
    public void Rest(TimeSpan now) => _endedAt = now;

    /// <summary>How long the next pass must wait to cover a whole burst; zero if it may begin now.</summary>
    public TimeSpan Wait(TimeSpan now) => _endedAt is { } at && now - at < Breath ? at + Breath - now : TimeSpan.Zero;
}
