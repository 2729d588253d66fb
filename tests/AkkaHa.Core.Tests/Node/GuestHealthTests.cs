using AkkaHa.Core.Model;
using AkkaHa.Core.Node;

namespace AkkaHa.Core.Tests.Node;

public sealed class GuestHealthTests
{
    private static readonly HealthCheck Check = new(HealthKind.Tcp, "10.0.0.5:22")
    {
        Grace = TimeSpan.FromSeconds(60),
        Failures = 3,
        Resets = 2,
        Window = TimeSpan.FromMinutes(10),
    };

    [Fact]
    public void A_guest_that_boots_is_given_its_grace_and_is_ready_when_it_passes_once() =>
        Assert.Equal(
            [HealthStep.Booting, HealthStep.Booting, HealthStep.Ready, HealthStep.Well],
            Steps((10, false), (50, false), (55, true), (60, true)));

    [Fact]
    public void A_healthy_guest_is_reset_after_the_configured_number_of_failures() =>
        Assert.Equal(
            [HealthStep.Ready, HealthStep.Failing, HealthStep.Recovered, HealthStep.Failing, HealthStep.StillFailing, HealthStep.Reset],
            Steps((1, true), (2, false), (3, true), (4, false), (5, false), (6, false)));

    [Fact]
    public void A_guest_that_never_comes_up_is_reset_after_its_grace() =>
        Assert.Equal(
            [HealthStep.Booting, HealthStep.Failing, HealthStep.StillFailing, HealthStep.Reset, HealthStep.Booting],
            Steps((59, false), (60, false), (61, false), (62, false), (63, false)));

    [Fact]
    public void A_guest_is_given_up_at_the_reset_limit()
    {
        Assert.Equal(
            [HealthStep.Reset, HealthStep.Reset, HealthStep.GiveUp],
            Steps([.. Hung(100), .. Hung(200), .. Hung(300)]).Where(s => s is HealthStep.Reset or HealthStep.GiveUp));
    }

    [Fact]
    public void Old_resets_no_longer_count() =>
        Assert.Equal(
            [HealthStep.Reset, HealthStep.Reset, HealthStep.Reset],
            Steps([.. Hung(100), .. Hung(500), .. Hung(703)]).Where(s => s is HealthStep.Reset or HealthStep.GiveUp));

    [Fact]
    public void Without_resets_a_hung_guest_is_given_up_at_once()
    {
        var (_, step) = (new GuestHealth(TimeSpan.Zero) { HasPassed = true, Failures = 2 }).After(Check with { Resets = 0 }, false, TimeSpan.FromSeconds(100));

        Assert.Equal(HealthStep.GiveUp, step);
    }

    [Theory]
    [InlineData(Standstill.Paused, true)]
    [InlineData(Standstill.Leaving, true)]
    [InlineData(Standstill.DiskError, true)]
    [InlineData(Standstill.Unsaid, true)]
    [InlineData(Standstill.Watchdog, false)]
    [InlineData(Standstill.Asleep, false)]
    public void A_pause_excuses_a_guest_unless_the_guest_itself_has_caused_it(Standstill standstill, bool isExcused) =>
        Assert.Equal(isExcused, GuestHealth.IsPausedExternally(new RunningGuest("vm-101", Guid.Empty, 77, RunState.Paused) { Standstill = standstill }));

    [Theory]
    [InlineData(true, 5, HealthStep.Booting)]
    [InlineData(true, 60, HealthStep.Reset)]
    [InlineData(false, 5, HealthStep.Reset)]
    internal void A_healthy_guest_that_reboots_gets_its_grace_period_again(bool wasWell, int secondsAgo, HealthStep step)
    {
        var rebooted = new RunningGuest("vm-101", Guid.Empty, 77, RunState.Running) { SinceReboot = TimeSpan.FromSeconds(secondsAgo) };

        Assert.Equal(step, (new GuestHealth(TimeSpan.Zero) { HasPassed = wasWell, Failures = 2 }).Failed(Check, rebooted, TimeSpan.FromSeconds(1000)).Step);
    }

