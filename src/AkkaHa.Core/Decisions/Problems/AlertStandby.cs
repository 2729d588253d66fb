using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;

namespace AkkaHa.Core.Decisions.Problems;

/// <summary>
/// The alerts that other nodes have yet to deliver. This node takes them over when such a node is gone. It asks for no
/// quorum: a second copy of an alert does less harm than none.
/// </summary>
internal sealed record AlertStandby
{
    private const int MaxRemembered = 600;

    private static readonly TimeSpan FirstTurn = TimeSpan.FromSeconds(1);

    // Long enough for the previous node to say that it has taken over.
    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(4);

    /// <summary>The alerts that this node has taken over. It reports them to the other nodes.</summary>
    public ImmutableList<OwedAlert> Taken { get; private init; } = [];

    public bool IsWatching => !Owed.IsEmpty;

    private ImmutableList<OwedAlert> Owed { get; init; } = [];

    private ImmutableList<OwedAlert> TakenByOthers { get; init; } = [];

    private ImmutableDictionary<NodeName, TimeSpan> GoneSince { get; init; } = [];

    /// <summary>Records a node's report of its undelivered alerts, and of those that it has taken over.</summary>
    public AlertStandby WithReport(NodeName node, IEnumerable<OwedAlert> owed, IEnumerable<OwedAlert> taken)
    {
        var byOthers = Newest(TakenByOthers.Union(taken));
        var all = Owed.RemoveAll(alert => alert.Node == node).Concat(owed);
        return this with
        {
            Owed = [.. all.Except(byOthers).Except(Taken)],
            TakenByOthers = byOthers,
            GoneSince = GoneSince.Remove(node),
        };
    }

    /// <summary>The alerts that this node takes over now.</summary>
    /// <param name="self">This node.</param>
    /// <param name="present">This node and those that it reaches, in the order of their turns.</param>
    /// <param name="canSend">Whether this node has an alert's channel.</param>
    /// <param name="now">The monotonic time.</param>
    public (AlertStandby Next, ImmutableList<OwedAlert> Due) Poll(
        NodeName self, ImmutableList<NodeName> present, Predicate<OwedAlert> canSend, TimeSpan now)
    {
        var gone = Owed.Select(alert => alert.Node).Except(present)
            .ToImmutableDictionary(node => node, node => GoneSince.GetValueOrDefault(node, now));
        var wait = FirstTurn + (present.IndexOf(self) * Turn);
        var due = Owed.FindAll(alert => gone.TryGetValue(alert.Node, out var since) && now - since >= wait);
        var sent = due.FindAll(canSend);
        var taken = sent.IsEmpty ? Taken : Newest(Taken.Concat(sent));
        return (this with { Owed = Owed.RemoveRange(due), Taken = taken, GoneSince = gone }, sent);
    }

    private static ImmutableList<OwedAlert> Newest(IEnumerable<OwedAlert> alerts) =>
        [.. alerts.TakeLast(MaxRemembered)];
}
