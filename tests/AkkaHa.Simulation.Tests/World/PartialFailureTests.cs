using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Core.State;
using AkkaHa.Devices.Events;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Faults;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Tests.World;

public sealed class PartialFailureTests
{
    private OneGuestCluster Cluster => field ??= new(
        hasBmcs: true,
        shape: world => world with { HasUplinks = true, HasStorage = true },
        guest: OperatorClient.Definition(OneGuestCluster.Vm, 512) with { Name = "web" });

    private SimulatedWorld World => Cluster.World;

    private NodeName Home => Cluster.Home.Name;

    private NodeName Host => Assert.Single(World.RunningOn(OneGuestCluster.Vm));

    private List<StoredEvent> Alerts => World.Oracles.Availability.Alerts;

    private IEnumerable<string> GuestAlerts => Alerts.Where(a => a.Subject == "vm:101").Select(alert => alert.Kind);

    [SimulatedFact]
    public void A_guest_that_a_disk_error_has_paused_is_reported_and_resumes_in_its_process()
    {
        Inject(FaultKind.WritesFail, 60, Home);
        Run(30);
        Assert.Equal(["guest-disk-error"], Problems());

        Run(70);

        Assert.True(Cluster.Guest.CanWrite);
        Assert.Empty(Problems());
        Assert.Equal([EventKinds.Problem, EventKinds.ProblemCleared], Alerts.Select(alert => alert.Kind));
        Assert.StartsWith("vm:101 (web)", Alerts[1].Text, StringComparison.Ordinal);
    }

    [SimulatedFact]
    public void A_guest_that_a_tool_has_paused_stays_paused_and_a_new_CRM_does_not_repeat_the_alert()
    {
        Inject(FaultKind.GuestsPaused, 150, Home);
        Run(60);
        var before = Ask<StatusReply>(StatusRequest.Instance);

        Inject(FaultKind.DaemonRestart, 5, before.CrmNode!.Value);
        Run(80);

        var after = Ask<StatusReply>(StatusRequest.Instance);
        Assert.NotEqual(before.Epoch, after.Epoch);
        Assert.Equal(Assert.Single(ProblemList.Of(before)), Assert.Single(ProblemList.Of(after)));
        Assert.Empty(World.RunningOn(OneGuestCluster.Vm));
        Assert.Equal([EventKinds.Problem], GuestAlerts);
        Run(50);
        Assert.Equal([EventKinds.Problem, EventKinds.ProblemCleared], GuestAlerts);
    }

