using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>Ordinary failures after which a guest must not wait longer than safety requires.</summary>
public sealed class StartAvailabilityTests
{
    private static readonly ResourceId _vm = OneGuestCluster.Vm;
    private static readonly ResourceId _darkVm = ResourceId.Vm(102);

    [SimulatedTheory]
    [InlineData(false)]
    [InlineData(true)]
    public void When_site_power_returns_guests_start_at_quorum_and_those_of_a_dark_host_after_the_proof(bool hasTools)
    {
        var cluster = AfterSitePowerCut(hasTools, hasWatchdogs: true);

        var status = AwaitStatus(cluster, s => s.Resources[0].Actual == "started" && cluster.Runs, seconds: 30);
        Assert.Equal("unknown", status.Nodes.Single(node => node.Name == cluster.Third).Condition);
        Assert.Equal("unknown", status.Resources[1].Actual);
        Assert.Equal("node-absent", Assert.Single(status.Resources[1].Blockers).Kind);

        AwaitStatus(cluster, s => s.Resources[1].Actual == "started", seconds: 100);
        Assert.Equal(ProofKind.Bound, cluster.World.Oracles.State.Nodes[cluster.Third].Proof?.Kind);
    }

    [SimulatedFact]
    public void Without_a_watchdog_an_operator_confirms_the_dark_host_as_off()
    {
        var cluster = AfterSitePowerCut(hasTools: false, hasWatchdogs: false);
        AwaitStatus(cluster, s => s.Resources[0].Actual == "started" && cluster.Runs, seconds: 30);
        cluster.World.RunFor(TimeSpan.FromSeconds(8));

        var boot = cluster.World.Oracles.State.Nodes[cluster.Third].Admitted!.Value;
        Ask<CommandAccepted>(cluster, new ConfirmOff(boot.Node, boot.Id));

        AwaitStatus(cluster, s => s.Resources[1].Actual == "started", seconds: 10);
    }

    [SimulatedFact]
    public void A_host_that_boots_slowly_is_not_powered_off_and_not_confirmed_as_off()
    {
        var cluster = AfterSitePowerCut(hasTools: true, hasWatchdogs: false);
        var late = cluster.World.Machine(cluster.Third);
        late.DaemonHeld = true;
        late.PlugIn();

        // Its hypervisor is up, and could start the other hosts' guests.
        AwaitStatus(cluster, s => s.Resources[0].Blockers is [{ Kind: "host-without-daemon" }], seconds: 30);
        var boot = cluster.World.Oracles.State.Nodes[late.Name].Admitted!.Value;
        Ask<CommandRefused>(cluster, new ConfirmOff(boot.Node, boot.Id));
        Assert.False(cluster.World.RunUntil(() => !late.IsOn || cluster.Runs, TimeSpan.FromMinutes(3)));
        late.DaemonHeld = false;
        late.StartDaemon();

        AwaitStatus(cluster, s => s.Resources.TrueForAll(guest => guest.Actual == "started"), seconds: 30);
    }

    [SimulatedFact]
    public void A_guest_that_crashes_while_an_emptied_nodes_daemon_is_stopped_restarts_in_place()
    {
        var cluster = WithStoppedDaemon(hasTools: false);

        cluster.Home.ExitGuest(cluster.Guest, GuestExitReason.Crashed, "it crashed");

        Assert.True(cluster.World.RunUntil(() => cluster.Home.Guests.ContainsKey(_vm), TimeSpan.FromSeconds(3)));
    }

    [SimulatedFact]
    public void A_stopped_guest_starts_while_an_emptied_nodes_daemon_is_stopped()
    {
        var cluster = WithStoppedDaemon(hasTools: false);
        Request(cluster, RequestedState.Stopped);
        Assert.False(cluster.Runs);

        Request(cluster, RequestedState.Started);

        Assert.True(cluster.Runs);
    }

