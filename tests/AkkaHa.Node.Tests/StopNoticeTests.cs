using AkkaHa.Core.Model;

namespace AkkaHa.Node.Tests;

public sealed class StopNoticeTests
{
    private static readonly NodeName _pve1 = new("pve1");
    private static readonly RunningGuest[] _guests = [new("vm-100", Guid.Empty, 1, RunState.Running), new("web", Guid.Empty, 2, RunState.Running)];

    [Fact]
    public void Whoever_stops_a_daemon_while_guests_live_is_told_what_follows_and_how_to_avoid_it()
    {
        var text = Notice(_guests);
        Assert.Contains(
            "vm:100, web will keep running. If it is not back within 10 s, the node is fenced, "
            + "and after 15 s its watchdog resets it",
            text,
            StringComparison.Ordinal);
        Assert.Contains("'akkaha maintenance pve1 --enable'", text, StringComparison.Ordinal);
        Assert.Contains("'akkaha disarm'", text, StringComparison.Ordinal);
    }

    [Fact]
    public void Without_guests_nothing_is_told() => Assert.Null(Notice([]));

    [Fact]
    public void In_a_disarmed_cluster_a_watchdog_still_resets_the_node() =>
        Assert.Contains("within 15 s, its watchdog resets the node, though the cluster is disarmed", Notice(_guests, isDisarmed: true), StringComparison.Ordinal);

    [Fact]
    public void In_a_disarmed_cluster_without_watchdogs_nothing_follows()
    {
        var text = StopNotice.Text(_pve1, _guests, isDisarmed: true, TimeSpan.FromSeconds(10), resetAfter: null);
        Assert.DoesNotContain("fenced", text, StringComparison.Ordinal);
        Assert.Contains("'akkaha arm'", text, StringComparison.Ordinal);
    }

    [Fact]
    public void Where_it_cannot_be_told_whether_a_guest_runs_the_notice_says_why_and_what_follows() => Assert.StartsWith(
        "pve1: its daemon is stopping, and cannot determine whether guests are running here: "
        + "'guest status vm-100' ended with 1. If it is not back within 10 s, the node is fenced.",
        StopNotice.OfUnknownGuests(_pve1, "'guest status vm-100' ended with 1.", TimeSpan.FromSeconds(10)), StringComparison.Ordinal);

    [Fact]
    public void Who_stops_the_last_vote_of_a_majority_is_told_whose_guests_end_with_it()
    {
        Assert.Null(StopNotice.OfOthers(_pve1, [], TimeSpan.FromSeconds(10)));
        Assert.Contains(
            "the guests on pve2, pve3 lose their leases within 10 s",
            StopNotice.OfOthers(_pve1, [new("pve3"), new("pve2")], TimeSpan.FromSeconds(10)),
            StringComparison.Ordinal);
    }

    private static string? Notice(RunningGuest[] guests, bool isDisarmed = false) =>
        StopNotice.Text(_pve1, guests, isDisarmed, TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(15));
}
