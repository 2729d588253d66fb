using AkkaHa.Core.Decisions.Problems;
using AkkaHa.Core.Decisions.Storages;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Storages;

public sealed class MultipathHealthTests
{
    private StorageHealth _health = new(new NodeName("pve1"), "san", IsShared: true);

    [Theory]
    [InlineData(0, 100)]
    [InlineData(60, 100)]
    [InlineData(150, 150)]
    public void Guests_fail_after_a_takeover_and_after_multipath_has_stopped_queueing(int queueSeconds, int failsAt)
    {
        Probe(0, paths: 2);
        var seconds = 0;
        do
        {
            seconds += 5;
            Probe(seconds, paths: 0, isWaiting: seconds < queueSeconds);
        }
        while (!_health.Status.HasFailed);

        Assert.Equal(failsAt, seconds);
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public void The_last_path_is_a_problem(int paths, bool isProblem)
    {
        var cluster = new Cluster(3);
        Probe(0, paths);

        cluster.See(1, "san", _health.Status);

        var problems = ClusterProblems.Of(cluster.State, cluster.Seen(), cluster.Manager);
        Assert.True(_health.Status.IsUp);
        Assert.Equal(isProblem, problems.Any(problem => problem.Kind == ProblemKinds.StorageOnePath));
    }

    private void Probe(int seconds, int paths, bool isWaiting = false)
    {
        var result = new ProbeResult(paths > 0, TimeSpan.Zero) { Multipath = new MultipathState(paths, isWaiting) };
        _health = _health.After(result, new ProbeSettings(), TimeSpan.FromSeconds(seconds)).Next;
    }
}