    [SimulatedFact]
    public void An_unguarded_host_with_manual_tools_blocks_that_restart_and_the_status_names_it()
    {
        var cluster = WithStoppedDaemon(hasTools: true);

        cluster.Home.ExitGuest(cluster.Guest, GuestExitReason.Crashed, "it crashed");

        Assert.False(cluster.World.RunUntil(() => cluster.Runs, TimeSpan.FromSeconds(40)));
        var blocker = Assert.Single(Ask<StatusReply>(cluster, StatusRequest.Instance).Resources[0].Blockers);
        Assert.Equal(("host-may-be-on", cluster.Third, "power"), (blocker.Kind, blocker.Host!.Value, blocker.Probe));
        var explained = Ask<ExplainReply>(cluster, new ExplainRequest(_vm)).Standing;
        Assert.Contains($"{blocker.Text}; {blocker.Remedy}", explained, StringComparison.Ordinal);
    }

    [SimulatedTheory]
    [InlineData(false)]
    [InlineData(true)]
    public void After_ignored_and_started_the_plan_agrees_with_the_failover(bool hasTools)
    {
        var cluster = new OneGuestCluster(hasBmcs: true, shape: world => world with { HasManualTools = hasTools });
        Request(cluster, RequestedState.Ignored);
        Request(cluster, RequestedState.Started);

        var planned = Assert.Single(Ask<PlanReply>(cluster, new PlanRequest([cluster.Home.Name])).Resources).Verdict.Target;
        Assert.NotNull(planned);
        cluster.Home.CutMains();

        AwaitStatus(cluster, s => s.Resources is [{ Actual: "started" } guest] && guest.Node == planned, seconds: 30);
    }

    private static OneGuestCluster AfterSitePowerCut(bool hasTools, bool hasWatchdogs)
    {
        var cluster = new OneGuestCluster(hasBmcs: true, hasWatchdogs: hasWatchdogs, shape: world => world with
        {
            HasManualTools = hasTools,
            NodeConfiguration = $"{world.NodeConfiguration}\ntiming.boot-grace = 5m",
        });
        var add = new AddResource(OperatorClient.Definition(_darkVm, 512), RequestedState.Started);
        cluster.Client.Submit(cluster.Other, add with { Node = cluster.Third });
        cluster.World.RunFor(TimeSpan.FromSeconds(40));
        Assert.Equal([cluster.Third], cluster.World.RunningOn(_darkVm));
        cluster.World.Machine(cluster.Third).Bmc.HasOwnPower = false;
        foreach (var machine in cluster.World.Machines.Values)
            machine.Unplug();
        cluster.World.RunFor(TimeSpan.FromMinutes(10));
        cluster.Home.PlugIn();
        cluster.World.Machine(cluster.Other).PlugIn();
        return cluster;
    }

    private static OneGuestCluster WithStoppedDaemon(bool hasTools)
    {
        var cluster = new OneGuestCluster(hasBmcs: true, shape: world => world with { HasManualTools = hasTools });
        cluster.Client.Submit(cluster.Other, new SetMaintenance(cluster.Third, Enable: true));
        cluster.World.RunFor(TimeSpan.FromSeconds(5));
        cluster.World.Machine(cluster.Third).HoldDaemon();
        cluster.World.RunFor(TimeSpan.FromSeconds(40));
        Assert.True(cluster.World.Oracles.State.Nodes[cluster.Third].HostMayBeOn);
        return cluster;
    }

    private static void Request(OneGuestCluster cluster, RequestedState state)
    {
        Ask<CommandAccepted>(cluster, new Submit(new SetRequested(_vm, state)));
        cluster.World.RunFor(TimeSpan.FromSeconds(10));
    }

    private static T Ask<T>(OneGuestCluster cluster, object request)
    {
        object? answer = null;
        cluster.World.Machine(cluster.Other).Daemon!.Ask(request, reply => answer = reply);
        cluster.World.RunUntil(() => answer is not null, TimeSpan.FromSeconds(30));
        Assert.True(answer is T, answer?.ToString());
        return (T)answer!;
    }

    private static StatusReply AwaitStatus(OneGuestCluster cluster, Func<StatusReply, bool> isExpected, int seconds)
    {
        StatusReply? status = null;
        var hasCome = cluster.World.RunUntil(
            () => (status = cluster.Client.Status(cluster.Other)) is { IsStale: false } now && isExpected(now),
            TimeSpan.FromSeconds(seconds));
        Assert.True(hasCome, string.Join('\n', cluster.World.Trace.Tail.TakeLast(30)));
        return status!;
    }
}
