using System.Collections.Immutable;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Log;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Membership;

/// <summary>
/// An operator begins a new generation with voters whose logs lack committed entries. The nodes may run more guests,
/// and be in other states, than the log shows.
/// </summary>
public class NewGenerationTests
{
    private static readonly ImmutableSortedSet<NodeName> _off = [Cluster.Node(1), Cluster.Node(2), Cluster.Node(3)];
    private readonly Cluster _cluster = new(5);

    [Fact]
    public void Two_survivors_never_begin_the_same_generation_and_the_later_one_counts()
    {
        var clock = new DateTimeOffset(2026, 12, 21, 3, 0, 0, TimeSpan.Zero);
        var first = NewGeneration.Number(1, clock);

        Assert.True(NewGeneration.Number(1, clock.AddSeconds(1)) > first);
        Assert.Equal(first + 1, NewGeneration.Number(first, clock.AddYears(-10)));
    }

    [Fact]
    public void Votes_cannot_be_forced_while_a_majority_is_present()
    {
        Assert.NotNull(NewGeneration.Refuse(FormationStanding.Quorate));
        Assert.Null(NewGeneration.Refuse(FormationStanding.Forming));
    }

    [Fact]
    public void A_replica_that_has_lost_entries_votes_only_if_no_other_is_left()
    {
        var alone = ForcedGeneration.Of(_cluster.State.Configuration!, [.. _off, Cluster.Node(4)], DateTimeOffset.UnixEpoch);
        Assert.True(alone.Pardons(Cluster.Node(5), LearnerReason.RolledBack));
        Assert.False(alone.Pardons(Cluster.Node(5), LearnerReason.OtherReplica));
        Assert.False(ForcedGeneration.Of(_cluster.State.Configuration!, _off, DateTimeOffset.UnixEpoch).Pardons(Cluster.Node(5), LearnerReason.RolledBack));
    }

    [Fact]
    public void A_guest_started_by_a_lost_commit_is_found_before_it_is_started_again()
    {
        _cluster.Add(1, on: 1).Run();
        // Moved from pve1 to pve5 by entries that pve4 and pve5 never got.
        _cluster.RunByHand(1, node: 5);
        Begin();
        foreach (var node in new[] { 1, 2, 3 })
            _cluster.Kill(node);

        // The new CRM has not heard pve5 yet.
        var seen = _cluster.Seen();
        seen = seen with { Reports = seen.Reports.Remove(Cluster.Node(5)) };
        Assert.DoesNotContain(Manager.Decide(_cluster.State, seen, ManagerSettings.Default), c => c is PlaceStart);
        var starts = _cluster.Starts.Count;
        _cluster.Run();
        Assert.Equal("pve5", _cluster.Where(1));
        Assert.Equal(starts, _cluster.Starts.Count);
    }

    [Fact]
    public void Excluded_voters_are_reported_as_unaware_until_each_has_rejoined()
    {
        Begin();
        Assert.Equal(_off, _cluster.State.LeftOut);
        _cluster.Kill(1);
        _cluster.PowerOn(Cluster.Node(1));
        _cluster.Run();
        Assert.Equal(_off.Remove(Cluster.Node(1)), _cluster.State.LeftOut);
    }

    [Fact]
    public void Time_does_not_prove_a_node_dead_that_may_have_seen_a_lost_disarming()
    {
        Begin();
        Assert.All([4, 5], node => Assert.NotNull(Node(node).LeaseFreeSince));
        // The excluded voters are off, according to a device or the operator.
        Assert.All([1, 2, 3], node => Assert.Null(Node(node).LeaseFreeSince));
        var rule = Assert.Single(Disarming.Unacknowledged(_cluster.State, _cluster.Seen()), r => r.Session.Node == Cluster.Node(5));
        Assert.True(rule.IsArmed);
    }

    [Fact]
    public void An_offline_node_is_proven_off_again_because_a_lost_commit_may_have_readmitted_it()
    {
        _cluster.Add(1, on: 1).Run();
        _cluster.Kill(5);
        _cluster.Run();
        Assert.Equal(NodeCondition.Offline, Node(5).Condition);
        Begin([Cluster.Node(1), Cluster.Node(2)]);
        _cluster.Kill(1);
        _cluster.Kill(2);

        Assert.Equal(NodeCondition.Lost, Node(5).Condition);
        _cluster.Run();
        Assert.Equal(ActualState.Fence, _cluster[1].Actual);
        _cluster.Give(new ProveBoot(new Proof(Node(5).Admitted!.Value, ProofKind.Device, "bmc", Node(5).DenialIndex!.Value)));
        _cluster.Run();
        Assert.Equal("pve3", _cluster.Where(1));
    }

