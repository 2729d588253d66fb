using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Drills;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Drills;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.Tests.World;

namespace AkkaHa.Simulation.Tests.Drills;

public sealed class RehearsalTests
{
    private static readonly ResourceId Web = ResourceId.Vm(100);
    private static readonly RehearsalRequest Start = new(Web, Boots: false);
    private static readonly RehearsalRequest Boot = new(Web, Boots: true);

    private ScriptedCluster Lab => field ??= WithGuestOnLastHost();

    private RehearsalRun LastRun => Lab.State.Rehearsals.Runs[^1];

    private RecoveryEstimate Estimate => Lab.Ask<RecoveryReply>(new RecoveryQuery(Web)).Guests.Single();

    private GuestVerdict Forecast => Lab.Ask<ProtectionReply>(new ProtectionQuery()).Guests.Single();

    private IEnumerable<ProblemKind> Problems =>
        ProblemList.Of(Lab.Ask<StatusReply>(StatusRequest.Instance)).Select(problem => problem.Kind);

    private List<RehearsalJob> Jobs => [.. Lab.Hosts.Where(host => host.IsOn).SelectMany(host => host.Rehearsals.Jobs)];

    [SimulatedFact]
    public void The_recovery_time_is_the_drills_fencing_plus_start_and_boot_and_is_compared_with_the_RTO()
    {
        Assert.Null(Estimate.Result);
        Assert.Equal(Forecast.Target, Rehearse(Boot).Node);
        Assert.Equal((null, TimeSpan.FromSeconds(22)), (Estimate.Result!.Fencing, Estimate.Result.RecoveryTime));
        Change(guest => guest with { Rto = TimeSpan.FromSeconds(22) });
        Assert.DoesNotContain(ProblemKinds.RtoAtRisk, Problems);

        Lab.Commit(new BeginDrill(DrillKind.PowerOff, Lab.Hosts[0].Name) { IsForced = true });
        Lab.Await(() => Lab.State.Drills is [{ IsOpen: false, Interrupted: null }], 200);
        Rehearse(Start);

        var result = Estimate.Result!;
        Assert.InRange(result.Fencing!.Value.TotalSeconds, 1, 10);
        Assert.Equal(result.Fencing + TimeSpan.FromSeconds(22), result.RecoveryTime);
        Assert.Contains(ProblemKinds.RtoAtRisk, Problems);
    }

    [SimulatedFact]
    public void New_hardware_outdates_a_result_and_a_new_policy_does_not()
    {
        Rehearse(Start);
        Change(guest => guest with { Priority = 5 });
        Assert.False(Estimate.IsOutdated);
        Change(guest => guest with { MemoryMib = 2048 });
        Assert.True(Estimate.IsOutdated);
        Rehearse(Start);
        Assert.False(Estimate.IsOutdated);
    }

    [SimulatedFact]
    public void A_node_that_cannot_create_the_copy_is_the_last_choice_until_it_can()
    {
        var (first, second) = (Lab.Hosts[0], Lab.Hosts[1]);
        first.Rehearsals.Script = _ => RehearsalOutcome.Failure("no huge pages");
        Assert.Equal(first.Name, Rehearse(Start).Node);
        Assert.Equal(second.Name, Rehearse(Start).Node);
        Assert.Contains(ProblemKinds.RehearsalFailed, Problems);
        Assert.Contains("drill-failed", Lab.Alerts);

        Lab.Hosts[2].PowerOff("test");
        Lab.Await(() => Lab.Running is [100], 60);
        Assert.Equal(second.Name, Lab.State.Resources[Web].Owner?.Node);

        first.Rehearsals.Script = _ => null;
        Assert.Equal(first.Name, Rehearse(Start).Node);
        Assert.DoesNotContain(ProblemKinds.RehearsalFailed, Problems);
    }

    [SimulatedFact]
    public void A_guest_that_did_not_boot_is_unprotected_until_a_copy_boots()
    {
        var (target, home) = (Lab.Hosts[0], Lab.Hosts[2]);
        target.Rehearsals.Script = _ => RehearsalOutcome.Failure("no agent answered") with { HasRun = true };
        Rehearse(Boot);
        target.Rehearsals.Script = _ => null;
        home.Rehearsals.Script = _ => RehearsalOutcome.Skipped("no scratch space");

        Assert.Equal(RehearsalVerdict.Passed, Rehearse(Start with { On = target.Name }).Outcome.Verdict);
        Assert.Equal(RehearsalVerdict.NotVerified, Rehearse(Boot with { On = target.Name }).Outcome.Verdict);
        Assert.Equal((null, null), (Forecast.Target, Estimate.Result!.RecoveryTime));

        home.Rehearsals.Script = _ => null;
        Rehearse(Boot with { On = target.Name });
        Assert.Equal(target.Name, Forecast.Target);
    }

