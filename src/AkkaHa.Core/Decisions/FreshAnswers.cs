using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions;

/// <summary>
/// Before a guest is started, every node that is online has said in the last seconds that it does not live there. Somebody may have started it by hand, or have moved it
/// just before its node was lost: nodes look for that only now and then, and where guests are run by commands, they see it only when they are asked for that guest.
/// </summary>
public static class FreshAnswers
{
    /// <summary>How old an answer may be.</summary>
    public static readonly TimeSpan Age = TimeSpan.FromSeconds(8);

    /// <summary>
    /// How long a member that does not answer holds a guest up: one command that hangs must not keep all guests of a lost node from running. A node that is no member at the
    /// moment holds it up until it is back or lost: somebody may have started the guest there by hand. So does one that <see cref="MustAnswer"/>.
    /// </summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    private const int TimeBits = 40;

    /// <summary>Names a question by the CRM that asks and by its time; the answers repeat it. It is never negative: a report leaves such a name out.</summary>
    public static long Round(Observations seen) => Round(seen, seen.Now);

    /// <summary>The guests that were started though a node had not answered in time. It is asked until it does: a second copy may live there.</summary>
    public static IEnumerable<ResourceRecord> AskedOn(ClusterState state, Observations seen) =>
        seen.SoughtSince.Where(sought => seen.Now - sought.Value >= Patience).Select(sought => state.Resources.GetValueOrDefault(sought.Key)).OfType<ResourceRecord>()
            .Where(resource => resource.Actual is ActualState.Starting or ActualState.Started);

    /// <summary>
    /// Whether a node has to be asked for a guest. An answer from before its newest order, or before an operator wanted it, was for an earlier start: it may have been
    /// stopped and started by hand since. And until a lost node is proven off, somebody can move the guest away from there.
    /// </summary>
    /// <param name="report">What the node has said.</param>
    /// <param name="resource">The guest.</param>
    /// <param name="seen">What is seen.</param>
    /// <param name="provenAt">The <see cref="NewestProof"/>.</param>
    internal static bool IsMissing(NodeReport report, ResourceRecord resource, Observations seen, long provenAt) =>
        report.HidesStrangers && (report.Of(resource.Id) is not { } guest
            || (guest.IsReleased && !(guest.SearchedAsOf >= Math.Max(provenAt, Math.Max(resource.ChangedIndex, resource.Token.Index)) && IsFresh(guest.SearchRound, resource.Id, seen))));

    /// <summary>The entry that has last proven a node off.</summary>
    internal static long NewestProof(ClusterState state) => state.Nodes.Values.Select(node => node.ProvenIndex).DefaultIfEmpty().Max();

    /// <summary>
    /// Those of the guests for which an answer is out: their <see cref="Patience"/> runs. It does not while a guest waits for something else, or it would be used up when a
    /// daemon starts anew and has not answered yet.
    /// </summary>
    public static IEnumerable<ResourceRecord> Unanswered(ClusterState state, Observations seen, IEnumerable<ResourceRecord> sought)
    {
        var provenAt = NewestProof(state);
        return sought.Where(resource => state.Nodes.Values.Any(node => node.IsOnline && IsSilent(seen.ReportOf(node), resource, seen, provenAt)));
    }

    /// <summary>Tells whether a guest may be started as far as the answers go.</summary>
    internal static Func<ResourceId, bool> Allow(ClusterState state, Observations seen)
    {
        // A node that has not reported to this CRM yet has not answered either, nor has one whose daemon is away for a moment.
        ImmutableArray<(NodeRecord Node, NodeReport? Report)> online = [.. from node in state.Nodes.Values where node.IsOnline select (node, seen.ReportOf(node))];
        var isOneAway = online.Any(asked => !seen.Members.Contains(asked.Node.Name));
        var provenAt = NewestProof(state);
        return id => !isOneAway && !online.Any(asked => asked.Report?.Of(id)?.DiskWriter is not null
            || (IsSilent(asked.Report, state.Resources[id], seen, provenAt) && (!IsOverdue(id, seen) || MustAnswer(state, asked.Node, state.Resources[id]))));
    }