    [Fact]
    public void The_first_epoch_exceeds_those_that_only_other_voters_have_promised()
    {
        var known = new Epoch(7, Cluster.Node(4), 1);
        Assert.True(new Epoch(NewGeneration.FirstEpoch(known, generation: 1), Cluster.Node(4), 2) > new Epoch(7 + 100_000, Cluster.Node(5), 9));
    }

    [Fact]
    public void A_backup_that_is_restored_again_begins_above_the_epochs_of_all_generations_since()
    {
        var (backup, clock) = (new Epoch(7, Cluster.Node(4), 1), new DateTimeOffset(2026, 12, 21, 3, 0, 0, TimeSpan.Zero));
        var first = NewGeneration.FirstEpoch(backup, NewGeneration.Number(1, clock));
        var second = NewGeneration.FirstEpoch(backup with { Number = first + 100 }, NewGeneration.Number(1, clock.AddMinutes(1)));

        Assert.True(NewGeneration.FirstEpoch(backup, NewGeneration.Number(1, clock.AddMinutes(2))) > second + 100_000);
    }

    [Fact]
    public void The_only_voter_continues_with_a_restored_log_once_all_other_nodes_are_declared_dead()
    {
        var (self, three) = (Cluster.Node(1), _cluster.State.Configuration!);
        var alone = three with { Voters = three.Voters.RemoveRange(three.Voters.Keys.Where(n => n != self)) };
        string? Refusal(bool isRolledBack, int votes, params int[] dead) => NewGeneration.Refuse(self, isRolledBack, _off, alone, votes, [.. dead.Select(Cluster.Node)]);

        Assert.Null(Refusal(isRolledBack: true, votes: 1, 2, 3));
        Assert.EndsWith("akkaha quorum expected 1 --dead pve2,pve3", Refusal(isRolledBack: true, votes: 1, 2), StringComparison.Ordinal);
        Assert.NotNull(Refusal(isRolledBack: true, votes: 1, 1, 2, 3));
        Assert.NotNull(Refusal(isRolledBack: true, votes: 2, 2, 3));
        Assert.NotNull(Refusal(isRolledBack: false, votes: 1, 2, 3));
    }

    [Fact]
    public void A_node_declared_dead_is_lost_at_once_and_its_guests_wait_only_for_the_proof()
    {
        _cluster.Add(1, on: 1).Run();
        Begin([Cluster.Node(1)]);
        _cluster.CutOff(1);
        var seen = _cluster.Seen() with { Epoch = new(1, Cluster.Node(2), 1) };
        seen = seen with { LeadingSince = seen.Now, HostUptime = TimeSpan.Zero, Absences = seen.Absences.Clear() };

        _cluster.Give(Assert.Single(Manager.Decide(_cluster.State, seen, ManagerSettings.Default).OfType<LoseNode>()));
        _cluster.Run();
        Assert.Equal((NodeCondition.Lost, ActualState.Fence), (Node(1).Condition, _cluster[1].Actual));
        _cluster.SwitchOff(1);
        _cluster.Run();
        Assert.Equal(ActualState.Started, _cluster[1].Actual);
    }

    [Fact]
    public void A_node_declared_dead_that_has_since_rejoined_gets_its_grace_period()
    {
        Begin([Cluster.Node(1)]);
        _cluster.CutOff(1);

        Assert.Empty(Manager.Decide(_cluster.State, _cluster.Seen(), ManagerSettings.Default).OfType<LoseNode>());
    }

    [Fact]
    public void A_change_of_voters_within_a_generation_puts_no_guest_in_doubt()
    {
        _cluster.Add(1, on: 1).Run();
        var before = _cluster[1];
        _cluster.Give(new SetConfiguration(1, _cluster.State.Configuration!.Voters.Remove(Cluster.Node(5))));
        Assert.Equal(before, _cluster[1]);
        Assert.Null(Node(4).LeaseFreeSince);
    }

    private NodeRecord Node(int number) => _cluster.State.Nodes[Cluster.Node(number)];

    private void Begin(ImmutableSortedSet<NodeName>? off = null)
    {
        _cluster.Give(new SetConfiguration(2, _cluster.State.Configuration!.Voters.RemoveRange(off ?? _off)));
        _cluster.Give(new NoOp());
    }
}
