using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Storages;

/// <summary>How much data a guest with replicated disks would lose in a failover.</summary>
internal static class ReplicaLag
{
    public static string? Describe(ResourceRecord guest, Observations? seen)
    {
        if (seen is null || guest.Definition.Driver is not { IsShared: true })
            return null;
        var lags = string.Join(", ",
            from report in seen.Reports
            where report.Key != guest.LastNode && report.Value.Replicas.ContainsKey(guest.Id)
            let minutes = Math.Max(1, Math.Ceiling((seen.Clock - report.Value.Replicas[guest.Id]).TotalMinutes))
            select FormattableString.Invariant($"{minutes} min on {report.Key}"));
        return lags.Length == 0 ? null : $"a failover loses the writes of up to {lags}";
    }
}
