using AkkaHa.Core.Model;

namespace AkkaHa.Node.Tests;

public sealed class StopNoticeTests
{
    private static readonly NodeName _pve1 = new("pve1");
    private static readonly RunningGuest[] _guests = [new("vm-100", Guid.Empty, 1, RunState.Running), new("web", Guid.Empty, 2, RunState.Running)];
    private static readonly StopOutlook _outlook = new(new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero), TimeSpan.FromSeconds(10));

    [Fact]
    public void A_stop_that_cannot_be_committed_says_what_happens_when_and_how_to_prevent_it() => Assert.Equal(
        "pve1: its daemon is stopping, and cannot be disarmed, because it has no quorum. For now, vm:100, web will keep running. "
        + "If the daemon is not back within 60 s, by 12:01:00 UTC, the watchdog resets this host. "
        + "If the daemon is not back within 10 s, by 12:00:10 UTC, nodes that have quorum fence this host. "
        + "To prevent that, run now: systemctl start akkaha",
        StopNotice.Text(_pve1, _guests, "it has no quorum", _outlook with { SelfFencesAfter = TimeSpan.FromMinutes(1) }));

    [Fact]
    public void During_a_hold_the_notice_says_when_the_guests_are_killed() => Assert.Contains(
        "will stay held. If the daemon is not back within 60 s, by 12:01:00 UTC, held guests are killed",
        StopNotice.Text(_pve1, _guests, "it has no quorum", _outlook with { SelfFencesAfter = TimeSpan.FromMinutes(1), IsHolding = true }),
        StringComparison.Ordinal);

    [Fact]
    public void A_restart_without_a_watchdog_names_only_the_fence() => Assert.Equal(
        "pve1: its daemon is stopping. For now, vm:100, web will keep running. "
        + "If the daemon is not back within 10 s, by 12:00:10 UTC, nodes that have quorum fence this host.",
        StopNotice.Text(_pve1, _guests, failure: null, _outlook));

    [Fact]
    public void If_a_guest_state_is_unknown_the_notice_gives_the_reason_and_the_consequence() => Assert.StartsWith(
        "pve1: its daemon is stopping, and cannot determine whether guests are running here: "
        + "'guest status vm-100' ended with 1. If it is not back within 10 s, the node is fenced.",
        StopNotice.OfUnknownGuests(_pve1, "'guest status vm-100' ended with 1.", TimeSpan.FromSeconds(10)), StringComparison.Ordinal);

    [Fact]
    public void Stopping_the_last_vote_of_a_majority_names_the_nodes_that_lose_their_guests()
    {
        Assert.Null(StopNotice.OfOthers(_pve1, [], TimeSpan.FromSeconds(10)));
        Assert.Contains(
            "the guests on pve2, pve3 lose their leases within 10 s",
            StopNotice.OfOthers(_pve1, [new("pve3"), new("pve2")], TimeSpan.FromSeconds(10)),
            StringComparison.Ordinal);
    }
}
