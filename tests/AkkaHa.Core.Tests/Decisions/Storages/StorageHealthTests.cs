using AkkaHa.Core.Decisions.Storages;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;

namespace AkkaHa.Core.Tests.Decisions.Storages;

/// <summary>A storage is probed every 5 s. Two failures in a row make it unavailable, two good probes bring it back.</summary>
public sealed class StorageHealthTests
{
    private static readonly ProbeSettings _settings = new() { Rise = 2, Fall = 2, FailAfter = TimeSpan.FromSeconds(15) };

    private StorageHealth _health = new(new NodeName("pve1"), "nfs", IsShared: true);

    [Fact]
    public void A_single_probe_result_changes_nothing()
    {
        Assert.Equal(
        [
            "0 s good: up",
            "5 s bad: up",
            "10 s good: up",
            "15 s bad: up",
            "20 s bad: down. pve1 cannot access storage nfs; no guest that uses it is placed there: EIO",
            "25 s good: down",
            "30 s good: up. pve1 can access storage nfs again",
        ], Probe("good bad good bad bad good good"));
        Assert.Equal("EIO", _health.LastError);
        Assert.True(_health.LastGood?.Succeeded);
    }

    [Fact]
    public void Guests_are_given_up_after_a_long_storage_outage()
    {
        // The time counts from the second failure, which makes the storage unavailable.
        Assert.Equal(
        [
            "0 s good: up",
            "5 s bad: up",
            "10 s bad: down. pve1 cannot access storage nfs; no guest that uses it is placed there: EIO",
            "15 s bad: down",
            "20 s bad: down",
            "25 s bad: failed. pve1 has had no access to storage nfs for 15 s: "
                + "on-storage-failure now applies to guests whose own I/O fails",
            "30 s good: down",
            "35 s good: up. pve1 can access storage nfs again",
            "40 s bad: up",
        ], Probe("good bad bad bad bad bad good good bad"));
    }

    [Fact]
    public void A_stall_that_ends_at_the_limit_gives_up_no_guest() =>
        Assert.Equal(
            ["20 s bad: down", "25 s good: down", "30 s good: up. pve1 can access storage nfs again"],
            Probe("good bad bad bad bad good good")[4..]);

    [Fact]
    public void Failing_owner_records_keep_new_guests_away_and_never_give_up_a_running_one()
    {
        Assert.Equal(
        [
            "0 s unfit: down. pve1 starts no guest on storage nfs: EINVAL",
            "5 s unfit: down",
            "10 s bad: down",
            "15 s unfit: down",
            "20 s unfit: down",
        ], Probe("unfit unfit bad unfit unfit"));
        Assert.Equal(("EINVAL", true), (_health.LastError, _health.Status.IsReachable));
        Assert.Equal(["0 s good: up. pve1 can start guests on storage nfs again"], Probe("good"));
    }

    [Fact]
    public void The_first_answer_counts_at_once()
    {
        Assert.False(_health.Status.IsUp);
        Assert.Equal(["0 s bad: down. pve1 cannot access storage nfs; no guest that uses it is placed there: EIO"], Probe("bad"));
    }

    [Theory]
    [InlineData("good good good", true)]
    [InlineData("good good good good", false)]
    public void A_storage_counts_as_just_recovered_for_fifteen_seconds_after_the_daemon_starts(string probes, bool isJustBack)
    {
        Probe(probes);

        Assert.Equal(isJustBack, _health.Status.IsJustBack);
    }

    [Theory]
    [InlineData("good bad", 35, true)]
    [InlineData("good bad", 36, false)]
    [InlineData("good bad bad good good", 35, true)]
    [InlineData("good bad bad good good", 36, false)]
    public void A_storage_counts_as_just_recovered_for_three_minutes_after_any_outage(
        string outage, int goodProbes, bool isJustBack)
    {
        Probe(outage + string.Concat(Enumerable.Repeat(" good", goodProbes)));

        Assert.Equal(isJustBack, _health.Status.IsJustBack);
    }

    [Fact]
    public void The_tolerance_counts_from_the_last_answer_however_late()
    {
        Hang(until: 65);
        Assert.True(_health.Status is { HasFailed: true, IsTolerated: true, Fault: StorageFault.Hang });
        Hang(from: 70, until: 70);
        Assert.False(_health.Status.IsTolerated);

        Hang(from: 75, until: 75, isLate: true);
        Hang(from: 80, until: 140);

        Assert.True(_health.Status.IsTolerated);
    }

    [Theory]
    [InlineData(10, 100, false)]
    [InlineData(60, 100, true)]
    [InlineData(60, 300, false)]
    public void Only_a_recent_long_outage_may_have_cost_the_guests_their_locks(int outage, int now, bool expected)
    {
        Hang(until: outage);

        for (var at = outage + 5; at <= now; at += 5)
            _health = _health.After(new(true, TimeSpan.Zero), _settings, TimeSpan.FromSeconds(at)).Next;

        Assert.Equal(expected, _health.Status.IsBackFromFailure);
    }

    private void Hang(int until, int from = 0, bool isLate = false)
    {
        var probe = ProbeResult.Failure(StorageFault.Hang, "no answer") with { FollowsLateAnswer = isLate };
        for (var at = from; at <= until; at += 5)
            _health = _health.After(probe, _settings, TimeSpan.FromSeconds(at)).Next;
    }

    private List<string> Probe(string results)
    {
        List<string> lines = [];
        var at = 0;
        foreach (var result in results.Split(' '))
        {
            var probe = result == "bad"
                ? new ProbeResult(false, TimeSpan.Zero, "EIO")
                : new ProbeResult(true, TimeSpan.FromMilliseconds(3)) { RecordProblem = result == "unfit" ? "EINVAL" : null };
            (_health, var news) = _health.After(probe, _settings, TimeSpan.FromSeconds(at));
            lines.Add(string.Join(". ", [$"{at} s {result}: {(_health.Status.HasFailed ? "failed" : _health.Status.IsUp ? "up" : "down")}", .. news.Select(n => n.Text)]));
            at += 5;
        }

        return lines;
    }
}
