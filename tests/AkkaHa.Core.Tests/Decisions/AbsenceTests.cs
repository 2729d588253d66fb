using AkkaHa.Core.Decisions;

namespace AkkaHa.Core.Tests.Decisions;

public class AbsenceTests
{
    private static readonly TimeSpan _now = TimeSpan.FromSeconds(100);
    private static readonly LastSight _silent = new(IsSuspected: true, Answers: false, IsWithoutPower: false, TimeSpan.FromSeconds(97));

    [Fact]
    public void A_silent_member_that_is_downed_gets_no_further_grace() =>
        Assert.Equal(new Absence(_now, Downed: true) { MissedSince = TimeSpan.FromSeconds(97) }, Absence.OfDowned(_now, _silent, before: null));

    [Fact]
    public void A_member_whose_node_responds_gets_its_grace_period_unless_it_is_powered_off()
    {
        var answers = _silent with { Answers = true };

        Assert.False(Absence.OfDowned(_now, answers, before: null).Downed);
        Assert.True(Absence.OfDowned(_now, answers with { IsWithoutPower = true }, before: null).Downed);
        Assert.True(Absence.OfDowned(_now, answers, new Absence(TimeSpan.FromSeconds(99), Downed: true)).Downed);
    }

    [Fact]
    public void A_member_that_leaves_voluntarily_is_not_downed() =>
        Assert.False(Absence.OfRemoved(_now, _silent, wasDown: false, before: null).Downed);

    [Fact]
    public void A_power_off_reading_may_arrive_after_the_downing()
    {
        var downed = new Absence(TimeSpan.FromSeconds(99), Downed: false);

        Assert.Equal(downed, Absence.OfRemoved(_now, _silent, wasDown: true, downed));
        Assert.Equal(downed with { Downed = true, IsWithoutPower = true }, Absence.OfRemoved(_now, _silent with { IsWithoutPower = true }, wasDown: true, downed));
    }
}
