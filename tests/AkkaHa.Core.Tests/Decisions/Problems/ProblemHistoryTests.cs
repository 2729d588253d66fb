using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Problems;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;

namespace AkkaHa.Core.Tests.Decisions.Problems;

public sealed class ProblemHistoryTests
{
    private static readonly Problem _down = new(ProblemKinds.GuestDown, "vm:1", "vm:1 is not running");

    private ProblemHistory _history = new();
    private Observations _seen = new() { Now = TimeSpan.Zero, LeadingSince = TimeSpan.Zero };

    [Fact]
    public void A_lasting_problem_raises_one_alert_despite_text_changes_and_another_when_it_clears()
    {
        Assert.Empty(For(30, _down));
        Assert.Equal(
            [new("resource-waiting", "vm:1", _down.Text) { Key = "guest-down/vm:1", Severity = Severity.Critical }],
            For(5, _down));
        Assert.Empty(For(10));
        Assert.Empty(For(600, _down with { Text = "another blocker" }));
        Assert.Equal(
            [new("problem-cleared", "vm:1", "vm:1: guest-down has cleared") { Key = "guest-down/vm:1" }], For(600));
    }

    [Fact]
    public void A_problem_has_not_cleared_while_its_guest_is_down()
    {
        Assert.Single(For(20, new Problem(ProblemKinds.GuestWithoutStorage, "vm:1", "it has no storage")));

        Assert.DoesNotContain(For(600, _down), alert => alert.Event == AlertRule.Cleared);
        Assert.Equal(2, For(20).Count(alert => alert.Event == AlertRule.Cleared));
    }

    [Fact]
    public void A_brief_problem_raises_no_alert() => Assert.Empty(For(25, _down).Concat(For(600)));

    [Fact]
    public void The_time_of_a_planned_wait_does_not_count_for_the_start_after_it() =>
        Assert.Empty(For(300, _down with { AlertAfter = AlertRule.Planned }).Concat(For(25, _down)));

    [Fact]
    public void Many_guests_with_one_cause_share_an_alert()
    {
        var alert = Assert.Single(For(60, [.. Enumerable.Range(1, 30).Select(n => _down with { Subject = $"vm:{n}" })]));

        Assert.EndsWith("vm:20, vm:21 and 9 more", alert.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_pause_is_listed_only_once_it_has_lasted()
    {
        var paused = new Problem(ProblemKinds.GuestPaused, "vm:1", "paused");

        For(20, paused);
        Assert.False(_history.IsListed(paused));
        For(5, paused);
        Assert.True(_history.IsListed(paused));
    }

    [Fact]
    public void A_problem_does_not_clear_because_its_node_is_away()
    {
        var node = new NodeName("pve1");
        Assert.Single(For(60, new Problem(ProblemKinds.UplinkDown, "pve1", "no uplink") { Node = node }));

        _seen = _seen with { Absences = _seen.Absences.Add(node, new(_seen.Now, Downed: true)) };
        Assert.Empty(For(600));
        _seen = _seen with { Absences = _seen.Absences.Clear() };
        Assert.Single(For(20));
    }

    private List<ProblemAlert> For(int seconds, params Problem[] problems)
    {
        List<ProblemAlert> all = [];
        for (var end = _seen.Now + TimeSpan.FromSeconds(seconds); _seen.Now < end;)
        {
            (_history, var alerts) = _history.Poll(problems, _seen);
            all.AddRange(alerts);
            _seen = _seen with { Now = _seen.Now + ProblemHistory.PollInterval };
        }

        return all;
    }
}
