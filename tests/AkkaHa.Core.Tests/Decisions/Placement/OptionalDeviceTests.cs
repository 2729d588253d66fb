using AkkaHa.Core.Decisions.Problems;
using AkkaHa.Core.Model.Problems;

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
}
