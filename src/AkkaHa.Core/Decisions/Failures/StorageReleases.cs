using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Nodes;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>
/// Decides when the storages are told that a host is off, so that they need not wait for their own timeouts. A release
/// is not a fence: a running host would lose its locks and keep writing, and its OSDs could serve stale reads. So it
/// needs a device's proof, and a reading of "off" that is too recent for the host to have booted since.
/// </summary>
internal static class StorageReleases
{
    /// <summary>How long a reading is valid, counted from the request. No host boots and mounts this quickly.</summary>
    public static readonly TimeSpan Window = TimeSpan.FromSeconds(5);

    /// <summary>How often the power is read during a release, so that a retry finds a valid reading.</summary>
    public static readonly TimeSpan ReadInterval = TimeSpan.FromSeconds(2);

    // Ceph accepts nothing while its monitors hold an election. After this long, its own timeouts have expired.
    private static readonly TimeSpan CephRetryLimit = TimeSpan.FromSeconds(25);

    private static readonly TimeSpan MinCallTime = TimeSpan.FromMilliseconds(500);

    /// <summary>Until when a reading permits a release; null if the power must be read again.</summary>
    public static TimeSpan? Deadline(TimeSpan? readAt, TimeSpan now) =>
        readAt + Window - now >= MinCallTime ? readAt + Window : null;

    /// <summary>The identities that a proof allows to release, given a fresh reading.</summary>
    public static ImmutableList<StorageIdentity> Permitted(ClusterState state, Proof proof, ManagerSettings settings) =>
        state.Nodes.GetValueOrDefault(proof.Boot.Node) is { } node && node.Admitted == proof.Boot
        && node is { Condition: not NodeCondition.Online, Power: not { IsOn: true } }
        && IsPowerProof(proof, settings)
            ? [.. node.NfsClients.Where(client => NfsClients.IsUnique(state, client)), .. node.CephIdentities]
            : [];

    public static bool ReadPower(IEnumerable<string> devices, ManagerSettings settings) =>
        !settings.FabricDevices.Overlaps(devices);

    /// <summary>
    /// The identities that one request releases. All mounts of an NFS server share a client, and two releases of it
    /// would cancel each other.
    /// </summary>
    public static IEnumerable<ImmutableList<StorageIdentity>> Batches(IEnumerable<StorageIdentity> identities) =>
        identities.GroupBy(each => each is NfsClient client ? (client.Server, client.Owner) : ("", each.Storage))
            .Select(batch => batch.ToImmutableList());

    /// <summary>Whether a request that got no answer in time is sent again, with a newer reading.</summary>
    public static bool IsRetried(StorageIdentity identity, TimeSpan elapsed) =>
        identity is CephIdentity && elapsed < CephRetryLimit;

    /// <summary>
    /// The nodes that are told of each dead monitor. One that has a monitor of its own calls the election, for which
    /// Ceph would wait up to 10 s.
    /// </summary>
    public static IEnumerable<(NodeName To, CephIdentity Monitor, bool CallsElection)> MonitorNotices(
        ClusterState state, Observations seen, IEnumerable<StorageIdentity> released)
    {
        var survivors = state.Nodes.Values.Where(node => node.IsOnline && seen.Reached.Contains(node.Name)).ToList();
        var caller = survivors.Find(node => node.CephIdentities.Exists(IsMonitor))?.Name;
        return from dead in released.OfType<CephIdentity>().Where(IsMonitor)
               from node in survivors
               select (node.Name, dead, node.Name == caller);
    }

    /// <summary>The proofs in the log whose release an earlier CRM may have missed, while guests need it.</summary>
    public static IEnumerable<Proof> Overdue(ClusterState state, Observations seen) =>
        from node in state.Nodes.Values
        where node is { Condition: NodeCondition.Offline, Proof: not null }
            && !(node.NfsClients.IsEmpty && node.CephIdentities.IsEmpty)
        where state.Resources.Values.Any(guest =>
            (guest.Actual == ActualState.Recovery && guest.LastNode == node.Name) || NfsClients.AwaitsLock(guest, seen))
        select node.Proof;

    /// <summary>Records changed identities.</summary>
    public static IEnumerable<LogCommand> Registrations(ClusterState state, Observations seen)
    {
        foreach (var report in seen.OnlineReports(state))
        {
            var node = state.Nodes[report.Session.Node];
            if (!report.NfsClients.SequenceEqual(node.NfsClients))
                yield return new SetNfsClients(report.Session, report.NfsClients);
            if (!report.CephIdentities.SequenceEqual(node.CephIdentities))
                yield return new SetCephIdentities(report.Session, report.CephIdentities);
        }
    }

    private static bool IsPowerProof(Proof proof, ManagerSettings settings) =>
        proof.Kind == ProofKind.Device && ReadPower(proof.Devices, settings);

    private static bool IsMonitor(CephIdentity identity) => identity.Role == CephRole.Monitor;
}
