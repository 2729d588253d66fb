using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.Node;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Node;

public class TrialHistoryTests
{
    private static readonly TrialHistory _new = new("libvirt");

    [Fact]
    public void A_trial_is_due_at_first_after_a_change_and_hourly()
    {
        var passed = _new.After("up", null, TimeSpan.Zero);

        Assert.True(_new.IsDue("up", TimeSpan.Zero));
        Assert.False(passed.IsDue("up", TimeSpan.FromMinutes(59)));
        Assert.True(passed.IsDue("up", TimeSpan.FromMinutes(60)));
        Assert.True(passed.IsDue("restarted", TimeSpan.FromSeconds(1)));
    }

    [Fact]
    public void A_failed_trial_is_repeated_ever_more_slowly()
    {
        var (history, tried) = (_new, new List<int>());
        for (var second = 0; second < 1000; second++)
        {
            if (!history.IsDue("down", TimeSpan.FromSeconds(second)))
                continue;
            history = history.After("down", "no virtlogd", TimeSpan.FromSeconds(second));
            tried.Add(second);
        }

        Assert.Equal([0, 10, 30, 70, 150, 310, 610, 910], tried);
    }

    [Fact]
    public void The_proof_has_the_age_of_the_last_trial_that_passed()
    {
        var failed = _new.After("up", null, TimeSpan.Zero).After("down", "no virtlogd", TimeSpan.FromMinutes(5));

        Assert.Equal(new("libvirt", null, null), _new.Proof(TimeSpan.FromHours(1)));
        Assert.Equal(new("libvirt", TimeSpan.FromMinutes(6), "no virtlogd"), failed.Proof(TimeSpan.FromSeconds(400)));
    }

    [Fact]
    public void A_voter_that_cannot_write_loses_its_vote()
    {
        var (pve1, pve2) = (Cluster.Node(1), Cluster.Node(2));
        var reports = new Cluster(3).Seen().Reports;
        reports = reports.SetItem(pve2, reports[pve2] with { Standby = new StandbyStatus { CannotVote = true } });

        Assert.Equal([pve2], SilentVotes.Unwritable(reports, [pve1, pve2]));
        Assert.Contains("cannot write", SilentVotes.Text(pve2, reports.Values), StringComparison.Ordinal);
    }
}
