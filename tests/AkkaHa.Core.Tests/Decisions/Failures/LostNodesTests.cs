using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Failures;

public sealed class LostNodesTests
{
    private static readonly TimeSpan Now = TimeSpan.FromHours(1);
    private static readonly TimeSpan Grace = ManagerSettings.Default.RejoinGrace;
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(1);
    private readonly Cluster _cluster = new(nodes: 3);

    [Fact]
    public void A_node_that_left_during_a_leaderless_period_gets_its_full_grace_under_the_next_leader()
    {
        Assert.Empty(Lost(leftFor: Grace * 10, ledFor: Grace - Moment));
        Assert.Single(Lost(leftFor: Grace * 10, ledFor: Grace));
    }

    [Fact]
    public void A_node_that_left_a_cluster_with_a_leader_is_lost_after_its_grace_period()
    {
        Assert.Empty(Lost(leftFor: Grace - Moment, ledFor: Grace * 10));
        Assert.Single(Lost(leftFor: Grace, ledFor: Grace * 10));
    }

    [Theory]
    [InlineData(4, false)]
    [InlineData(5, true)]
    public void After_a_total_power_cut_a_host_that_boots_late_is_lost_but_not_fenced(int minutesSinceBoot, bool isFenced)
    {
        var seen = _cluster.Seen() with { HostUptime = TimeSpan.FromMinutes(minutesSinceBoot), Absences = _cluster.Seen().Absences.Clear() };
        seen = seen with { Members = seen.Members.Remove(Cluster.Node(3)) };

        _cluster.Give(Assert.IsType<LoseNode>(LostNodes.Decide(_cluster.State, seen, _cluster.Manager).Single()));

        Assert.Equal([Cluster.Node(3)], LostNodes.Awaited(_cluster.State, seen));
        Assert.Equal(isFenced, LostNodes.Decide(_cluster.State, seen, ManagerSettings.Default).Any());
        Assert.NotEmpty(LostNodes.Decide(_cluster.State, seen with { WithoutPower = [Cluster.Node(3)] }, ManagerSettings.Default));
    }

    [Fact]
    public void A_node_that_was_offline_in_a_restored_backup_has_its_time_to_join_before_it_is_fenced()
    {
        _cluster.Kill(3);
        _cluster.Run().Give(new MarkRestore());
        var time = Grace + ManagerSettings.Default.QuorumTimeout;
        IEnumerable<StartFence> Fences(TimeSpan ledFor) => LostNodes.Decide(_cluster.State, _cluster.Seen() with { Now = Now, LeadingSince = Now - ledFor }, ManagerSettings.Default).OfType<StartFence>();

        Assert.Empty(Fences(time - Moment));
        Assert.Single(Fences(time));
    }

    [Fact]
    public void Without_a_tolerance_a_node_that_was_downed_is_lost_at_once() =>
        Assert.Single(Lost(leftFor: TimeSpan.Zero, ledFor: TimeSpan.Zero, downed: true));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_node_with_a_restarting_daemon_is_lost_when_its_restart_lease_expires(bool downed)
    {
        var ttl = TimeSpan.FromMinutes(1);
        Assert.Empty(Lost(leftFor: ttl - Moment, ledFor: Grace * 10, downed, restartTtl: ttl));
        Assert.Single(Lost(leftFor: ttl, ledFor: Grace * 10, downed, restartTtl: ttl));
    }

    [Fact]
    public void A_node_that_reads_off_while_it_is_waited_for_is_lost_at_once()
    {
        Assert.Single(Lost(leftFor: TimeSpan.Zero, ledFor: TimeSpan.Zero, restartTtl: TimeSpan.FromMinutes(1), isOff: true));
        Assert.Empty(Lost(leftFor: TimeSpan.Zero, ledFor: TimeSpan.Zero, restartTtl: TimeSpan.FromMinutes(1)));
    }

    [Fact]
    public void A_CRM_never_declares_its_own_host_lost()
    {
        var self = Cluster.Node(3);
        var seen = _cluster.Seen() with { Now = Now, Epoch = new(1, self, 1) };
        seen = seen with
        {
            Members = seen.Members.Remove(self),
            HeardAt = seen.HeardAt.Clear(),
            Absences = seen.Absences.SetItem(self, new Absence(TimeSpan.Zero, Downed: true)),
        };

        Assert.Empty(LostNodes.Decide(_cluster.State, seen, _cluster.Manager));
        Assert.Single(
            LostNodes.Decide(_cluster.State, seen with { Epoch = new(1, Cluster.Node(1), 1) }, _cluster.Manager));
    }

