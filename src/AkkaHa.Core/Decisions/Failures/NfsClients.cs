using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>Finds the NFSv4 clients that cannot be released, and the releases that a server has ignored.</summary>
internal static class NfsClients
{
    public const string LeaseTime = "the server's lease, 90 to 105 s on Linux";

    /// <summary>A guest that still waits for its lock this long after a release shows that it had no effect.</summary>
    public static readonly TimeSpan EffectTimeout = TimeSpan.FromSeconds(20);

    public static bool IsUnique(ClusterState state, NfsClient client) => NodesOf(state, client.Owner).Count() == 1;

    /// <summary>The guests that a boot may have run on a storage, before its proof is committed.</summary>
    public static ImmutableList<ResourceId> Affected(ClusterState state, Boot boot, string storage) =>
        [.. from guest in state.Resources.Values
            where guest.Owner?.Boot == boot && guest.Running.Storages.Contains(storage)
            select guest.Id];

    /// <summary>Whether a release had no effect: a guest that needed it still waits.</summary>
    public static bool WasIgnored(ClusterState state, Observations seen, IEnumerable<ResourceId> affected) =>
        affected.Any(id => state.Resources.TryGetValue(id, out var guest) && AwaitsLock(guest, seen));

    public static bool AwaitsLock(ResourceRecord guest, Observations seen) =>
        guest.Owner is { } owner
        && seen.Reports.GetValueOrDefault(owner.Node)?.Of(guest.Id) is { AwaitsImageLock: true };

    public static IEnumerable<Problem> Problems(ClusterState state)
    {
        var clients = state.Nodes.Values.SelectMany(node => node.NfsClients).ToList();
        foreach (var client in clients.DistinctBy(client => client.Owner))
        {
            if (NodesOf(state, client.Owner).ToList() is not { Count: > 1 } nodes)
                continue;
            var text = $"{string.Join(" and ", nodes)} are the same NFS client, '{client.Owner}', so the server can "
                + $"confuse their locks. AkkaHa releases none, and a failover can wait for {LeaseTime}. "
                + "Give each host its own name, and reboot it";
            yield return new(ProblemKinds.NfsClientClash, client.Storage, text);
        }

        foreach (var (storage, reason) in state.NfsFailures.Where(each => clients.Exists(c => c.Storage == each.Key)))
        {
            var text = $"storage {storage}: the last release of a dead node's NFS locks failed: {reason}. "
                + $"Expect a failover to wait for {LeaseTime}";
            yield return new(ProblemKinds.NfsLockDelay, storage, text)
            {
                Remedy = new("akkaha drill run power-off NODE", "test the release again"),
            };
        }
    }

    // The address is not compared, because one server can have several.
    private static IEnumerable<NodeName> NodesOf(ClusterState state, string owner) =>
        state.Nodes.Values.Where(node => node.NfsClients.Exists(each => each.Owner == owner)).Select(node => node.Name);
}
