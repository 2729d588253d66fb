using AkkaHa.Cluster.Fencing;

namespace AkkaHa.Cluster.Tests;

public class ReloadTests
{
    [Fact]
    public void Components_held_by_actors_follow_a_reload()
    {
        var current = TestNode.Context();
        var context = current with { Reloaded = () => current };
        var (node, fencing) = (new LocalNode(context), new FenceDevices(context));
        var address = current.Nodes[TestNode.Pve2];
        Assert.Equal(TestNode.Pve2, node.NodeAt(address));
        Assert.NotEmpty(fencing.Levels);

        current = current with
        {
            Nodes = current.Nodes.Remove(TestNode.Pve2),
            Voters = [TestNode.Pve1],
            FenceLevels = current.FenceLevels.Clear(),
        };

        Assert.Null(node.NodeAt(address));
        Assert.Equal(TestNode.Pve1, Assert.Single(node.Voters));
        Assert.Empty(fencing.Levels);
    }
}
