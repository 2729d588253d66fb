using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Problems;

/// <summary>Finds the hosts on which a storage's or a disk's name leads to other data.</summary>
internal static class DataProblems
{
    public static IEnumerable<Problem> Of(ClusterState state, Observations seen)
    {
        var fit = new DataFit(state, seen);
        var hosts = seen.OnlineReports(state).Where(host => seen.Reached.Contains(host.Session.Node)).ToList();
        return OfStorages(hosts, fit).Concat(OfDisks(state, hosts, fit));
    }

    // Hosts on different copies miss each other's marks. Report the smaller side, whose hosts miss the most.
    private static IEnumerable<Problem> OfStorages(List<NodeReport> hosts, DataFit fit) =>
        from host in hosts
        from view in host.Marks
        where host.Storages.GetValueOrDefault(view.Storage).IsReachable
        let node = host.Session.Node
        let copies = fit.CopiesOf(view.Storage)
        let unseen = copies.UnseenBy(node)
        where !view.IsRead || (unseen.Count > 0 && unseen.All(other => copies.UnseenBy(other).Count <= unseen.Count))
        select new Problem(ProblemKinds.StorageDiffers, view.Storage, Text(node, view, unseen)) { Node = node };

    private static string Text(NodeName node, MarkView view, List<NodeName> unseen) => view switch
    {
        { IsRead: true, Error: "" } =>
            $"{node} does not see the writes of {string.Join(", ", unseen)} on storage {view.Storage}, so one side has "
            + "a copy, and no guest moves between them. Give all nodes the same share or pool. If guests have run on "
            + "the wrong one, first stop them and copy their disks",
        _ => $"{node} cannot compare its storage {view.Storage} with that of the other nodes, so it takes none of "
            + $"their guests: {(view.Error == "" ? "the storage has not answered yet" : view.Error)}",
    };

    private static IEnumerable<Problem> OfDisks(ClusterState state, List<NodeReport> hosts, DataFit fit)
    {
        var compared = hosts.SelectMany(host => host.Disks.Keys).ToHashSet();
        return
            from guest in state.Resources.Values
            where guest.IsWanted && compared.Contains(guest.Id)
            from host in hosts
            let node = host.Session.Node
            where state.GroupOf(guest.Definition)?.Forbids(node) != true
            let mismatch = fit.OfDisks(guest, host, needsProof: IsOtherwiseReady(guest, host))
            where mismatch is not null
            let text = $"{GuestTitles.Of(guest.Definition)} cannot start on {node}: {mismatch.Text}"
                + (mismatch.IsPending ? "" : $". Give {node} the same file, pool or device")
            select new Problem(ProblemKinds.DiskDiffers, $"{guest.Id}", text) { Node = node };
    }

    private static bool IsOtherwiseReady(ResourceRecord guest, NodeReport host) =>
        !host.IsHypervisorDown && DriverFit.Refusal(guest, host) is null
        && guest.Definition.Storages.All(storage => host.Storages.GetValueOrDefault(storage).IsUp);
}
