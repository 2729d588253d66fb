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
    /// moment holds it up until it is back or lost: somebody may have started the guest there by hand.
    /// </summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    private const int TimeBits = 40;

    /// <summary>Names a question by the CRM that asks and by its time; the answers repeat it. It is never negative: a report leaves such a name out.</summary>
    public static long Round(Observations seen) => ((seen.Epoch.Number << TimeBits) & long.MaxValue) | (long)seen.Now.TotalMilliseconds;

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
            || (guest.IsReleased && !(guest.SearchedAsOf >= Math.Max(provenAt, Math.Max(resource.ChangedIndex, resource.Token.Index)) && IsFresh(guest.SearchRound, seen))));

    /// <summary>The entry that has last proven a node off.</summary>
    internal static long NewestProof(ClusterState state) => state.Nodes.Values.Select(node => node.ProvenIndex).DefaultIfEmpty().Max();

    /// <summary>
    /// Those of the guests for which an answer is out: their <see cref="Patience"/> runs. It does not while a guest waits for something else, or it would be used up when a
    /// daemon starts anew and has not answered yet.
    /// </summary>
    public static IEnumerable<ResourceRecord> Unanswered(ClusterState state, Observations seen, IEnumerable<ResourceRecord> sought)
    {
        var provenAt = NewestProof(state);
        return sought.Where(resource => state.Nodes.Values.Any(node => node.IsOnline && (seen.ReportOf(node) is not { } report || IsMissing(report, resource, seen, provenAt))));
    }

    /// <summary>Tells whether a guest may be started as far as the answers go.</summary>
    internal static Func<ResourceId, bool> Allow(ClusterState state, Observations seen)
    {
        // A node that has not reported to this CRM yet has not answered either, nor has one whose daemon is away for a moment.
        ImmutableArray<NodeRecord> online = [.. state.Nodes.Values.Where(n => n.IsOnline)];
        ImmutableArray<NodeReport?> reports = [.. online.Select(seen.ReportOf)];
        var isOneAway = online.Any(n => !seen.Members.Contains(n.Name));
        var provenAt = NewestProof(state);
        return id => !isOneAway && !reports.Any(report => report?.Of(id)?.DiskWriter is not null)
            && ((seen.SoughtSince.TryGetValue(id, out var since) && seen.Now - since >= Patience) || !reports.Any(report => report is null || IsMissing(report, state.Resources[id], seen, provenAt)));
    }

    /// <summary>Why a guest waits whose disk another guest writes; null where it does not.</summary>
    public static string? WaitOf(ResourceRecord resource, Observations seen) => resource.Actual != ActualState.Recovery ? null : (
        from report in seen.Reports.Values
        let writer = report.Of(resource.Id)?.DiskWriter
        where writer is not null
        let node = report.Session.Node
        select writer == GuestReport.KernelAsWriter
            ? $"the kernel of {node} still holds writes to a disk of it; it starts once {node} reaches that storage again, or is switched off: akkaha fence off {node}"
            : $"{writer} on {node} writes a disk of it; it starts once that disk is detached there, or that guest is stopped").FirstOrDefault();

    // A name holds only the low bits of the epoch's number, which a CRM of another generation may share. Its clock is another one, and may be ahead.
    private static bool IsFresh(long round, Observations seen) =>
        round >> TimeBits == Round(seen) >> TimeBits && round <= Round(seen) && Round(seen) - round <= (long)Age.TotalMilliseconds;
}
