using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>
/// Schedules power readings of the nodes that the CRM waits for: a node without power will not return.
/// </summary>
internal sealed record AwaitedPower
{
    /// <summary>
    /// How many consecutive readings must be off. There is no hurry, and a BMC that reads off for a few seconds after
    /// its own reset must not cost a node whose daemon is restarting.
    /// </summary>
    public const int Times = 4;

    public static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    // A daemon may be stopped for days. Its host is still read, because a firewall may be answering in its place.
    private static readonly TimeSpan StoppedPause = TimeSpan.FromSeconds(15);

    private ImmutableDictionary<NodeName, TimeSpan> ReadAt { get; init; } = ImmutableDictionary<NodeName, TimeSpan>.Empty;

    /// <summary>The number and interval of the readings. A sudden failure is read quickly.</summary>
    internal static (int Times, TimeSpan Pause) Readings(NodeRecord node, Observations seen) =>
        HasFailedSuddenly(node, seen) ? (PowerWatch.RequiredReadings, PowerWatch.Pause) : (Times, Pause);

    /// <summary>
    /// Records that a node's devices read off. For an offline node whose host may have been on, this is the missing
    /// proof. Any other node is now known to be lost.
    /// </summary>
    public static Observations Found(
        Observations seen, ClusterState committed, NodeName name, IEnumerable<string> devices, TimeSpan askedAt,
        bool answers) =>
        committed.Nodes.GetValueOrDefault(name) is { HostMayBeOn: true } node
            ? seen.WithProof(new Proof(
                node.Admitted!.Value, ProofKind.Device, string.Join(Proof.And, devices), node.ProvableIndex!.Value))
            : seen.WithoutPowerOf(name, askedAt, answers);

    /// <summary>
    /// Returns the nodes whose power must be read now. A node that responds on the network has power.
    /// </summary>
    public (AwaitedPower Next, ImmutableList<NodeName> Read) Poll(
        ClusterState committed, Observations seen, Func<NodeName, bool> answers, Func<NodeName, bool> isBeingRead, TimeSpan now)
    {
        bool IsDue(NodeName node) =>
            !ReadAt.TryGetValue(node, out var last) || now - last >= Interval(committed, committed.Nodes[node], seen);
        ImmutableList<NodeName> due =
            [.. LostNodes.Awaited(committed, seen).Where(node => IsDue(node) && !answers(node) && !isBeingRead(node))];
        var next = due.IsEmpty
            ? this
            : this with { ReadAt = ReadAt.SetItems(due.Select(n => KeyValuePair.Create(n, now))) };
        return (next, due);
    }

    private static TimeSpan Interval(ClusterState state, NodeRecord node, Observations seen) =>
        HasFailedSuddenly(node, seen) ? PowerWatch.RepeatInterval
        : DaemonStops.RunsWithoutDaemon(node, seen) || !LostNodes.IsUrgent(state, node, seen) ? StoppedPause
        : Pause;

    private static bool HasFailedSuddenly(NodeRecord node, Observations seen) =>
        node is { IsOnline: true, MayBeStopped: false, Terms.IsRestarting: false }
        && seen.Absences.GetValueOrDefault(node.Name) is { Downed: true };
}
