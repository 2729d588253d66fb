using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>A start is slow, and an impatient operator starts the guest elsewhere.</summary>
public sealed class SlowStartTests
{
    private static readonly TimeSpan StartTime = TimeSpan.FromSeconds(25);

    [SimulatedTheory]
    [InlineData(true, RequestedState.Ignored)]
    [InlineData(true, RequestedState.Stopped)]
    [InlineData(true, RequestedState.Started)]
    [InlineData(false, RequestedState.Ignored)]
    [InlineData(false, RequestedState.Started)]
    internal void A_slow_start_is_cancelled_and_never_runs_the_guest(bool byCommand, RequestedState requested)
    {
        var cluster = new OneGuestCluster(hasBmcs: true, shape: settings => settings with { StartsByCommand = byCommand, GuestStartMin = StartTime, GuestStartMax = StartTime });
        var other = cluster.World.Machine(cluster.Other);
        Assert.Equal(RunState.Prelaunch, cluster.Guest.State);

        cluster.Client.Submit(cluster.Home.Name, new SetRequested(OneGuestCluster.Vm, requested));
        other.Continue(other.Spawn(cluster.Guest.Definition, Token.None));
        cluster.World.RunFor(StartTime);

        Assert.Null(cluster.World.Oracles.Violation);
        Assert.Equal(RunState.Prelaunch, cluster.Guest.State);
        Assert.Empty(cluster.Home.Guests);
    }
}
