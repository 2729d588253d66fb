using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>Whose power the CRM has read while it waits for nodes to come back: one that has none does not.</summary>
internal sealed record AwaitedPower
{
    /// <summary>
    /// How often in a row the devices must read off. There is time: a controller that reads off for some seconds after a reset of its own costs no node whose daemon
    /// is being restarted.
    /// </summary>
    public const int Times = 4;

    /// <summary>The time between two readings.</summary>
    public static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    private ImmutableDictionary<NodeName, TimeSpan> ReadAt { get; init; } = ImmutableDictionary<NodeName, TimeSpan>.Empty;

    /// <summary>How often and how far apart the devices must read off. A sudden failure is read quickly.</summary>
    internal static (int Times, TimeSpan Pause) Readings(NodeRecord node, Observations seen) =>
        node is { IsOnline: true, Terms.IsRestarting: false } && seen.Absences.GetValueOrDefault(node.Name) is { Downed: true }
            ? (PowerWatch.Times, PowerWatch.Pause)
            : (Times, Pause);

    /// <summary>
    /// The devices of a node read off. For one that went offline while its host may have been on, that is the proof it lacked; any other one is shown to be lost.
    /// </summary>
    /// <param name="seen">What was seen before.</param>
    /// <param name="committed">The committed state.</param>
    /// <param name="name">The node.</param>
    /// <param name="devices">The devices.</param>
    /// <param name="askedAt">When the reading began.</param>
    /// <param name="answers">Whether the node answers on the network now.</param>
    public static Observations Found(Observations seen, ClusterState committed, NodeName name, IEnumerable<string> devices, TimeSpan askedAt, bool answers) =>
        committed.Nodes.GetValueOrDefault(name) is { HostMayBeOn: true } node
            ? seen.WithProof(new Proof(node.Admitted!.Value, ProofKind.Device, string.Join(Proof.And, devices), node.ProvableIndex!.Value))
            : seen.WithoutPowerOf(name, askedAt, answers);

    /// <summary>Looks again.</summary>
    /// <param name="committed">The committed state.</param>
    /// <param name="seen">What is seen.</param>
    /// <param name="answers">Whether a node answers on the network: then it has power.</param>
    /// <param name="isBeingRead">Whether a reading of a node's power is under way.</param>
    /// <param name="now">The monotonic time.</param>
    /// <returns>Whose power is to be read now.</returns>
    public (AwaitedPower Next, ImmutableList<NodeName> Read) Look(
        ClusterState committed, Observations seen, Func<NodeName, bool> answers, Func<NodeName, bool> isBeingRead, TimeSpan now)
    {
        ImmutableList<NodeName> due =
            [.. LostNodes.Awaited(committed, seen).Where(n => !(ReadAt.TryGetValue(n, out var last) && now - last < Pause) && !answers(n) && !isBeingRead(n))];
        return (due.IsEmpty ? this : this with { ReadAt = ReadAt.SetItems(due.Select(n => KeyValuePair.Create(n, now))) }, due);
    }
}
