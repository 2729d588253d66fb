using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Problems;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Problems;

public sealed class LinkProblemTests
{
    [Theory]
    [InlineData("link-mtu", "MTU")]
    [InlineData("link-degraded", "network")]
    public void One_faulty_port_is_a_problem_of_its_node_and_explains_its_silent_vote(string kind, string advice)
    {
        var cluster = new Cluster(3).Run();
        var (seen, faulty) = (cluster.Seen(), new NodeName("pve3"));
        var reports = seen.Reports.ToImmutableSortedDictionary(each => each.Key, each => each.Value with
        {
            Problems =
            [
                .. from peer in seen.Reports.Keys
                   where peer != each.Key && (peer == faulty || each.Key == faulty)
                   select new Problem(ProblemKinds.Find(kind)!, peer.Value, "loses frames") { Node = each.Key },
            ],
        });

        var problems = ClusterProblems.Of(cluster.State, seen with { Reports = reports }, cluster.Manager);

        Assert.Equal(["pve3", "pve3"], problems.Select(problem => problem.Subject));
        Assert.Contains(advice, SilentVotes.Text(faulty, reports.Values), StringComparison.Ordinal);
    }
}
