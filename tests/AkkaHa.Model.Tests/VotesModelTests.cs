namespace AkkaHa.Model.Tests;

/// <summary>
/// Voter membership (<c>tests/model/votes.pml</c>): voters that a new generation excluded return, possibly with
/// restored disks.
/// </summary>
public sealed class VotesModelTests
{
    [SpinFact]
    public Task Two_majorities_never_count_at_once_though_votes_come_and_go() => Model.EndsAsExpected("votes-that-come-and-go");

    [SpinFact]
    public Task Excluded_voters_return() => Model.EndsAsExpected("votes-reach-a-return");

    [SpinFact]
    public Task A_generation_follows_another() => Model.EndsAsExpected("votes-reach-a-second-generation");

    [SpinFact]
    public Task A_node_must_persist_the_current_voters() => Model.EndsAsExpected("new-voters-forgotten");

    [SpinFact]
    public Task A_node_must_know_who_has_the_votes_before_it_joins() => Model.EndsAsExpected("new-voters-heard-too-late");

    [SpinFact]
    public Task A_restored_disk_must_not_vote() => Model.EndsAsExpected("restored-disk-that-votes");
}