    [SimulatedTheory]
    [InlineData("target off")]
    [InlineData("bystander off")]
    [InlineData("source off")]
    [InlineData("daemon restart")]
    [InlineData("migration")]
    [InlineData("stop")]
    public void A_rehearsal_yields_without_blaming_the_guest(string disturbance)
    {
        Lab.Commit(new BeginRehearsal(Boot));
        Lab.Await(() => Jobs.Count == 2, 10);
        Action disturb = disturbance switch
        {
            "target off" => () => Lab.Hosts[0].PowerOff("test"),
            "bystander off" => () => Lab.Hosts[1].PowerOff("test"),
            "source off" => () => Lab.Hosts[2].PowerOff("test"),
            "daemon restart" => () => Lab.Hosts[2].Daemon!.Stop(restartAfter: TimeSpan.FromSeconds(1)),
            "migration" => () => Lab.Commit(new MoveResource(Web, Lab.Hosts[1].Name, MoveKind.Migrate, "test")),
            _ => () => Lab.Commit(new StopDrill("enough")),
        };
        disturb();

        Lab.Await(() => !LastRun.IsOpen && Jobs.Count == 0, 12);
        Lab.Await(() => Lab.Running is [100], 60);
        Assert.Equal(RehearsalVerdict.NotRehearsed, LastRun.Results.Single().Outcome.Verdict);
        Assert.False(LastRun.HasPassed || LastRun.HasFailed);
    }

    [SimulatedFact]
    public void A_schedule_takes_one_guest_at_a_time_and_only_where_there_is_room()
    {
        Lab.Add(0, ScriptedCluster.Vm(101, gib: 4));
        Lab.Add(1, ScriptedCluster.Vm(102));
        Lab.Commit(new ScheduleRehearsal(new RehearsalSchedule(new(null, true), "*/2 * * * *", TimeSpan.FromHours(1))));

        Lab.Await(
            () => Jobs.Count(job => job.Role == RehearsalRole.Copy) > 1
                || Lab.State.Rehearsals.Runs is [{ IsOpen: false }],
            200);

        Assert.Equal(
            [RehearsalVerdict.Passed, RehearsalVerdict.NotRehearsed, RehearsalVerdict.Passed],
            LastRun.Results.Select(result => result.Outcome.Verdict));
    }

    [SimulatedFact]
    public void A_schedule_that_finds_no_healthy_cluster_raises_an_alert()
    {
        Lab.Commit(new ScheduleRehearsal(new RehearsalSchedule(Start, "*/2 * * * *", TimeSpan.FromSeconds(5))));
        Lab.Commit(new SetArmed(false, "work"));
        Lab.Run(130);
        Lab.Commit(new SetArmed(true, ""));

        Lab.Await(() => Lab.Alerts.Contains("drill-failed"), 20);
        Assert.Empty(Lab.State.Rehearsals.Runs);
    }

    [SimulatedFact]
    public void Bad_requests_are_refused_and_a_removed_guest_is_forgotten()
    {
        RehearsalRequest[] bad =
            [new(ResourceId.Vm(7), false), Start with { On = new("n9") }, Boot with { BootTimeout = TimeSpan.Zero }];
        Assert.All(bad, request => Lab.Refusal(new BeginRehearsal(request)));
        Lab.Refusal(new RecordRehearsal(Rehearse(Start)));

        Lab.Commit(new RemoveResource(Web));
        Assert.Empty(Lab.State.Rehearsals.Standing);
    }

    private static ScriptedCluster WithGuestOnLastHost()
    {
        var cluster = new ScriptedCluster();
        cluster.Add(2, ScriptedCluster.Vm(100));
        return cluster;
    }

    private RehearsalResult Rehearse(RehearsalRequest request)
    {
        Lab.Commit(new BeginRehearsal(request));
        Lab.Await(() => !LastRun.IsOpen && Jobs.Count == 0, 60);
        Lab.Run(1);
        return LastRun.Results.Single();
    }

    private void Change(Func<ResourceDefinition, ResourceDefinition> edit) =>
        Lab.Commit(new SetResource(edit(Lab.State.Resources[Web].Definition)));
}
