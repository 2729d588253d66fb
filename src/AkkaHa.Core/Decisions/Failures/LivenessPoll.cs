using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State.Nodes;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>
/// The poll of all other nodes once a level reads off, because a device with crossed cables powers off another node
/// and truthfully reads "off". A node that replies has power. For a silent node, its own devices must have read off in
/// the same round, or the proof waits. This includes nodes that were already lost or offline, since a device may read
/// one of them without having switched anything.
/// </summary>
/// <param name="Round">The poll's number. Round 0 is that of the <see cref="UnloggedNodes"/>.</param>
/// <param name="Level">The level that read off.</param>
/// <param name="Awaited">The nodes that have not replied yet.</param>
/// <param name="ReadOff">The nodes whose own devices read off.</param>
/// <param name="Silent">The nodes that had not replied when a poll last timed out.</param>
/// <param name="WasTargetReachable">Whether the target responded when its devices read off.</param>
internal sealed record LivenessPoll(
    int Round, int Level, ImmutableSortedSet<NodeName> Awaited, ImmutableSortedSet<NodeName> ReadOff,
    ImmutableSortedSet<NodeName> Silent, bool WasTargetReachable)
{
    /// <summary>A polled node that has not replied within this time counts as silent.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    // A reply shows that its node had power during the reading only if no host can boot in between.
    private static readonly TimeSpan LongestTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Whether the poll confirms the reading without waiting for its timeout.</summary>
    public bool IsPassed => Awaited.IsEmpty && !WasTargetReachable;

    /// <summary>The timeout if the slowest link to a polled node has this round trip.</summary>
    public static TimeSpan TimeoutFor(TimeSpan delay) =>
        Timeout + (2 * delay) is var timeout && timeout < LongestTimeout ? timeout : LongestTimeout;

    /// <summary>
    /// The lost or offline nodes that a level may be reading by mistake. A node is ruled out if the level read on while
    /// that node was off.
    /// </summary>
    public static ImmutableSortedSet<NodeName> Absent(int level, FenceView view) =>
        view.Fence.Lost.Union(view.Fence.Offline.Except(view.Apart[level]));

    /// <summary>
    /// Whether another node's device is read together with a level. The timeout of a device without mains power would
    /// delay every fence. <paramref name="wasSilent"/> means that it did not answer when the level was last shown not
    /// to control that node.
    /// </summary>
    public static bool IsReadAlong(FenceTask fence, NodeName other, bool wasSilent) =>
        !wasSilent || !fence.Offline.Contains(other);
}

/// <summary>The nodes whose condition is not in the log: arbiters, and nodes that were never admitted.</summary>
/// <param name="All">These nodes.</param>
/// <param name="Answering">Those that have replied since the attempt began, and so count as online.</param>
/// <param name="IsResumed">Whether the attempt continues an earlier one.</param>
internal sealed record UnloggedNodes(
    ImmutableSortedSet<NodeName> All, ImmutableSortedSet<NodeName> Answering, bool IsResumed)
{
    /// <summary>
    /// Adds them to the committed attempt: one that has not replied may be the node that the target's devices read as
    /// off. A resumed attempt may already have switched one off in place of the target, even one without devices of
    /// its own. <paramref name="isSwitched"/> says whether a node's power can be switched.
    /// </summary>
    public FenceTask AddTo(FenceTask fence, IEnumerable<NodeName> configured, Func<NodeName, bool> isSwitched)
    {
        var nodes = configured.ToImmutableSortedSet();
        var silent = All.Except(Answering).Where(node => IsResumed || isSwitched(node));
        return fence with
        {
            Observers = fence.Observers.Intersect(nodes),
            Lost = fence.Lost.Intersect(nodes),
            Offline = fence.Offline.Union(silent).Intersect(nodes),
        };
    }
}
