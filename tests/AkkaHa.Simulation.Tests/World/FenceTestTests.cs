using AkkaHa.Core.Model.Problems;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>The operator asks the first host, which will never have to fence itself.</summary>
public sealed class FenceTestTests
{
    [SimulatedTheory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_host_that_cannot_reach_its_own_device_can_be_fenced(bool isNamed)
    {
        var cluster = new ScriptedCluster();
        var host = cluster.Hosts[0];
        host.IsFencePathCut = true;

        var report = cluster.Ask<FenceTestReport>(new FenceTestRequest(isNamed ? host.Name : null, null));

        Assert.True(Assert.Single(report.Results, result => result.Node == host.Name).Works);
        cluster.Run(900);
        var failed = cluster.Problems.Where(problem => problem.Kind == ProblemKinds.FenceDeviceFailed).ToList();
        Assert.NotEmpty(failed);
        Assert.DoesNotContain(failed, problem => problem.Node == host.Name);
    }

    [SimulatedFact]
    public void A_device_that_a_peer_cannot_reach_fails()
    {
        var cluster = new ScriptedCluster();
        cluster.Hosts[2].IsFencePathCut = true;

        var report = cluster.Ask<FenceTestReport>(new FenceTestRequest(cluster.Hosts[0].Name, null));

        var result = Assert.Single(report.Results);
        Assert.False(result.Works);
        Assert.StartsWith($"Tested by {cluster.Hosts[2].Name}:", result.Detail, StringComparison.Ordinal);
    }
}
