namespace AkkaHa.Model.Tests;

/// <summary>The self-fence bound from the last heartbeat (<c>tests/model/beat.pml</c>).</summary>
public sealed class BeatModelTests
{
    [SpinFact]
    public Task The_bound_from_the_last_heartbeat_covers_the_feeder() =>
        Model.EndsAsExpected("last-heartbeat-of-the-feeder");

    [SpinFact]
    public Task The_bound_from_the_last_heartbeat_survives_an_erased_denial() =>
        Model.EndsAsExpected("last-heartbeat-with-two-copies");

    [SpinFact]
    public Task The_bound_from_the_last_heartbeat_survives_an_upgrade() =>
        Model.EndsAsExpected("last-heartbeat-in-an-upgrade");

    [SpinFact]
    public Task The_bound_from_the_last_heartbeat_survives_a_readmission() =>
        Model.EndsAsExpected("last-heartbeat-denied-twice");

    [SpinFact]
    public Task A_proof_need_not_wait_a_bound_after_the_denial() =>
        Model.EndsAsExpected("beat-reaches-an-early-proof");

    [SpinFact]
    public Task A_boot_that_writes_first_outlives_its_lease() =>
        Model.EndsAsExpected("beat-reaches-an-extension");

    [SpinFact]
    public Task The_block_of_the_feeder_counts() =>
        Model.EndsAsExpected("feeder-block-ignored");

    [SpinFact]
    public Task A_torn_block_counts_as_written() =>
        Model.EndsAsExpected("torn-block-is-no-change");

    [SpinFact]
    public Task The_terms_must_say_that_the_boot_writes_first() =>
        Model.EndsAsExpected("old-feeder-trusted");

    [SpinFact]
    public Task New_terms_restart_the_bound_of_the_voters() =>
        Model.EndsAsExpected("new-terms-count-at-once");

    [SpinFact]
    public Task The_bound_since_the_last_grant_must_pass_too() =>
        Model.EndsAsExpected("grants-ignored");

    [SpinFact]
    public Task The_slot_is_read_after_both_copies_of_the_denial() =>
        Model.EndsAsExpected("slot-read-after-one-copy");

    [SpinFact]
    public Task The_read_that_shows_the_denial_does_not_check_the_slot() =>
        Model.EndsAsExpected("slot-read-with-the-denial");

    [SpinFact]
    public Task Each_denial_needs_its_own_read_of_the_slot() =>
        Model.EndsAsExpected("slot-read-for-an-earlier-denial");

    [SpinFact]
    public Task An_extension_starts_with_its_write() =>
        Model.EndsAsExpected("extended-from-the-read");

    [SpinFact]
    public Task A_failed_write_extends_nothing() =>
        Model.EndsAsExpected("failed-write-extends");

    [SpinFact]
    public Task The_read_must_follow_the_write() =>
        Model.EndsAsExpected("read-before-the-write");

    [SpinFact]
    public Task The_proof_assumes_that_a_write_lands_only_once() =>
        Model.EndsAsExpected("write-lands-twice");
}
