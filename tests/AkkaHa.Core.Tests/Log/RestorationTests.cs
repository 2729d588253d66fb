using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Tests.Log;

public sealed class RestorationTests
{
    [Fact]
    public void The_backup_of_another_node_keeps_its_entries_and_votes_only_after_an_operator_accepts_it()
    {
        var voters = Enumerable.Range(1, 3).Select(n => new Voter(new NodeName(FormattableString.Invariant($"pve{n}")), new Guid(n, 0, 0, new byte[8]), n)).ToList();
        var epoch = new Epoch(1, voters[0].Node, 1);
        ImmutableArray<LogEntry> entries = [new(0, epoch, new Genesis(Guid.Empty, voters.ToImmutableSortedDictionary(v => v.Node, v => v))), new(1, epoch, new NoOp())];
        JournalEvent[] backup =
        [
            new ReplicaCreated(voters[0].Replica), new ReplicaStarted(1), new Promised(epoch),
            new EntriesAppended(epoch, entries, 1, ImmutableSortedDictionary<NodeName, Acknowledgement>.Empty),
        ];
        Replica OnPve3(IEnumerable<JournalEvent> journal) => Replica.Recover(voters[2].Node, LogSettings.Default, journal);

        var restored = OnPve3([.. backup, .. Restoration.Of(OnPve3(backup), before: null)]);

        Assert.Equal(entries, restored.Log.Entries);
        Assert.Equal(LearnerReason.RolledBack, restored.Learns);
        Assert.Null(restored.Pardon(generation: 1).Next.Learns);
    }

    [Fact]
    public void The_only_voter_keeps_its_generation_over_an_older_backup_and_leads_once_an_operator_begins_another()
    {
        var world = new LogWorld(LogSettings.Default, ["pve1", "pve2", "pve3"]);
        var pve1 = world.Nodes[new NodeName("pve1")];
        foreach (var node in world.Nodes.Values)
            world.StartReplica(node);
        Lead(world, pve1, epoch: 1);
        JournalEvent[] backup = [.. pve1.Durable];
        Lead(world, pve1, epoch: 10, new ForcedGeneration(2, [pve1.Name]));

        var restored = Restored(backup, pve1.Replica!);
        Assert.Equal((2, LearnerReason.RolledBack), (restored.KnownConfiguration.Generation, restored.Learns));

        // The log forks here, so the test continues in a world that has not seen the lost entries.
        var later = new LogWorld(LogSettings.Default, ["pve1"]);
        var again = later.Nodes[pve1.Name];
        again.Durable.AddRange(restored.Pardon(generation: 3).Next.Condense());
        later.StartReplica(again);
        Lead(later, again, epoch: 20, new ForcedGeneration(3, [pve1.Name]));
        Lead(later, again, epoch: 21);
        Assert.Equal(LeaderPhase.Leading, again.Leader!.Phase);
    }

    [Fact]
    public void A_restore_that_disarms_is_remembered_until_a_generation_has_begun_disarmed()
    {
        var world = new LogWorld(LogSettings.Default, ["pve1"]);
        var pve1 = world.Nodes[new NodeName("pve1")];
        world.StartReplica(pve1);
        Lead(world, pve1, epoch: 1);
        var backup = Replica.Recover(pve1.Name, LogSettings.Default, pve1.Durable);
        var restored = Restoration.Of(backup, before: null, disarms: true).Aggregate(backup, (replica, e) => replica.Apply(e));

        var later = new LogWorld(LogSettings.Default, ["pve1"]);
        var again = later.Nodes[pve1.Name];
        again.Durable.AddRange(restored.Pardon(generation: 2).Next.Condense());
        later.StartReplica(again);
        Assert.True(again.Replica!.Disarms);

        Lead(later, again, epoch: 20, new ForcedGeneration(2, [pve1.Name]) { Disarms = true });

        Assert.Contains(again.Replica!.Log.Entries, entry => entry.Command is SetConfiguration { Disarms: true });
        Assert.False(again.Replica.Disarms);
    }

