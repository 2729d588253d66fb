using AkkaHa.Core.State;
using AkkaHa.Node.Checks;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Tests.Commands.Doctor;

/// <summary>What <c>doctor</c> reports about past drills.</summary>
public sealed class DrillCheckTests
{
    private static readonly DateTimeOffset _now = new(2026, 6, 1, 12, 0, 0, TimeSpan.Zero);
    private static readonly Drill _passed = new(7, DrillKind.PowerOff, new("pve2"), _now.AddDays(-20)) { Phase = DrillPhase.Ended };

    [Fact]
    public void A_recently_passed_drill_is_named() => Assert.Equal(
        (null, "Drill passed in the last three months: power-off of pve2 on 2026-05-12"), (Judge(_passed).Problem, Judge(_passed).Name));

    [Fact]
    public void Without_any_drill_a_harmless_one_is_suggested() =>
        Assert.StartsWith("akkaha drill run maintenance NODE", Judge().Remedy, StringComparison.Ordinal);

    [Fact]
    public void A_failed_drill_must_be_reviewed_and_repeated()
    {
        var point = Judge(_passed, _passed with { Index = 9, Issues = ["vm:100 did not run elsewhere"] });

        Assert.Equal("the last drill failed (power-off of pve2 on 2026-05-12)", point.Problem);
        Assert.Equal("akkaha drill show 9; then: akkaha drill run power-off pve2", point.Remedy);
    }

    [Fact]
    public void A_drill_in_progress_has_no_result_yet() =>
        Assert.Null(Judge(_passed, _passed with { Index = 9, Phase = DrillPhase.Struck }).Problem);

    [Fact]
    public void An_old_drill_is_overdue() =>
        Assert.Equal("the last drill was power-off of pve2 on 2026-02-01", Judge(_passed with { BegunAt = _now.AddDays(-120) }).Problem);

    [Fact]
    public void A_skipped_scheduled_drill_is_overdue_even_if_another_passed()
    {
        var missed = new DrillSchedule(DrillKind.Crm, new("pve1"), "0 3 1 * *") { Skipped = "The vote of pve3 is missing: it is not heard." };

        var point = DrillCheck.Judge(new DrillReply([_passed], [missed]), _now);

        Assert.Equal(("the scheduled crm of pve1 is overdue: The vote of pve3 is missing: it is not heard", "akkaha drill run crm"), (point.Problem, point.Remedy));
    }

    private static ReadinessPoint Judge(params Drill[] drills) => DrillCheck.Judge(new DrillReply([.. drills], []), _now);
}
