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
    internal void A_usable_guest_is_left_alone(RunState state, MigrationStage? stage, GuestState stand)
    {
        var guest = Guest(state) with { Stage = stage };

        Assert.Equal((SurvivorStep.None, stand), (guest.Next, guest.State));
    }

    [Theory]
    [InlineData(true, GuestState.Stopped)]
    [InlineData(false, GuestState.Incoming)]
    internal void A_guest_that_was_never_resumed_is_killed_and_binds_the_resource_if_the_kill_fails(bool isGone, GuestState stand)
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
    internal void A_migrating_guest_continues_here_unless_it_has_already_handed_over(
        MigrationStage after, SurvivorStep next, GuestState stand)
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
    internal void A_guest_that_migrated_here_and_later_stopped_has_not_departed(Standstill standstill, SurvivorStep next)
    {
        var guest = Guest(RunState.Stopped) with { Stage = MigrationStage.Completed };

        Assert.Equal(next, (guest with { Guest = guest.Guest with { Standstill = standstill } }).Next);
    }

    private static Survivor Guest(RunState state) => new(new RunningGuest("vm-100", default, 70, state));
}
