namespace AkkaHa.Model.Tests;

/// <summary>A node that a SCSI reservation has proven off cannot write: <c>tests/model/reserve.pml</c>.</summary>
public sealed class ReserveModelTests
{
    [SpinFact]
    public Task A_proven_node_writes_to_no_LUN_and_no_online_guest_is_cut_off() =>
        Model.EndsAsExpected("reservations-on-two-luns");

    [SpinFact]
    public Task A_proof_while_the_guest_lives_is_reachable() => Model.EndsAsExpected("reservations-reach-a-proof");

    [SpinFact]
    public Task Restoring_a_reservation_under_a_guest_is_reachable() =>
        Model.EndsAsExpected("reservations-reach-a-repair");

    [SpinFact]
    public Task A_missing_key_proves_nothing_without_a_reservation() => Model.EndsAsExpected("reservation-ignored");

    [SpinFact]
    public Task The_keys_are_read_before_the_reservation() => Model.EndsAsExpected("reservation-read-first");

    [SpinFact]
    public Task Every_LUN_is_read() => Model.EndsAsExpected("one-lun-suffices");

    [SpinFact]
    public Task An_error_is_not_a_missing_key() => Model.EndsAsExpected("error-taken-for-no-key");

    [SpinFact]
    public Task A_fence_must_not_register_its_caller() => Model.EndsAsExpected("fence-that-registers");

    [SpinFact]
    public Task A_node_with_a_guest_must_not_register() => Model.EndsAsExpected("registered-with-guests");

    [SpinFact]
    public Task A_node_must_not_register_while_a_start_is_under_way() =>
        Model.EndsAsExpected("registered-during-a-start");

    [SpinFact]
    public Task A_start_needs_a_lease_from_after_the_registration() =>
        Model.EndsAsExpected("lease-from-before-the-key");

    [SpinFact]
    public Task A_reservation_waits_for_the_other_keys() => Model.EndsAsExpected("reserved-at-once");

    [SpinFact]
    public Task A_reservation_also_waits_for_an_empty_node() => Model.EndsAsExpected("reserved-past-an-empty-node");
}
