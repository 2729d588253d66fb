using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Audit;

/// <summary>Reports second copies that are gone, because they may have damaged the disks.</summary>
internal static class PastCopies
{
    /// <summary>
    /// The copies that a returning node killed by itself, before the auditor could see two. A guest that was ordered to
    /// start after that boot's admission did not run beside them.
    /// </summary>
    public static IEnumerable<RecordIncident> KilledOnReturn(ClusterState state, Observations seen) =>
        (from report in seen.Reports.Values
         let boot = report.Session.Boot
         from id in report.KilledUnjoined
         let guest = state.Resources.GetValueOrDefault(id)
         where guest is { Actual: ActualState.Started, IsMovedByHand: false } && guest.Owner?.Node != boot.Node
             && !WasAdmittedBefore(state, boot, guest.Token) && RunsOnOwner(state, seen, guest)
         select RecordIncident.OfSecondCopy(id,
             $"split-brain: {boot} started {id} by itself while it ran elsewhere. That copy was killed, and may have "
             + $"written its disks: stop {id}, and check them."))
        // More would evict each other from the state, and be recorded again forever.
        .Take(ClusterState.MaxIncidents / 4);

    public static IEnumerable<Problem> Problems(ClusterState state) =>
        from guest in state.Resources.Values
        where guest is { HasRunTwice: true, Removed: false }
        let text = $"{GuestTitles.Of(guest.Definition)} has run twice, so its disks may be damaged. "
            + $"Stop it and check them, then run: akkaha clear {guest.Id}"
        select new Problem(ProblemKinds.RanTwice, $"{guest.Id}", text)
        {
            Remedy = new($"akkaha clear {guest.Id}", "after you have checked its disks"),
        };

    private static bool WasAdmittedBefore(ClusterState state, Boot boot, Token order) =>
        state.Nodes.GetValueOrDefault(boot.Node) is { } node
        && node.Admitted == boot && node.AdmittedIndex < order.Index;

    private static bool RunsOnOwner(ClusterState state, Observations seen, ResourceRecord guest) =>
        guest.Owner is { } owner && seen.ReportOf(state.Nodes[owner.Node])?.Of(guest.Id) is { } copy
        && Copies.IsAlive(copy);
}
