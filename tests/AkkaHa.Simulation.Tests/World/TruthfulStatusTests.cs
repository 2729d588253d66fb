using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Tests.Workers;
using static AkkaHa.Simulation.Tests.World.ScriptedCluster;

namespace AkkaHa.Simulation.Tests.World;

public sealed class TruthfulStatusTests
{
    private ScriptedCluster Cluster => field ??= new();

    [SimulatedFact]
    public void A_guest_that_outgrows_the_other_hosts_is_a_problem_until_it_fits_again()
    {
        for (var host = 0; host < 3; host++)
            Cluster.Add(host, Vm(host + 1));

        Resize(gib: 4);
        var problem = Assert.Single(Cluster.Problems);
        Assert.Equal((ProblemKinds.NoRoom, "vm:1"), (problem.Kind, problem.Subject));
        Assert.Equal([EventKinds.NoFailover], Cluster.Alerts);

        Resize(gib: 3);
        Assert.Empty(Cluster.Problems);
        Assert.All(Cluster.Ask<ProtectionReply>(new ProtectionQuery()).Guests, guest => Assert.NotNull(guest.Target));
    }

    [SimulatedTheory]
    [InlineData(915)]
    [InlineData(-915)]
    public void A_drill_that_changes_the_CRM_reports_its_true_time_and_the_skew_is_a_problem(int skewSeconds)
    {
        var crm = Cluster.Ask<StatusReply>(StatusRequest.Instance).CrmNode!.Value;
        Cluster.World.Machine(crm).SetClockSkew(TimeSpan.FromSeconds(skewSeconds));
        Cluster.Run(60);
        Assert.Contains(Cluster.Problems, problem => problem.Kind == ProblemKinds.ClockSkew);
        Assert.Equal([EventKinds.Problem], Cluster.Alerts);

        var began = Cluster.World.Elapsed;
        Cluster.Commit(new BeginDrill(DrillKind.Crm, crm) { IsForced = true });
        Cluster.Await(() => Cluster.State.Drills is [{ IsOpen: false }], 60);

        var drill = Cluster.State.Drills[0];
        Assert.True(drill.HasPassed, string.Join("; ", drill.Issues));
        Assert.InRange((drill.RecoveredAt - drill.StruckAt)!.Value, TimeSpan.Zero, Cluster.World.Elapsed - began);

        Cluster.World.Machine(crm).SetClockSkew(TimeSpan.Zero);
        Cluster.Run(40);
        Assert.Empty(Cluster.Problems);
    }

    [SimulatedFact]
    public void The_history_of_a_power_cut_begins_with_the_last_heartbeat_and_names_no_split_brain()
    {
        Cluster.Add(2, Vm(1));
        var (host, cutAt) = (Cluster.Hosts[2], Cluster.World.EventLoop.Start + Cluster.World.Elapsed);

        host.CutMains();
        Cluster.Run(30);

        var events = Cluster.Ask<EventsReply>(new EventsRequest(0)).Events;
        var silent = Assert.Single(events, e => e.Kind == EventKinds.NodeSilent);
        Assert.InRange(cutAt - silent.At, TimeSpan.FromSeconds(-0.1), TimeSpan.FromSeconds(1));
        Assert.Equal("n3 stopped answering, and its fence device reads off", Cluster.State.Nodes[host.Name].Reason);
    }

    [SimulatedFact]
    public void Messages_say_what_has_happened()
    {
        Cluster.Add(0, Vm(1));
        var id = ResourceId.Vm(1);
        var changed = Vm(1) with { StopTimeout = TimeSpan.FromSeconds(90), OnShutdown = GuestShutdownPolicy.Stop };
        Assert.Equal(
            "vm:1: stop-timeout 90 s, on-shutdown stop",
            Cluster.Ask<CommandAccepted>(new Submit(new SetResource(changed))).Summary);

        Cluster.World.Misbehave(id, new() { MigrationFailures = 1 });
        Cluster.Commit(new MoveResource(id, Cluster.Hosts[1].Name, MoveKind.Migrate, "a test"));
        Cluster.Run(20);

        var texts = Cluster.Ask<EventsReply>(new HistoryRequest(DateTimeOffset.UnixEpoch)).Events.Select(e => e.Text);
        Assert.Contains(
            texts, text => text.StartsWith("n2 no longer waits for the migration", StringComparison.Ordinal));
        Assert.DoesNotContain(texts, text => text.Contains("was stopped", StringComparison.Ordinal));
    }

    private void Resize(int gib)
    {
        Cluster.Commit(new SetResource(Vm(1, gib)));
        Cluster.Commit(new SetRequested(ResourceId.Vm(1), RequestedState.Stopped));
        Cluster.Run(10);
        Cluster.Commit(new SetRequested(ResourceId.Vm(1), RequestedState.Started));
        Cluster.Run(60);
    }
}
