using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions;

public sealed class HandOverDelayTests
{
    [Theory]
    [InlineData(2, 27)]
    [InlineData(40, 40)]
    public void A_recovery_waits_for_the_slower_of_the_fence_and_the_platform(int fencing, int expected)
    {
        var driver = new DriverDefinition(DriverDefinition.Proxmox)
        {
            Platform = new("", IsFenceable: false, TimeSpan.FromSeconds(27)),
        };
        var guest = new ResourceRecord(
            Cluster.Definition(1) with { Driver = driver }, RequestedState.Started, ActualState.Started);

        Assert.Equal(TimeSpan.FromSeconds(expected), RecoveryTimes.FencingOf(guest, TimeSpan.FromSeconds(fencing)));
    }
}
