namespace AkkaHa.Model.Tests;

/// <summary>The storage heartbeat (<c>tests/model/freeze.pml</c>).</summary>
public sealed class FreezeModelTests
{
    [SpinFact]
    public Task A_proven_boot_runs_no_guest() =>
        Model.EndsAsExpected("freeze-on-two-storages");

    [SpinFact]
    public Task A_guest_outlives_its_lease() =>
        Model.EndsAsExpected("freeze-reaches-an-extension");

    [SpinFact]
    public Task Time_proves_a_boot_dead() =>
        Model.EndsAsExpected("freeze-reaches-a-time-proof");

    [SpinFact]
    public Task Proposed_areas_must_be_read_at_once() =>
        Model.EndsAsExpected("old-terms-until-committed");

    [SpinFact]
    public Task Old_areas_must_be_read_until_the_change_is_committed() =>
        Model.EndsAsExpected("new-terms-before-committed");

    [SpinFact]
    public Task A_denial_needs_both_copies() =>
        Model.EndsAsExpected("one-copy");

    [SpinFact]
    public Task The_timer_belongs_to_one_denial() =>
        Model.EndsAsExpected("earlier-denial-counts");

    [SpinFact]
    public Task All_areas_must_be_read() =>
        Model.EndsAsExpected("any-area-extends");

    [SpinFact]
    public Task An_acknowledgement_belongs_to_one_denial() =>
        Model.EndsAsExpected("earlier-end-counts");

    [SpinFact]
    public Task An_extension_starts_with_its_read() =>
        Model.EndsAsExpected("extended-from-end-of-read");

    [SpinFact]
    public Task A_node_acknowledges_only_after_its_lease() =>
        Model.EndsAsExpected("ended-with-a-lease");

    [SpinFact]
    public Task A_proven_boot_runs_no_guest_with_its_heartbeat_on_a_disk() =>
        Model.EndsAsExpected("freeze-on-a-disk");

    [SpinFact]
    public Task Formatting_must_change_the_id_of_an_area() =>
        Model.EndsAsExpected("format-keeps-id");
}
