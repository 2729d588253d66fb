using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Nodes;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>
/// Decides whose NFSv4 locks are released. A release is not a fence: a running host would lose its locks and keep
/// writing. So it needs a device's proof, and a reading of "off" that is too recent for the host to have booted since.
/// </summary>
internal static class NfsReleases
{
    public const string LeaseTime = "the server's lease, 90 to 105 s on Linux";

    /// <summary>How long a reading is valid, counted from the request. No host boots and mounts this quickly.</summary>
    public static readonly TimeSpan Window = TimeSpan.FromSeconds(5);

    /// <summary>A guest that still waits for its lock this long after a release shows that it had no effect.</summary>
    public static readonly TimeSpan EffectTimeout = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan MinCallTime = TimeSpan.FromMilliseconds(500);

    /// <summary>Until when a reading permits a release; null if the power must be read again.</summary>
    public static TimeSpan? Deadline(TimeSpan? readAt, TimeSpan now) =>
        readAt + Window - now >= MinCallTime ? readAt + Window : null;

    /// <summary>The clients that a proof allows to release, given a fresh reading.</summary>
    public static ImmutableList<NfsClient> Permitted(ClusterState state, Proof proof, ManagerSettings settings) =>
        state.Nodes.GetValueOrDefault(proof.Boot.Node) is { } node && node.Admitted == proof.Boot
        && node is { Condition: not NodeCondition.Online, Power: not { IsOn: true } }
        && proof.Kind == ProofKind.Device && ReadPower(proof.Devices, settings)
            ? node.NfsClients.FindAll(client => NodesOf(state, client.Owner).Count() == 1)
            : [];

    public static bool ReadPower(IEnumerable<string> devices, ManagerSettings settings) =>
        !settings.FabricDevices.Overlaps(devices);

    /// <summary>The proofs in the log whose release an earlier CRM may have missed, while guests need it.</summary>
    public static IEnumerable<Proof> Overdue(ClusterState state, Observations seen) =>
        from node in state.Nodes.Values
        where node is { Condition: NodeCondition.Offline, NfsClients.IsEmpty: false, Proof: not null }
        where state.Resources.Values.Any(guest =>
            (guest.Actual == ActualState.Recovery && guest.LastNode == node.Name) || AwaitsLock(guest, seen))
        select node.Proof;

    /// <summary>The guests that a boot may have run on a storage, before its proof is committed.</summary>
    public static ImmutableList<ResourceId> Affected(ClusterState state, Boot boot, string storage) =>
        [.. from guest in state.Resources.Values
            where guest.Owner?.Boot == boot && guest.Running.Storages.Contains(storage)
            select guest.Id];

    /// <summary>Whether a release had no effect: a guest that needed it still waits.</summary>
    public static bool WasIgnored(ClusterState state, Observations seen, IEnumerable<ResourceId> affected) =>
        affected.Any(id => state.Resources.TryGetValue(id, out var guest) && AwaitsLock(guest, seen));

    /// <summary>Records changed clients.</summary>
    public static IEnumerable<LogCommand> Registrations(ClusterState state, Observations seen) =>
        from report in seen.OnlineReports(state)
        where !report.NfsClients.SequenceEqual(state.Nodes[report.Session.Node].NfsClients)
        select new SetNfsClients(report.Session, report.NfsClients);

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

    private static bool AwaitsLock(ResourceRecord guest, Observations seen) =>
        guest.Owner is { } owner && seen.Reports.GetValueOrDefault(owner.Node)?.Of(guest.Id) is { AwaitsImageLock: true };
}