    [Fact]
    public void A_member_is_silent_only_while_the_CRM_could_have_heard_it()
    {
        var (node, limit) = (Cluster.Node(3), ManagerSettings.Default.SilenceLimit);
        var seen = _cluster.Seen() with { Now = Now };
        seen = seen with { HeardAt = seen.HeardAt.SetItem(node, TimeSpan.Zero) };

        Assert.False((seen with { ListeningSince = Now - limit + Moment }).IsSilent(node, limit));
        Assert.True((seen with { ListeningSince = Now - limit }).IsSilent(node, limit));
    }

    [Theory]
    [InlineData(34.9, false)]
    [InlineData(35, true)]
    public void A_downed_node_is_lost_after_the_tolerance(double seconds, bool isLost) => Assert.Equal(
        isLost,
        Lost(TimeSpan.FromSeconds(seconds), ledFor: TimeSpan.Zero, downed: true, tolerance: TimeSpan.FromSeconds(35))
            .Any());

    [Fact]
    public void Only_awaited_nodes_are_checked()
    {
        var seen = _cluster.Seen();
        Assert.Empty(LostNodes.Awaited(_cluster.State, seen));
        seen = seen with { Members = seen.Members.Remove(Cluster.Node(3)) };
        Assert.Equal([Cluster.Node(3)], LostNodes.Awaited(_cluster.State, seen));
        Assert.Empty(LostNodes.Awaited(_cluster.State, seen with { WithoutPower = [Cluster.Node(3)] }));
    }

    [Fact]
    public void Status_says_what_the_proof_of_a_lost_node_waits_for()
    {
        var boot = _cluster.State.Nodes[Cluster.Node(3)].Admitted!.Value;
        var bare = new NodeRecord(Cluster.Node(3), "", NodeCondition.Lost) { Admitted = boot };
        var armed = bare with { Terms = new LeaseTerms(TimeSpan.FromSeconds(7), TimeSpan.FromSeconds(3), IsArmed: true) };

        Assert.Equal("under way", LostNodes.WaitsFor(armed with { Fence = new FenceAttempt(boot, 7, Open: true) }, isMember: false));
        Assert.Equal("waits for its self-fence bound", LostNodes.WaitsFor(armed, isMember: false));
        Assert.StartsWith("pve3 has neither a fence device nor an armed watchdog: make sure", LostNodes.WaitsFor(bare, isMember: false), StringComparison.Ordinal);
        // Its watchdog stays armed in a disarmed cluster.
        Assert.StartsWith("pve3 has no fence device, and its watchdog is no proof", LostNodes.WaitsFor(armed with { LeaseFreeSince = 5 }, isMember: false), StringComparison.Ordinal);
        var back = armed with { Proof = new Proof(boot, ProofKind.Device, "bmc", 6) };
        Assert.Equal("not fenced while it is reachable", LostNodes.WaitsFor(back, isMember: true));
    }

    private IEnumerable<LoseNode> Lost(
        TimeSpan leftFor, TimeSpan ledFor, bool downed = false, TimeSpan? restartTtl = null, bool isOff = false,
        TimeSpan tolerance = default)
    {
        var left = Cluster.Node(3);
        var seen = _cluster.Seen();
        seen = seen with
        {
            Now = Now,
            LeadingSince = Now - ledFor,
            Members = seen.Members.Remove(left),
            WithoutPower = isOff ? [left] : [],
            Absences = seen.Absences.SetItem(left, new Absence(Now - leftFor, downed)),
        };
        var node = _cluster.State.Nodes[left];
        var state = restartTtl is { } ttl ? _cluster.State.With(node with { Terms = node.Terms with { NodeTtl = ttl, RestartsAt = TimeSpan.Zero } }) : _cluster.State;
        return LostNodes.Decide(state, seen, _cluster.Manager with { SilentGrace = tolerance }).OfType<LoseNode>();
    }
}