    [Fact]
    public void A_pause_resets_the_failure_count_and_voids_a_check_that_overlaps_it()
    {
        var resumed = (new GuestHealth(TimeSpan.Zero) { HasPassed = true, Failures = 2 }).Paused(TimeSpan.FromSeconds(100)).Next;

        var (next, step) = resumed.After(Check, false, TimeSpan.FromSeconds(101));

        Assert.True(resumed.AsksHypervisor(Check, TimeSpan.FromSeconds(101)));
        Assert.Equal(HealthStep.Booting, step);
        Assert.Equal(HealthStep.Failing, next.After(Check, false, TimeSpan.FromSeconds(102)).Step);
    }

    [Fact]
    public void A_guest_that_was_paused_while_it_booted_gets_its_grace_again()
    {
        var resumed = new GuestHealth(TimeSpan.Zero).Paused(TimeSpan.FromSeconds(100)).Next.After(Check, false, TimeSpan.FromSeconds(101)).Next;

        Assert.Equal(HealthStep.Booting, resumed.After(Check, false, TimeSpan.FromSeconds(159)).Step);
    }

    [Fact]
    public void A_healthy_guest_that_was_held_gets_its_grace_again()
    {
        var held = new RunningGuest("vm-101", Guid.Empty, 77, RunState.Paused) { Standstill = Standstill.Held };
        var healthy = new GuestHealth(TimeSpan.Zero) { HasPassed = true };
        var health = healthy.Failed(Check, held, TimeSpan.FromSeconds(100)).Next;

        var resumed = health.After(Check, false, TimeSpan.FromSeconds(101)).Next;

        Assert.Equal(HealthStep.Booting, resumed.After(Check, false, TimeSpan.FromSeconds(159)).Step);
    }

    [Fact]
    public void An_unavailable_check_is_reported_once_and_again_after_a_success()
    {
        var (excused, step) = new GuestHealth(TimeSpan.Zero).Skipped(isTransient: true);

        Assert.Equal(HealthStep.Postponed, step);
        Assert.Null(excused.Skipped(isTransient: true).Step);
        Assert.Equal(HealthStep.Unchecked, excused.Skipped(isTransient: false).Step);
        Assert.NotNull(excused.After(Check, true, TimeSpan.FromSeconds(1)).Next.Skipped(isTransient: true).Step);
        Assert.NotNull(excused.After(Check, false, TimeSpan.FromSeconds(1)).Next.Skipped(isTransient: true).Step);
    }

    [Theory]
    [InlineData(HealthKind.Tcp, "10.0.0.5", "not HOST:PORT")]
    [InlineData(HealthKind.Http, "10.0.0.5/health", "not an http or https URL")]
    [InlineData(HealthKind.Command, "", "needs the name of a command")]
    [InlineData(HealthKind.GuestAgent, "x", "takes no target")]
    public void An_invalid_check_is_refused(HealthKind kind, string target, string problem) =>
        Assert.Contains(problem, new HealthCheck(kind, target).Problem, StringComparison.Ordinal);

    [Theory]
    [InlineData(HealthKind.Tcp, "[fd00::5]:22")]
    [InlineData(HealthKind.Http, "https://10.0.0.5/health")]
    [InlineData(HealthKind.Command, "web")]
    [InlineData(HealthKind.GuestAgent, "")]
    public void A_valid_check_is_accepted(HealthKind kind, string target) => Assert.Null(new HealthCheck(kind, target).Problem);

    // Passes once, then fails three times, at one second each.
    private static (int, bool)[] Hung(int from) => [(from, true), (from + 1, false), (from + 2, false), (from + 3, false)];

    private static List<HealthStep> Steps(params (int AtSeconds, bool HasPassed)[] answers)
    {
        var health = new GuestHealth(TimeSpan.Zero);
        var steps = new List<HealthStep>();
        foreach (var (at, hasPassed) in answers)
        {
            (health, var step) = health.After(Check, hasPassed, TimeSpan.FromSeconds(at));
            steps.Add(step);
        }

        return steps;
    }
}
