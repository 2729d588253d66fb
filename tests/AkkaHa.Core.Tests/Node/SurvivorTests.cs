using AkkaHa.Core.Model;
using AkkaHa.Core.Node;

namespace AkkaHa.Core.Tests.Node;

public sealed class SurvivorTests
{
    [Theory]
    [InlineData(RunState.Running, MigrationStage.None, GuestState.Running)]
    [InlineData(RunState.Paused, MigrationStage.None, GuestState.Running)]
    [InlineData(RunState.Running, MigrationStage.Completed, GuestState.Running)]
    [InlineData(RunState.Paused, MigrationStage.AtSwitchOver, GuestState.AtSwitchOver)]
    [InlineData(RunState.Incoming, null, GuestState.Incoming)]
    public void It_is_left_as_it_is_where_somebody_can_go_on_with_it(RunState state, MigrationStage? stage, GuestState stand)
    {
        var guest = Guest(state) with { Stage = stage };

        Assert.Equal((SurvivorStep.None, stand), (guest.Next, guest.State));
    }

    [Theory]
    [InlineData(true, GuestState.Stopped)]
    [InlineData(false, GuestState.Incoming)]
    public void One_that_a_start_has_never_let_run_is_killed_and_binds_the_resource_where_that_fails(bool isGone, GuestState stand)
    {
        var guest = new Survivor(Guest(RunState.Prelaunch).Guest with { Token = Token.None });
        Assert.Equal(SurvivorStep.Kill, guest.Next);

        guest = guest with { IsGone = isGone };

        Assert.Equal((SurvivorStep.None, stand), (guest.Next, guest.State));
    }

    [Theory]
    [InlineData(MigrationStage.Failed, SurvivorStep.None, GuestState.Running)]
    [InlineData(MigrationStage.Copying, SurvivorStep.None, GuestState.Running)]
    [InlineData(MigrationStage.Completed, SurvivorStep.Kill, GuestState.Departed)]
    public void One_that_is_being_copied_away_goes_on_here_unless_it_has_handed_over_by_then(MigrationStage after, SurvivorStep next, GuestState stand)
    {
        var guest = Guest(RunState.Running);
        Assert.Equal(SurvivorStep.AskStage, guest.Next);
        guest = guest with { Stage = MigrationStage.Copying };
        Assert.Equal(SurvivorStep.CancelMigration, guest.Next);

        guest = guest with { Stage = after, IsCancelled = true };

        Assert.Equal((next, stand), (guest.Next, guest.State));
    }

    [Theory]
    [InlineData(Standstill.MovedAway, SurvivorStep.Kill)]
    [InlineData(Standstill.Broken, SurvivorStep.None)]
    [InlineData(Standstill.SwitchedOff, SurvivorStep.None)]
    public void One_that_arrived_here_once_and_has_ended_since_has_not_left(Standstill standstill, SurvivorStep next)
    {
        var guest = Guest(RunState.Stopped) with { Stage = MigrationStage.Completed };

        Assert.Equal(next, (guest with { Guest = guest.Guest with { Standstill = standstill } }).Next);
    }

    private static Survivor Guest(RunState state) => new(new RunningGuest("vm-100", default, 70, state));
}
