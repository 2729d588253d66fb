using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Tests.World;

public sealed class SlowSettingsTests
{
    [SimulatedFact]
    public void A_healthy_cluster_with_a_long_authority_ttl_raises_no_alert()
    {
        var world = new SimulatedWorld(new WorldSettings
        {
            Seed = 1,
            Nodes = [new("n1"), new("n2"), new("n3")],
            NodeConfiguration = """
                timing { acceptable-pause = 35s, stable-after = 15s, authority-ttl = 30s }
                timing { rejoin-grace = 5m, quorum-timeout = 4m }
                lease { node-ttl = 150s, restart-ttl = 5m }
                """,
        });
        world.PowerOn();

        Assert.True(world.RunFor(TimeSpan.FromMinutes(3)), $"{world.Oracles.Violation}");

        Assert.Equal(3, world.Oracles.State.Nodes.Values.Count(node => node.IsOnline));
        Assert.Empty(world.Oracles.Availability.Alerts.Select(alert => alert.Kind));
    }
}
