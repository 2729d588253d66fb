using AkkaHa.Core.Decisions.Problems;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Tests.Decisions.Placement;

public sealed class OptionalDeviceTests
{
    [Theory]
    [InlineData("pve2", "pve3", false)]
    [InlineData("pve2 pve3", "pve2", true)]
    public void A_guest_prefers_the_host_with_its_device_and_comes_back_without_it(
        string lacking, string target, bool isProblem)
    {
        var cluster = new Cluster(3);
        cluster.Amend = report => !lacking.Contains(report.Session.Node.Value, StringComparison.Ordinal)
            ? report
            : report with
            {
                Standby = report.Standby with { Lacks = report.Standby.Lacks.Add(Cluster.Vm(1), "the USB device") },
            };
        cluster.Add(1, on: 1).Run();

        cluster.Kill(1);

        Assert.Equal(target, cluster.Run().Where(1));
        var problems = GuestProblems.Of(cluster.State, cluster.Seen());
        Assert.Equal(isProblem, problems.Any(problem => problem.Kind == ProblemKinds.DeviceMissing));
    }

    [Fact]
    public void A_guest_starts_on_its_own_host_even_if_only_that_has_reported_the_missing_device()
    {
        var cluster = new Cluster(3).Add(1, on: 3).Run();
        cluster.Give(new SetRequested(Cluster.Vm(1), RequestedState.Stopped));
        cluster.Run().Amend = report => report.Session.Node != Cluster.Node(3)
            ? report
            : report with
            {
                Standby = report.Standby with { Lacks = report.Standby.Lacks.Add(Cluster.Vm(1), "the USB device") },
            };

        cluster.Give(new SetRequested(Cluster.Vm(1), RequestedState.Started));

        Assert.Equal("pve3", cluster.Run().Where(1));
    }
}