    /// <summary>Why a guest waits whose disk another guest writes, or for which an answer is overdue; null where it does not.</summary>
    public static string? WaitOf(ClusterState state, ResourceRecord resource, Observations seen) =>
        resource.Actual != ActualState.Recovery ? null : WaitForWriter(resource, seen) ?? WaitForAnswer(state, resource, seen);

    /// <summary>
    /// Whether a guest waits for a node's answer however long. <see cref="Patience"/> is for guests that a failure has taken down. One that an operator has just asked for may run
    /// anywhere, and that operator sees what it waits for. So may one that was in error or frozen. And a guest that has waited for a host's daemon to come, or for a writer of its disk there,
    /// does not start without its answer.
    /// </summary>
    private static bool MustAnswer(ClusterState state, NodeRecord node, ResourceRecord resource)
    {
        if (resource.AwaitsEveryAnswer || resource.AwaitedHosts.Any(boot => boot == node.Admitted) || (resource is { UnseenSince: not null, AwaySince: null } && resource.ChangedIndex > resource.Token.Index))
            return true;
        var former = resource.LastNode is { } last ? state.Nodes.GetValueOrDefault(last) : null;
        var isAdmittedSince = node.AdmittedIndex > Math.Max(Math.Max(resource.Token.Index, resource.UnheardSince), former?.DenialIndex ?? former?.Proof?.DenialIndex ?? 0);
        return isAdmittedSince && (node.EarlierBoots.IsEmpty || resource.MayHaveMoved);
    }

    private static bool IsSilent(NodeReport? report, ResourceRecord resource, Observations seen, long provenAt) => report is null || IsMissing(report, resource, seen, provenAt);

    private static bool IsOverdue(ResourceId id, Observations seen) =>
        seen.SoughtSince.TryGetValue(id, out var since) && seen.Now - since >= Patience && !(seen.Now - seen.VanishedWriters.Of(id) < Patience);

    private static string? WaitForAnswer(ClusterState state, ResourceRecord resource, Observations seen) => !IsOverdue(resource.Id, seen) ? null : (
        from node in state.Nodes.Values
        where node.IsOnline && MustAnswer(state, node, resource) && IsSilent(seen.ReportOf(node), resource, seen, NewestProof(state))
        select $"waits for {node.Name} to say whether it runs there: mend what runs the guests on {node.Name}, or switch it off: akkaha fence off {node.Name}").FirstOrDefault();

    private static string? WaitForWriter(ResourceRecord resource, Observations seen) => (
        from report in seen.Reports.Values
        let writer = report.Of(resource.Id)?.DiskWriter
        where writer is not null
        let node = report.Session.Node
        select writer == GuestReport.KernelAsWriter
            ? $"the kernel of {node} still holds writes to a disk of it; it starts once {node} reaches that storage again, or is switched off: akkaha fence off {node}"
            : $"{writer} on {node} writes a disk of it, or may write an overlay on one; it starts once that disk is detached there, or that writer has ended").FirstOrDefault();

    private static long Round(Observations seen, TimeSpan at) => ((seen.Epoch.Number << TimeBits) & long.MaxValue) | (long)at.TotalMilliseconds;

    // A name holds only the low bits of the epoch's number, which a CRM of another generation may share. Its clock is another one, and may be ahead.
    private static bool IsFresh(long round, ResourceId id, Observations seen) =>
        round >> TimeBits == Round(seen) >> TimeBits && round <= Round(seen) && Round(seen) - round <= (long)Age.TotalMilliseconds
        && !(seen.VanishedWriters.Of(id) is { } vanishedAt && round < Round(seen, vanishedAt));
}
