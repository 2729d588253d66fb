using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Placement;

/// <summary>How much data a guest with replicated disks would lose in a failover, and how much it may lose.</summary>
internal static class ReplicaLag
{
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
        report is not null && report.Replicas.TryGetValue(guest.Id, out var syncedAt)
            ? LastWrite(guest, now) - syncedAt
            : null;

    /// <summary>
    /// Why only a person may fail the guest over to a node's replica; null if AkkaHa may. Replication reverses
    /// afterwards, and overwrites the newer disks when their node returns.
    /// </summary>
    public static string? Refusal(ResourceRecord guest, NodeReport? report, DateTimeOffset now) =>
        Excess(guest, report, now) is { } excess
            ? $"its replica {excess}. To accept that loss: akkaha set {guest.Id} --rpo "
                + FormattableString.Invariant($"{Math.Floor(Of(guest, report, now)!.Value.TotalHours) + 1}h")
            : null;

    public static IEnumerable<Problem> Problems(ClusterState state, Observations seen) =>
        from report in seen.Reports.Values
        from id in report.Replicas.Keys
        let guest = state.Resources.GetValueOrDefault(id)
        where guest is { IsWanted: true, Owner: not null } && guest.Owner.Value.Node != report.Session.Node
        let excess = Excess(guest, report, seen.Clock) ?? Overdue(guest, report, seen.Clock)
        where excess is not null
        let text = $"{GuestTitles.Of(guest.Definition)}: its replica on {report.Session.Node} {excess}. "
            + $"Check the job on {guest.Owner!.Value.Node}: pvesr status"
        select new Problem(ProblemKinds.ReplicaOverdue, $"{id}", text) { Node = report.Session.Node };

    private static string? Excess(ResourceRecord guest, NodeReport? report, DateTimeOffset now) =>
        (Of(guest, report, now), guest.Definition.Rpo) switch
        {
            (null, _) => null,
            (_, null) => Overdue(guest, report!, now),
            ({ } lag, { } rpo) => lag > rpo ? $"lacks the writes of {Text(lag)}, and its RPO is {Text(rpo)}" : null,
        };

    private static string? Overdue(ResourceRecord guest, NodeReport report, DateTimeOffset now) =>
        report.ReplicaDeadlines.TryGetValue(guest.Id, out var deadline) && LastWrite(guest, now) > deadline
            ? $"is overdue, and lacks the writes of {Text(Of(guest, report, now)!.Value)}"
            : null;

    private static DateTimeOffset LastWrite(ResourceRecord guest, DateTimeOffset now) =>
        guest.Actual is ActualState.Fence or ActualState.Recovery ? guest.AwaySince ?? now : now;

    private static string Text(TimeSpan lag) => FormattableString.Invariant(lag.TotalHours switch
    {
        < 2 => (FormattableString)$"{Math.Max(1, Math.Ceiling(lag.TotalMinutes))} min",
        < 48 => $"{Math.Ceiling(lag.TotalHours)} h",
        _ => $"{Math.Ceiling(lag.TotalDays)} days",
    });
}
