using AkkaHa.Core.Model;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Gateway;

internal static class FenceTestReports
{
    /// <summary>
    /// A node's own report, in which each of its devices has the worst result of its peers; null if nobody answered.
    /// </summary>
    public static FenceTestReport? Merge(NodeName self, FenceTestReport? own, IReadOnlyList<FenceTestReport> ofPeers)
    {
        var worst = (
            from report in ofPeers
            from result in report.Results
            where result.Node == self
            orderby result.Level, result.Works, report.TestedBy
            select result with { Detail = $"Tested by {report.TestedBy}: {result.Detail}" })
            .DistinctBy(result => (result.Level, result.Device)).ToList();
        if (own is null)
            return ofPeers is [var first, ..] ? first with { Results = [.. worst] } : null;
        return own with { Results = own.Results.ConvertAll(result => worst.Find(peer => IsSame(peer, result)) ?? result) };
    }

    private static bool IsSame(FenceTestResult one, FenceTestResult other) =>
        (one.Node, one.Level, one.Device) == (other.Node, other.Level, other.Device);
}
