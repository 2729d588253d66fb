using AkkaHa.Core.State;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.World;

public sealed class PanicTests
{
    private static readonly TimeSpan AlmostTheGrace = TimeSpan.FromSeconds(33);

    [SimulatedFact]
    public void A_logged_panic_ends_the_grace_and_the_host_is_still_powered_off()
    {
        var cluster = Start();

        cluster.Home.Panic();

        Assert.True(cluster.World.RunUntil(() => cluster.Runs, TimeSpan.FromSeconds(11)));
        Assert.False(cluster.Home.HasPanicked);
        Assert.Equal(ProofKind.Device, cluster.World.Oracles.State.Nodes[cluster.Home.Name].Proof!.Kind);
    }

    [SimulatedTheory]
    [InlineData("crash kernel")]
    [InlineData("full log")]
    [InlineData("cleared log")]
    public void A_panic_that_cannot_be_detected_gets_the_usual_grace(string obstacle)
    {
        var cluster = Start();
        cluster.Home.HasCrashKernel = obstacle == "crash kernel";
        if (obstacle == "full log")
            cluster.Home.EventLog.Capacity = 0;
        if (obstacle == "cleared log")
            cluster.Home.EventLog.Clear();
        cluster.World.RunFor(TimeSpan.FromSeconds(3));

        cluster.Home.Panic();

        Assert.False(cluster.World.RunUntil(() => IsLost(cluster), AlmostTheGrace));
        Assert.True(cluster.World.RunUntil(() => cluster.Runs, TimeSpan.FromSeconds(10)));
    }

    [SimulatedFact]
    public void A_cleared_log_is_marked_again()
    {
        var cluster = Start();
        cluster.Home.EventLog.Clear();
        cluster.World.RunFor(TimeSpan.FromMinutes(5));

        cluster.Home.Panic();

        Assert.True(cluster.World.RunUntil(() => IsLost(cluster), AlmostTheGrace));
    }

    [SimulatedFact]
    public void The_panic_of_the_last_boot_does_not_shorten_the_grace_of_the_next()
    {
        var cluster = Start();
        cluster.Home.Panic();
        cluster.World.RunFor(TimeSpan.FromSeconds(20));
        cluster.Home.PowerOn();
        Assert.True(cluster.World.RunUntil(() => !IsLost(cluster), TimeSpan.FromSeconds(60)));
        cluster.World.RunFor(TimeSpan.FromSeconds(10));

        cluster.CutOff(cluster.Home.Name);

        Assert.False(cluster.World.RunUntil(() => IsLost(cluster), AlmostTheGrace));
    }

    [SimulatedTheory]
    [InlineData(2)]
    [InlineData(9)]
    public void A_silent_host_that_loses_power_later_is_noticed_within_seconds(int afterSeconds)
    {
        var cluster = Start();
        cluster.CutOff(cluster.Home.Name);
        cluster.World.RunFor(TimeSpan.FromSeconds(afterSeconds));

        cluster.Home.CutMains();

        Assert.True(cluster.World.RunUntil(() => IsLost(cluster), TimeSpan.FromSeconds(4.5)));
    }

    /// <summary>A host whose log begins with an old panic is cut off for less than its grace.</summary>
    internal static OneGuestCluster WithOldPanicAndShortCut()
    {
        var cluster = Start();
        // The oracle excuses a node that has only just been admitted.
        cluster.World.RunFor(TimeSpan.FromSeconds(20));
        cluster.CutOff(cluster.Home.Name);
        cluster.World.RunFor(TimeSpan.FromSeconds(12));
        return cluster;
    }

    private static OneGuestCluster Start() => new(hasBmcs: true, shape: world => world with { HasEventLogs = true });

    private static bool IsLost(OneGuestCluster cluster) =>
        cluster.World.Oracles.State.Nodes[cluster.Home.Name].Condition != NodeCondition.Online;
}
