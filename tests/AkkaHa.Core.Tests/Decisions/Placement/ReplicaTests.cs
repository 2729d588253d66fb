using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Tests.Decisions.Placement;

/// <summary>A guest on pve1 with replicas on pve2 and pve3, each of which is overdue after an hour.</summary>
public sealed class ReplicaTests
{
    private const int Month = 30 * 24 * 60;

    private readonly Cluster _cluster = new(3);

    [Theory]
    [InlineData(10, 5, null, "pve3")]
    [InlineData(5, 10, null, "pve2")]
    [InlineData(Month, 10, null, "pve3")]
    [InlineData(Month, 61, null, null)]
    [InlineData(Month, 61, 90, "pve3")]
    [InlineData(20, 10, 5, null)]
    public void A_failover_takes_the_newest_replica_within_the_limit(int second, int third, int? rpo, string? node)
    {
        Replicate(second, third, rpo);
        var round = new PlacementRound(_cluster.State, _cluster.Seen(), _cluster.Settings);
        Assert.Equal(node, FailoverForecast.Of(_cluster.State, round).Single().Target?.Value);

        _cluster.Kill(1);

        Assert.Equal(node, _cluster.Run().Where(1));
    }

    [Fact]
    public void The_verdict_says_which_writes_a_failover_loses()
    {
        Replicate(10, 5, rpo: null);

        var identity = Assert.Single(_cluster.Verdicts()).Answers[^1];

        Assert.Equal(Reasons.ReplicaLags, identity.Reason);
        Assert.Contains("on pve3", identity.Text, StringComparison.Ordinal);
        Answer[] gaps = [new(Reasons.WatchdogOnly, null), identity with { Age = null }];
        var verdict = new GuestVerdict(Cluster.Vm(1), null, [new(Reasons.Armed, TimeSpan.Zero), .. gaps]);
        Assert.Equal(gaps, verdict.Brief().Gaps);
    }

    [Fact]
    public void The_printed_limit_lets_an_overdue_replica_fail_over()
    {
        Replicate(Month, Month, rpo: null);
        _cluster.Kill(1);
        Assert.Contains("akkaha set vm:1 --rpo 721h", _cluster.Run().Blocker(1)!.Describe(), StringComparison.Ordinal);

        _cluster.Give(new SetResource(_cluster[1].Definition with { Rpo = TimeSpan.FromHours(721) }));

        Assert.NotNull(_cluster.Run().Where(1));
    }

    [Fact]
    public void The_time_since_the_failure_does_not_count_as_data_loss()
    {
        Replicate(10, 10, rpo: 15);
        _cluster.Lose(1);
        _cluster.Change(state => state.With(_cluster[1] with { AwaySince = _cluster.Clock }));
        _cluster.Run().Clock += TimeSpan.FromHours(3);

        _cluster.SwitchOff(1);

        Assert.NotNull(_cluster.Run().Where(1));
    }

    [Fact]
    public void An_overdue_replica_is_a_problem_and_no_obstacle_to_a_move()
    {
        Replicate(Month, 10, rpo: null);

        var problem = Assert.Single(ReplicaLag.Problems(_cluster.State, _cluster.Seen()));

        Assert.Contains("replica on pve2 is overdue", problem.Text, StringComparison.Ordinal);
        Assert.Null(_cluster.Refusal(new MoveResource(Cluster.Vm(1), Cluster.Node(2), MoveKind.Relocate, "a test")));
    }

    [Fact]
    public void No_replica_is_chosen_while_the_node_with_the_newest_disks_is_online()
    {
        Replicate(10, 10, rpo: null);
        var (seen, owner) = (_cluster.Seen(), Cluster.Node(1));
        var report = seen.Reports[owner] with { Problems = [new(ProblemKinds.HypervisorDown, "pve1", "no quorum")] };
        seen = seen with { Reports = seen.Reports.SetItem(owner, report) };

        var refusal = new PlacementRound(_cluster.State, seen, _cluster.Settings).Refusal(_cluster[1], Cluster.Node(2));

        Assert.Contains("akkaha fence off pve1", refusal, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(10, null, true)]
    [InlineData(61, null, false)]
    [InlineData(1, 5, false)]
    [InlineData(30, 20, false)]
    [InlineData(10, 20, true)]
    public void A_guest_returns_only_while_its_replication_works(int syncedMinutes, int? failedMinutes, bool returns)
    {
        Replicate(syncedMinutes, 10, rpo: null);
        var guest = _cluster[1] with
        {
            ReturnTo = Cluster.Node(2),
            FailedNodes = failedMinutes is null ? [] : [Cluster.Node(2)],
            FailedAt = _cluster.Clock.AddMinutes(-failedMinutes ?? 0),
        };

        var commands = Evacuation.Decide(_cluster.State.With(guest), _cluster.Seen(), _cluster.Settings);

        Assert.Equal(returns, commands.Any());
    }

    [Theory]
    [InlineData(0, "pve2")]
    [InlineData(2, null)]
    public void After_a_power_cut_of_the_site_a_replica_ages_only_while_its_guest_ran(int hoursRun, string? node)
    {
        _cluster.Give(new RaiseFeatureLevel(FeatureLevel.Current));
        Replicate(5, 10, rpo: null);
        _cluster.Operate(1, 1, operation: null);
        _cluster.Run();
        _cluster.Clock += TimeSpan.FromHours(hoursRun);
        _cluster.Run();

        _cluster.Clock += TimeSpan.FromHours(5);
        _cluster.Give(new LoseNode(_cluster.State.Nodes[Cluster.Node(1)].Admitted!.Value, "it was never seen")
        {
            At = _cluster.Clock,
            IsUntimed = true,
        });
        _cluster.SwitchOff(1);

        Assert.Equal(node, _cluster.Run().Where(1));
    }

    private void Replicate(int secondMinutes, int thirdMinutes, int? rpo)
    {
        var guest = Cluster.Definition(1) with
        {
            Driver = new(DriverDefinition.Proxmox) { Source = Cluster.Node(1), Content = DriverDefinition.Replicated },
            Rpo = rpo is { } minutes ? TimeSpan.FromMinutes(minutes) : null,
        };
        var synced = new Dictionary<NodeName, DateTimeOffset>
        {
            [Cluster.Node(2)] = _cluster.Clock.AddMinutes(-secondMinutes),
            [Cluster.Node(3)] = _cluster.Clock.AddMinutes(-thirdMinutes),
        };
        _cluster.Amend = report => !synced.TryGetValue(report.Session.Node, out var at) ? report : report with
        {
            Replicas = report.Replicas.Add(guest.Id, at),
            ReplicaDeadlines = report.ReplicaDeadlines.Add(guest.Id, at.AddHours(1)),
        };
        _cluster.Add(1, guest, on: 1).Run();
    }
}
