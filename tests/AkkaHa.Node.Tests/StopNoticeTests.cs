using AkkaHa.Core.Model;

namespace AkkaHa.Node.Tests;

public sealed class StopNoticeTests
{
    private static readonly NodeName _pve1 = new("pve1");
    private static readonly RunningGuest[] _guests = [new("vm-100", Guid.Empty, 1, RunState.Running), new("web", Guid.Empty, 2, RunState.Running)];

    [Fact]
    public void Stopping_a_daemon_with_live_guests_prints_the_consequence_and_how_to_avoid_it()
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
    public void No_notice_is_printed_without_guests() => Assert.Null(Notice([]));

    [Fact]
    public void In_a_disarmed_cluster_a_watchdog_still_resets_the_node() =>
        Assert.Contains("within 15 s, its watchdog resets the node, though the cluster is disarmed", Notice(_guests, isDisarmed: true), StringComparison.Ordinal);

    [Fact]
    public void In_a_disarmed_cluster_without_watchdogs_a_stop_has_no_consequence()
    {
        var text = StopNotice.Text(_pve1, _guests, isDisarmed: true, TimeSpan.FromSeconds(10), resetAfter: null);
        Assert.DoesNotContain("fenced", text, StringComparison.Ordinal);
        Assert.Contains("'akkaha arm'", text, StringComparison.Ordinal);
    }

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

    private static string? Notice(RunningGuest[] guests, bool isDisarmed = false) =>
        StopNotice.Text(_pve1, guests, isDisarmed, TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(15));
}