    [SimulatedTheory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_paused_guest_stays_in_the_list_until_it_is_seen_running(bool isMigrated)
    {
        Inject(FaultKind.GuestsPaused, 90, Home);
        Run(50);

        if (isMigrated)
            Ask<CommandAccepted>(new Submit(new MoveResource(OneGuestCluster.Vm, Cluster.Other, MoveKind.Migrate, "test")));
        else
            Inject(FaultKind.HypervisorSilent, 15, Home);
        for (var second = 0; second < 30; second++)
        {
            Assert.Contains("guest-paused", Problems());
            Run(1);
        }

        Run(30);
        Assert.DoesNotContain("guest-paused", Problems());
    }

    [SimulatedFact]
    public void The_status_shows_a_pause_while_the_hypervisor_is_unresponsive()
    {
        string Reason() => Assert.Single(Ask<StatusReply>(StatusRequest.Instance).Resources).Reason;
        Inject(FaultKind.GuestsPaused, 90, Home);
        Run(50);

        Inject(FaultKind.HypervisorSilent, 15, Home);
        for (var second = 0; second < 30; second++)
        {
            Assert.Contains("paused", Reason(), StringComparison.Ordinal);
            Run(1);
        }

        Run(30);
        Assert.DoesNotContain("paused", Reason(), StringComparison.Ordinal);
    }

    [SimulatedFact]
    public void A_muted_problem_raises_its_alert_when_the_mute_ends()
    {
        Ask<CommandAccepted>(new Submit(new MuteProblems("guest-paused", "vm:101", TimeSpan.FromSeconds(70))));
        Ask<CommandRefused>(new Submit(new MuteProblems("guest-pasued", "", TimeSpan.FromSeconds(70))));
        Ask<CommandRefused>(new Submit(new MuteProblems("guest-paused", "vm:102", TimeSpan.Zero)));
        Inject(FaultKind.GuestsPaused, 150, Home);

        Run(60);
        Assert.Empty(Alerts);
        Assert.Empty(Ask<StatusReply>(StatusRequest.Instance).Problems);
        Run(20);
        Assert.Equal([EventKinds.Problem], GuestAlerts);
    }

    [SimulatedFact]
    public void The_oracle_notices_a_status_that_hides_a_paused_guest()
    {
        var well = Ask<StatusReply>(StatusRequest.Instance);
        Inject(FaultKind.GuestsPaused, 150, Home);
        Run(65);
        World.Oracles.Problems.Shown(Ask<StatusReply>(StatusRequest.Instance));
        Assert.Null(World.Oracles.Violation);

        using (ViolationWatch.Expect())
            World.Oracles.Problems.Shown(well);

        Assert.Equal("L3", World.Oracles.Violation?.Rule);
    }

    [SimulatedFact]
    public void A_guest_migrates_to_the_one_node_with_an_uplink_and_is_not_protected_there()
    {
        Inject(FaultKind.UplinkDown, 300, Home, Cluster.Other);
        Run(50);

        Assert.Equal(Cluster.Third, Host);
        Assert.Equal(MigrationStage.Completed, Cluster.Guest.Stage);
        Assert.Equal(["uplink-down", "uplink-down"], Problems());
        Assert.Contains("vmbr0 has no uplink", Protection().Problem, StringComparison.Ordinal);

        World.Machine(Cluster.Third).CutMains();
        Run(30);
        Assert.NotEqual(Cluster.Third, Host);
    }

    [SimulatedFact]
    public void Nothing_moves_if_every_node_loses_its_uplink_and_gets_it_back()
    {
        Inject(FaultKind.UplinkDown, 70, Cluster.Other, Cluster.Third);
        Inject(FaultKind.UplinkDown, 74, Home);
        Run(60);
        Assert.Equal(3, Problems().Count);

        Run(60);

        Assert.Equal(Home, Host);
        Assert.Empty(Problems());
    }

    [SimulatedFact]
    public void An_uplink_that_is_dead_everywhere_does_not_hold_up_maintenance()
    {
        Inject(FaultKind.UplinkDown, 300, Home, Cluster.Other, Cluster.Third);
        Run(15);

        Ask<CommandAccepted>(new Submit(new SetMaintenance(Home, Enable: true)));
        Run(20);
        Assert.NotEqual(Home, Host);
        Ask<CommandAccepted>(new Submit(new SetMaintenance(Home, Enable: false)));
        Run(20);

        Assert.Equal(Home, Host);
    }

    [SimulatedFact]
    public void A_node_without_an_uplink_is_the_last_choice_in_a_failover()
    {
        Assert.Equal(Cluster.Other, Protection().Target);
        Inject(FaultKind.UplinkDown, 300, Cluster.Other);
        Run(12);

        Cluster.Home.CutMains();
        Run(10);

        Assert.Equal(Cluster.Third, Host);
    }

    [SimulatedFact]
    public void A_guest_that_crashes_every_45_seconds_is_reported_with_the_cause_and_tried_elsewhere()
    {
        for (var crash = 0; crash < 3; crash++)
        {
            Run(45);
            Cluster.Home.ExitGuest(Cluster.Home.Guests[OneGuestCluster.Vm], GuestExitReason.Crashed, "OOM killer");
        }

        Run(15);

        Assert.NotEqual(Home, Host);
        Assert.Equal([EventKinds.GuestCrashed, EventKinds.GuestCrashed, EventKinds.Problem], GuestAlerts);
        Assert.Matches($"keeps crashing.*{Home}.*OOM killer", Alerts[2].Text);
    }

    [SimulatedFact]
    public void A_guest_is_not_protected_while_its_fence_device_does_not_answer()
    {
        Inject(FaultKind.BmcDead, 420, Home);
        Run(410);
        Assert.Contains($"{Home} cannot be fenced", Protection().Problem, StringComparison.Ordinal);

        Run(140);

        Assert.NotNull(Protection().Target);
        Assert.Equal([EventKinds.FenceTestFailed, EventKinds.ProblemCleared], Alerts.Select(alert => alert.Kind));
    }

    [SimulatedFact]
    public void A_guest_that_waits_for_a_host_which_never_returns_raises_an_alert_with_the_remedy()
    {
        Ask<CommandAccepted>(new Submit(new SetShutdownPolicy(ShutdownPolicy.Freeze)));
        Ask<CommandAccepted>(new Submit(new BeginLeave(Home, LeaveKind.Shutdown)));
        Run(20);
        Cluster.Home.DaemonHeld = true;
        Cluster.Home.Shutdown(isReboot: false);
        Run(300);
        Assert.Empty(Alerts);

        Run(330);

        Assert.Matches(@"vm:101 \(web\).*akkaha thaw vm:101", Assert.Single(Alerts, a => a.Subject == "vm:101").Text);
    }

    [SimulatedFact]
    public void Guests_fail_back_after_the_settle_time_and_within_the_limit()
    {
        var nodes = ImmutableSortedDictionary<NodeName, int>.Empty.Add(Home, 1);
        Ask<CommandAccepted>(new Submit(new PutGroup(new(new("home"), nodes) { Failback = true })));
        foreach (var number in Enumerable.Range(200, 9))
        {
            var guest = OperatorClient.Definition(ResourceId.Vm(number), 64) with { Group = new("home") };
            Ask<CommandAccepted>(new Submit(new AddResource(guest, RequestedState.Started)));
        }

        Run(10);
        Cluster.Home.CutMains();
        Run(20);
        Cluster.Home.RestoreMains();
        Cluster.Home.PowerOn();
        Assert.True(World.RunUntil(() => World.Oracles.State.Nodes[Home].IsOnline, TimeSpan.FromMinutes(2)));
        var most = 0;
        World.Oracles.OnCommitted = _ =>
            most = Math.Max(most, World.Oracles.State.Resources.Values.Count(guest => guest.Migration is not null));

        Run(55);
        Assert.Equal(0, most);
        Run(60);

        Assert.Equal((4, 9), (most, Cluster.Home.Guests.Count));
        Assert.Equal([EventKinds.NodeLost, EventKinds.OutageEnded], Alerts.Select(alert => alert.Kind));
    }

    [SimulatedFact]
    public void A_rolling_reboot_raises_no_alert()
    {
        Ask<CommandAccepted>(new Submit(new BeginRolling([], "", Reboots: true)));

        Assert.True(World.RunUntil(() => World.Oracles.State.Rolling is { IsActive: false }, TimeSpan.FromMinutes(15)));
        Run(30);

        Assert.Empty(Alerts);
        Assert.Empty(Problems());
    }

    private void Inject(FaultKind kind, double seconds, params NodeName[] nodes) =>
        Array.ForEach(nodes, node => new FaultInjector(World).Schedule(new(kind, 0, seconds, [node.Value])));

    private void Run(double seconds) =>
        Assert.True(World.RunFor(TimeSpan.FromSeconds(seconds)), $"{World.Oracles.Violation}");

    private List<string> Problems() =>
        [.. ProblemList.Of(Ask<StatusReply>(StatusRequest.Instance)).Select(problem => problem.Kind.Name)];

    private GuestVerdict Protection() => Assert.Single(Ask<ProtectionReply>(new ProtectionQuery()).Guests);

    private T Ask<T>(object request)
    {
        object? reply = null;
        World.Machine(Cluster.Other).Daemon!.Ask(request, answer => reply = answer);
        World.RunUntil(() => reply is not null, TimeSpan.FromSeconds(30));
        return Assert.IsType<T>(reply);
    }
}
