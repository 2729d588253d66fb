using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Membership;

/// <summary>
/// Whether a member is heard. Its heartbeats tell; where they stay out although the node answers on the network, its stream is held up by lost packets and
/// the member is well. That excuse ends: what comes through no stream for long takes no part in the cluster.
/// </summary>
/// <param name="IsHeard">Whether it counts as heard.</param>
/// <param name="SilentSince">Since when its heartbeats stay out; null while they come.</param>
internal readonly record struct Hearing(bool IsHeard, TimeSpan? SilentSince)
{
    /// <summary>Whether it is heard by answers alone.</summary>
    public bool IsStalled => IsHeard && SilentSince is not null;

    /// <summary>How long a stream may be held up. No longer than an LRM may be silent.</summary>
    public static readonly TimeSpan StallLimit = TimeSpan.FromSeconds(30);

    /// <summary>Whether a node answers on the network now: none of its answers stays out. One that has just lost its power has answered a moment ago, too.</summary>
    /// <param name="hasAnswered">Whether it has answered within the time that the failure detector tolerates, too.</param>
    /// <param name="isMissing">Whether its answers have begun to stay out.</param>
    public static bool IsAnswering(bool hasAnswered, bool isMissing) => hasAnswered && !isMissing;

    /// <summary>The members that are silent: some member does not hear them, and this node does not either.</summary>
    /// <param name="members">The members.</param>
    /// <param name="suspected">Those that some member does not hear, and whether this node does.</param>
    public static ImmutableSortedSet<NodeName> Silent(ImmutableSortedSet<NodeName> members, IEnumerable<KeyValuePair<NodeName, Hearing>> suspected) =>
        [.. suspected.Where(s => !s.Value.IsHeard && members.Contains(s.Key)).Select(s => s.Key)];

    /// <summary>What another look makes of it.</summary>
    /// <param name="detectorHears">What the failure detector says, which goes by heartbeats.</param>
    /// <param name="answers">Whether the node answers on the network beside that.</param>
    /// <param name="now">The monotonic time.</param>
    public Hearing Next(bool detectorHears, bool answers, TimeSpan now)
    {
        if (detectorHears)
            return new Hearing(true, null);
        var since = SilentSince ?? now;
        return new Hearing(answers && now - since < StallLimit, since);
    }
}
