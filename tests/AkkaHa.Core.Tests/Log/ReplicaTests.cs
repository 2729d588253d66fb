using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Tests.Log;

public class ReplicaTests
{
    private static readonly NodeName Node = new("pve1");
    private static readonly Epoch First = new(1, Node, 1);

    [Fact]
    public void A_replica_answers_nothing_before_its_start_is_counted()
    {
        var recovered = Replica.Recover(Node, LogSettings.Default, []);

        Assert.Throws<InvariantViolation>(() => recovered.Step(new Prepare(new RequestHeader(Node, First, ConfigurationVersion.None, null))));
    }

    [Fact]
    public void A_replica_recovers_its_state_from_the_journal()
    {
        var world = new LogWorld(LogSettings.Default, "pve1", "pve2");
        foreach (var node in world.Nodes.Values)
            world.StartReplica(node);
        world.Campaign(world["pve1"], First, [.. world.Nodes.Keys]);
        while (world.Wire.Count > 0)
        {
            var envelope = world.Wire[0];
            world.Wire.RemoveAt(0);
            world.Deliver(envelope);
            world.Sync(world.Nodes[envelope.To]);
        }
        var live = world["pve2"].Replica!;

        var recovered = Replica.Recover(live.Node, LogSettings.Default, world["pve2"].Durable);

        Assert.Equal((live.Id, live.StartCounter, live.PromisedEpoch, live.AcceptedEpoch), (recovered.Id, recovered.StartCounter, recovered.PromisedEpoch, recovered.AcceptedEpoch));
        Assert.Equal(live.Log.Entries, recovered.Log.Entries);
        Assert.Equal(live.Configuration, recovered.Configuration);
        Assert.True(recovered.CommitIndex <= live.CommitIndex);
    }

    [Fact]
    public void A_replica_copied_from_another_node_may_be_reset_and_the_original_may_not()
    {
        var original = Replica.Recover(Node, LogSettings.Default, []).Start(LogWorld.ReplicaId(1)).Next;
        var voters = new Configuration(1, 0, new[] { new Voter(Node, original.Id, 1), new Voter(new NodeName("pve2"), LogWorld.ReplicaId(2), 1) }.ToImmutableSortedDictionary(v => v.Node, v => v));
        JournalEvent[] journal = [new ReplicaCreated(original.Id), new ReplicaStarted(1), new ConfigurationHeard(voters)];

        Assert.Equal(LogWorld.ReplicaId(3), Reset(new NodeName("pve2")));
        Assert.Equal(original.Id, Reset(Node));

        Guid Reset(NodeName node) => Replica.Recover(node, LogSettings.Default, journal)
            .Reset(new ResetReplica(new RequestHeader(Node, First, new ConfigurationVersion(0, 0), null), original.Id), LogWorld.ReplicaId(3)).Next.Id;
    }

    [Fact]
    public void A_journal_without_its_beginning_is_cut_off()
    {
        Assert.False(Replica.IsCutOff([]));
        Assert.False(Replica.IsCutOff([new ReplicaCreated(LogWorld.ReplicaId(1)), new ReplicaStarted(1)]));
        Assert.True(Replica.IsCutOff([new ReplicaStarted(2)]));
    }

    [Fact]
    public void A_replica_that_has_lost_entries_does_not_vote_until_it_is_reset()
    {
        var replica = Replica.Recover(Node, LogSettings.Default, []);
        Assert.Equal((false, Guid.Empty), (replica.IsSound, replica.Candidate));
        replica = replica.Start(LogWorld.ReplicaId(1)).Next;
        Assert.Equal((true, replica.Id), (replica.IsSound, replica.Candidate));
        replica = replica.Apply(new ReplicaDemoted(new Acknowledgement(replica.Id, First, 5)));
        Assert.Equal((false, Guid.Empty), (replica.IsSound, replica.Candidate));
    }

    [Fact]
    public void A_gap_in_the_journal_is_a_disk_fault_and_is_not_skipped()
    {
        JournalEvent[] events =
        [
            new ReplicaCreated(LogWorld.ReplicaId(1)),
            new ReplicaStarted(1),
            new Promised(First),
            new EntriesAppended(First, [new LogEntry(1, First, new NoOp())], -1, ImmutableSortedDictionary<NodeName, Acknowledgement>.Empty),
        ];

        var violation = Assert.Throws<InvariantViolation>(() => Replica.Recover(Node, LogSettings.Default, events));
        Assert.Equal("The log ends with entry -1, and entry 1 was to follow: there would be a gap.", violation.Message);
    }

    [Fact]
    public void A_snapshot_above_what_is_committed_is_refused()
    {
        var replica = Replica.Recover(Node, LogSettings.Default, []).Start(LogWorld.ReplicaId(1)).Next;

        Assert.Throws<InvariantViolation>(() => replica.TakeSnapshot(0, History.Empty));
    }

    [Fact]
    public void A_replica_whose_start_counter_is_below_the_configured_one_is_not_a_voter()
    {
        var replica = Replica.Recover(Node, LogSettings.Default, []).Start(LogWorld.ReplicaId(1)).Next;
        var named = new Voter(Node, replica.Id, 5);

        var step = replica.Step(new Prepare(new RequestHeader(Node, First, new ConfigurationVersion(1, 0), named)));

        Assert.Empty(step.Persist);
        Assert.Equal(new Refusal.NotAVoter(LearnerReason.RolledBack), Assert.IsType<Refused>(step.ThenSend[0].Reply).Why);
    }
}
