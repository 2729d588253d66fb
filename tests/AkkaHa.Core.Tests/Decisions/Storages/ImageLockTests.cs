using AkkaHa.Core.Model;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Storages;

public sealed class ImageLockTests
{
    [Fact]
    public void A_start_that_waits_for_an_image_lock_leaves_its_slot_to_other_guests()
    {
        var cluster = new Cluster(1) { Locked = { Cluster.Vm(1) } };
        cluster.Settings = cluster.Settings with { StartsPerNode = 1 };

        cluster.Add(1).Run().Add(2).Run();

        Assert.Equal((ActualState.Starting, ActualState.Started), (cluster[1].Actual, cluster[2].Actual));
    }
}
