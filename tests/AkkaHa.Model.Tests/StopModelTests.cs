namespace AkkaHa.Model.Tests;

/// <summary>No proof relies on the watchdog of a stopped daemon: <c>tests/model/stop.pml</c>.</summary>
public sealed class StopModelTests
{
    [SpinFact]
    public Task A_boot_without_the_mark_has_an_armed_watchdog() => Model.EndsAsExpected("stops-and-returns");

    [SpinFact]
    public Task An_arming_after_a_release_is_reachable() => Model.EndsAsExpected("stop-reaches-an-arming");

    [SpinFact]
    public Task A_daemon_that_releases_its_watchdog_must_refuse_an_arming() =>
        Model.EndsAsExpected("armed-after-the-release");

    [SpinFact]
    public Task The_next_daemon_must_arm_the_watchdog_before_it_confirms() =>
        Model.EndsAsExpected("armed-before-the-watchdog");
}
