using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.MayRun;

namespace AkkaHa.Core.Decisions;

/// <summary>
/// Asks a node to search for guests that its report omits, since an omission proves nothing. Guests that the log places
/// there delay the opening of its session: the daemon may have lost its state, and one scan may be wrong. Unwatched
/// guests may have been started manually, which some hypervisors reveal only when asked for that guest.
/// </summary>
/// <param name="Session">The session to ask.</param>
/// <param name="Placed">Guests that the log places there. The remains of one that does not run are killed.</param>
/// <param name="Unwatched">Guests that HA did not watch.</param>
/// <param name="AsOf">The CRM's newest committed index, which the answers echo.</param>
internal sealed record GuestSearch(
    Session Session, ImmutableList<ResourceDefinition> Placed, ImmutableList<ResourceDefinition> Unwatched, long AsOf)
{
    /// <summary>Identifies the request; see <see cref="SearchRound"/>.</summary>
    public long Round { get; init; } = -1;

    /// <summary>The unanswered searches, including those for the resources that are about to start.</summary>
    public static ImmutableList<GuestSearch> Open(
        ClusterState committed, Observations seen, params IReadOnlyCollection<ResourceRecord> starting) =>
        [.. from report in seen.Reports.Values
            where seen.Members.Contains(report.Session.Node)
            let provenAt = starting.Count == 0 ? 0 : NewestProof(committed)
            let unwatched = NotSearchedFor(committed, report).Concat(starting.Where(
                r => r.Owner?.Boot != report.Session.Boot && LacksFreshAnswer(report, r, seen, provenAt))).Distinct()
            let search = new GuestSearch(
                report.Session, Definitions(Missing(committed, report)), Definitions(unwatched), committed.AppliedIndex)
            {
                Round = SearchRound.Of(seen).Number,
            }
            where !search.Placed.IsEmpty || !search.Unwatched.IsEmpty
            select search];

    /// <summary>
    /// The resources that may run on a boot, but are missing from the report of its unopened session. If a node
    /// cannot search, its omissions count as answers.
    /// </summary>
    public static IEnumerable<ResourceRecord> Missing(ClusterState state, NodeReport report)
    {
        var boot = report.Session.Boot;
        return report.SearchesGuests && state.Nodes.TryGetValue(boot.Node, out var node)
            && node.Admitted == boot && node.Session != report.Session
            ? state.Resources.Values.Where(r => r.Evidence.StateOf(boot) == CopyState.Held && report.Of(r.Id) is null)
            : [];
    }

    /// <summary>
    /// Whether a report answers the search for an unwatched resource. A node with pending writes is asked again, and so
    /// stays in may-run.
    /// </summary>
    public static bool IsAnswered(ResourceRecord resource, NodeReport report) =>
        !report.HidesStrangers
        || IsHandedBack(resource)
        || (report.Of(resource.Id) is { HasPendingWrites: false } guest
            && !(guest.IsReleased && resource.Evidence.IsOutdated(guest.SearchedAsOf)));

    /// <summary>The same, and the report is newer than the question.</summary>
    public static bool HasAnswered(ResourceRecord resource, NodeReport report) =>
        !resource.Evidence.IsOutdated(report.AsOf) && IsAnswered(resource, report);

    /// <summary>The nodes that have not yet answered whether they run an unwatched resource.</summary>
    public static IEnumerable<NodeName> Awaited(ClusterState state, Observations seen, ResourceRecord resource) =>
        from boot in resource.Unheard
        where !(state.Nodes.TryGetValue(boot.Node, out var node) && node.Admitted == boot
            && seen.ReportOf(node) is { } report && HasAnswered(resource, report))
        select boot.Node;

    /// <summary>Whether a node has answered for all its unwatched resources.</summary>
    public static bool IsAnswered(ClusterState state, NodeReport report) =>
        state.Resources.Values.Where(r => r.Unheard.Contains(report.Session.Boot)).All(r => HasAnswered(r, report));

    /// <summary>The entry that last proved a node off. Until then a guest could be migrated away from there.</summary>
    internal static long NewestProof(ClusterState state) =>
        state.Nodes.Values.Select(node => node.ProvenIndex).DefaultIfEmpty().Max();

    /// <summary>Whether a node has to search again. An answer from before the guest's last change is void.</summary>
    internal static bool LacksFreshAnswer(
        NodeReport report, ResourceRecord resource, Observations seen, long newestProof)
    {
        var guest = report.Of(resource.Id);
        if (!report.HidesStrangers || guest is { IsReleased: false })
            return false;
        var earliest = seen.Now - HostEvidence.MaxAge;
        if (seen.Hosts.WriterGoneAt.TryGetValue(resource.Id, out var goneAt) && goneAt > earliest)
            earliest = goneAt;
        return guest is null
            || guest.SearchedAsOf < Math.Max(newestProof, Math.Max(resource.ChangedIndex, resource.Token.Index))
            || !SearchRound.FromNumber(guest.SearchRound).WasAskedSince(earliest, seen);
    }

    // It keeps running under its platform. A search would find it and bind it to the node's lease again.
    private static bool IsHandedBack(ResourceRecord resource) =>
        resource is { Removed: true, Definition.Driver.IsShared: true };

    private static IEnumerable<ResourceRecord> NotSearchedFor(ClusterState state, NodeReport report) => report.HidesStrangers
        ? state.Resources.Values.Where(r => r.Unheard.Contains(report.Session.Boot) && !IsAnswered(r, report))
        : [];

    private static ImmutableList<ResourceDefinition> Definitions(IEnumerable<ResourceRecord> resources) =>
        [.. resources.Select(r => r.Recognized)];
}