    [Fact]
    public void The_only_voter_keeps_its_vote_if_the_backup_has_it_and_reuses_no_epoch()
    {
        var world = new LogWorld(LogSettings.Default, ["pve1"]);
        var pve1 = world.Nodes[new NodeName("pve1")];
        world.StartReplica(pve1);
        Lead(world, pve1, epoch: 1);
        JournalEvent[] backup = [.. pve1.Durable];
        Lead(world, pve1, epoch: 5);

        var restored = Restored(backup, pve1.Replica!);

        Assert.Null(restored.Learns);
        Assert.Equal(6, restored.PromisedEpoch.Number);
        Assert.IsType<MarkRestore>(restored.Log.Entries.Last().Command);
    }

    [Fact]
    public void The_only_voter_continues_above_the_epochs_of_a_lost_journal()
    {
        var world = new LogWorld(LogSettings.Default, ["pve1"]);
        var pve1 = world.Nodes[new NodeName("pve1")];
        world.StartReplica(pve1);
        Lead(world, pve1, epoch: 1);
        var backup = Replica.Recover(pve1.Name, LogSettings.Default, pve1.Durable);
        var now = new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

        Assert.InRange(EpochAt(now), 1_000_000, EpochAt(now.AddDays(1)) - 1_000);

        long EpochAt(DateTimeOffset time) =>
            Restoration.Of(backup, before: null, mayOthersVote: false, now: time).OfType<Promised>().Single().Epoch.Number;
    }

    [Theory]
    [InlineData(true, LearnerReason.RolledBack)]
    [InlineData(false, null)]
    internal void The_only_voter_keeps_its_vote_after_journal_loss_only_if_no_other_node_can_have_one(
        bool mayOthersVote, LearnerReason? learns)
    {
        var world = new LogWorld(LogSettings.Default, ["pve1"]);
        var pve1 = world.Nodes[new NodeName("pve1")];
        world.StartReplica(pve1);
        Lead(world, pve1, epoch: 1);
        var backup = Replica.Recover(pve1.Name, LogSettings.Default, pve1.Durable);

        var restored = Restoration.Of(backup, before: null, mayOthersVote).Aggregate(backup, (replica, e) => replica.Apply(e));

        Assert.Equal(learns, restored.Learns);
        // The journal of the first restore knows no more than the one that was lost.
        Assert.Equal(learns, Restoration.Of(backup, restored, mayOthersVote).Aggregate(backup, (replica, e) => replica.Apply(e)).Learns);
    }

    [Theory]
    [InlineData(0, true, null)]
    [InlineData(1, false, null)]
    [InlineData(1, true, LearnerReason.RolledBack)]
    internal void A_voter_of_another_cluster_permanently_loses_its_vote_when_it_learns_of_a_newer_generation_after_downtime(
        int newer, bool wasOff, LearnerReason? learns)
    {
        var world = new LogWorld(LogSettings.Default, ["pve1"]);
        var pve1 = world.Nodes[new NodeName("pve1")];
        world.StartReplica(pve1);
        Lead(world, pve1, epoch: 1);
        var replica = Replica.Recover(pve1.Name, LogSettings.Default, pve1.Durable);
        var other = replica.Configuration! with { ClusterId = new Guid(7, 0, 0, new byte[8]), Generation = replica.Configuration.Generation + newer };

        var heard = replica.Hear(other, wasOff);

        Assert.Equal(learns, Replica.Recover(pve1.Name, LogSettings.Default, [.. pve1.Durable, .. heard.Persist]).Learns);
    }

    private static void Lead(LogWorld world, LogNode node, long epoch, ForcedGeneration? forced = null)
    {
        world.Campaign(node, new Epoch(epoch, node.Name, 1), [.. world.Nodes.Keys], forced);
        world.Settle();
    }

    private static Replica Restored(JournalEvent[] backup, Replica before) =>
        Replica.Recover(before.Node, LogSettings.Default, [.. backup, .. Restoration.Of(Replica.Recover(before.Node, LogSettings.Default, backup), before)]);
}
