namespace AkkaHa.Model.Tests;

/// <summary>Held guests (<c>tests/model/lease.pml</c> and <c>freeze.pml</c> with <c>HOLD</c>).</summary>
public sealed class HoldModelTests
{
    [SpinFact]
    public Task Nothing_held_acts_after_a_proof_by_three_voters() =>
        Model.EndsAsExpected("hold-of-three-voters");

    [SpinFact]
    public Task Nothing_held_acts_after_a_proof_across_a_change_of_the_CRM() =>
        Model.EndsAsExpected("hold-with-two-crms");

    [SpinFact]
    public Task Nothing_held_acts_after_a_proof_that_a_restored_log_forgets() =>
        Model.EndsAsExpected("hold-with-a-restored-log");

    [SpinFact]
    public Task Nothing_held_acts_after_a_proof_through_the_storage_heartbeat() =>
        Model.EndsAsExpected("freeze-with-a-hold");

    [SpinFact]
    public Task A_boot_is_proven_dead_while_it_holds_a_guest_and_its_write() =>
        Model.EndsAsExpected("hold-reaches-a-proof");

    [SpinFact]
    public Task A_frozen_boot_is_proven_dead_while_it_holds_a_guest_and_its_write() =>
        Model.EndsAsExpected("freeze-reaches-a-proven-hold");

    [SpinFact]
    public Task A_hold_is_released_after_a_denial_was_lifted() =>
        Model.EndsAsExpected("hold-reaches-a-release");

    [SpinFact]
    public Task A_release_needs_a_majority() =>
        Model.EndsAsExpected("released-by-one-voter");

    [SpinFact]
    public Task A_release_needs_a_log_without_a_new_gap() =>
        Model.EndsAsExpected("released-by-a-restored-log");

    [SpinFact]
    public Task A_guest_is_killed_without_a_thaw() =>
        Model.EndsAsExpected("thawed-before-the-kill");

    [SpinFact]
    public Task A_hold_needs_a_packet_filter() =>
        Model.EndsAsExpected("hold-without-a-filter");

    [SpinFact]
    public Task A_hold_after_a_freeze_needs_a_packet_filter() =>
        Model.EndsAsExpected("frozen-hold-without-a-filter");

    [SpinFact]
    public Task The_filter_outlasts_the_kill() =>
        Model.EndsAsExpected("filter-lifted-after-the-kill");

    [SpinFact]
    public Task One_table_must_survive_a_firewall_reload() =>
        Model.EndsAsExpected("no-owned-table");

    [SpinFact]
    public Task One_table_must_survive_the_feeder() =>
        Model.EndsAsExpected("no-plain-table");

    [SpinFact]
    public Task A_boot_with_writes_in_flight_is_not_admitted() =>
        Model.EndsAsExpected("admitted-with-writes-in-flight");

    [SpinFact]
    public Task A_boot_with_a_held_guest_is_not_admitted() =>
        Model.EndsAsExpected("admitted-with-a-held-guest");

    [SpinFact]
    public Task A_boot_with_writes_in_flight_acknowledges_no_denial() =>
        Model.EndsAsExpected("ended-with-writes-in-flight");
}
