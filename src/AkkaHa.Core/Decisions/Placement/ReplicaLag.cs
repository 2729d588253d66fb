using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Nodes;

namespace AkkaHa.Core.Decisions.Placement;

/// <summary>The time of the data in a node's replica of a guest, and when that replica is overdue.</summary>
internal sealed record DiskReplica(DateTimeOffset SyncedAt, DateTimeOffset Deadline)
{
    public static DiskReplica? Of(ResourceId id, NodeReport? report) =>
        report is not null && report.Replicas.TryGetValue(id, out var syncedAt)
            ? new(syncedAt, report.ReplicaDeadlines.GetValueOrDefault(id, DateTimeOffset.MaxValue))
            : null;
}

/// <summary>How much data a guest with replicated disks would lose in a failover, and how much it may lose.</summary>
internal static class ReplicaLag
{
    private static readonly TimeSpan NoteInterval = TimeSpan.FromDays(1);

    public static string? Describe(ResourceRecord guest, Observations? seen)
    {
        if (seen is null || guest.Definition.Driver is not { IsShared: true })
            return null;
        var lags = string.Join(", ",
            from report in seen.Reports
            where report.Key != guest.LastNode && report.Value.Replicas.ContainsKey(guest.Id)
            select $"{Text(seen.Clock - report.Value.Replicas[guest.Id])} on {report.Key}");
        return lags.Length == 0 ? null : $"a failover loses the writes of up to {lags}";
    }

    /// <summary>The writes that a node's replica lacks; null if it has none, or the guest's own disks.</summary>
    public static TimeSpan? Of(ResourceRecord guest, NodeReport? report, DateTimeOffset now) =>
        DiskReplica.Of(guest.Id, report) is { } replica ? Lag(guest, replica, now) : null;

    /// <summary>
    /// Why only a person may fail the guest over to a node's replica; null if AkkaHa may. Replication reverses
    /// afterwards, and overwrites the newer disks when their node returns.
    /// </summary>
    public static string? Refusal(ResourceRecord guest, NodeReport? report, DateTimeOffset now) =>
        DiskReplica.Of(guest.Id, report) is { } replica ? LimitRefusal(guest, replica, now) : null;

    /// <summary>
    /// Why a node must not replace the newer disks on <paramref name="holder"/> with its replica; null if it may. The
    /// node checks this just before it does so, because the holder may have left or returned since the placement.
    /// </summary>
    public static string? TakeRefusal(
        ResourceRecord guest, string holder, HostState proven, DiskReplica replica, DateTimeOffset now) =>
        proven is HostState.Off or HostState.GuestsGone ? LimitRefusal(guest, replica, now) : AwaitsHolder(holder);

    public static string AwaitsHolder(string holder) =>
        $"its newest disks are on {holder}, which cannot send them and is not proven off. Repair {holder}, or give "
        + $"up the writes since the last replication: akkaha fence off {holder}";

    /// <summary>How a node's replica is too old; null if it is not, or the node has none.</summary>
    public static string? Excess(ResourceRecord guest, NodeReport? report, DateTimeOffset now) =>
        DiskReplica.Of(guest.Id, report) is { } replica && Excess(guest, replica, LastKnownRun(guest, now)) is not null
            ? Excess(guest, replica, now)
            : null;

    /// <summary>Whether the log must learn that the guest still runs, because a replica has become too old.</summary>
    public static bool IsNoteDue(ResourceRecord guest, List<NodeReport> hosts, DateTimeOffset now) =>
        hosts.Exists(host => DiskReplica.Of(guest.Id, host) is { } replica
            && (guest.Data.RanAt is not { } noted || (now - noted).Duration() > NoteInterval
                || (Excess(guest, replica, now) is not null && Excess(guest, replica, noted) is null)));

    /// <summary>The event of a failover to a replica.</summary>
    public static string Loss(ResourceRecord guest, string holder, DiskReplica replica, DateTimeOffset now) =>
        FormattableString.Invariant($"{guest.Id} fails over to its replica of {replica.SyncedAt:u}, and loses ")
        + $"the writes of up to {Text(Lag(guest, replica, now))} on {holder}";

    public static IEnumerable<Problem> Problems(ClusterState state, Observations seen) =>
        from report in seen.Reports.Values
        from id in report.Replicas.Keys
        let guest = state.Resources.GetValueOrDefault(id)
        where guest is { IsWanted: true, Owner: not null } && guest.Owner.Value.Node != report.Session.Node
        let replica = DiskReplica.Of(id, report)!
        let excess = Excess(guest, replica, seen.Clock) ?? Overdue(guest, replica, seen.Clock)
        where excess is not null
        let text = $"{GuestTitles.Of(guest.Definition)}: its replica on {report.Session.Node} {excess}. "
            + $"Check the job on {guest.Owner!.Value.Node}: pvesr status"
        select new Problem(ProblemKinds.ReplicaOverdue, $"{id}", text) { Node = report.Session.Node };

    private static string? LimitRefusal(ResourceRecord guest, DiskReplica replica, DateTimeOffset now) =>
        guest.ForcedOn is null && Excess(guest, replica, LastKnownRun(guest, now)) is not null
            ? $"its replica {Excess(guest, replica, now)}. To accept that loss: akkaha set {guest.Id} --rpo "
                + FormattableString.Invariant($"{Math.Floor(Lag(guest, replica, now).TotalHours) + 1}h")
            : null;

    // After a power cut of the site nobody saw the guest go down, and the time without power cost it no write.
    private static DateTimeOffset LastKnownRun(ResourceRecord guest, DateTimeOffset now) =>
        guest.Actual is ActualState.Fence or ActualState.Recovery or ActualState.Starting
        && guest.UnseenSince == DateTimeOffset.MinValue && guest.Data.RanAt is { } ranAt
            ? ranAt
            : now;

    private static string? Excess(ResourceRecord guest, DiskReplica replica, DateTimeOffset now) =>
        (Lag(guest, replica, now), guest.Definition.Rpo) switch
        {
            (_, null) => Overdue(guest, replica, now),
            (var lag, { } rpo) => lag > rpo ? $"lacks the writes of {Text(lag)}, and its RPO is {Text(rpo)}" : null,
        };

    public static string? Overdue(ResourceRecord guest, DiskReplica replica, DateTimeOffset now) =>
        LastWrite(guest, now) > replica.Deadline
            ? $"is overdue, and lacks the writes of {Text(Lag(guest, replica, now))}"
            : null;

    private static TimeSpan Lag(ResourceRecord guest, DiskReplica replica, DateTimeOffset now) =>
        LastWrite(guest, now) - replica.SyncedAt;

    private static DateTimeOffset LastWrite(ResourceRecord guest, DateTimeOffset now) =>
        guest.Actual is ActualState.Fence or ActualState.Recovery or ActualState.Starting
            ? new[] { guest.AwaySince ?? now, now }.Min()
            : now;

    private static string Text(TimeSpan lag) => FormattableString.Invariant(lag.TotalHours switch
    {
        < 2 => (FormattableString)$"{Math.Max(1, Math.Ceiling(lag.TotalMinutes))} min",
        < 48 => $"{Math.Ceiling(lag.TotalHours)} h",
        _ => $"{Math.Ceiling(lag.TotalDays)} days",
    });
}
