using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Tests.Log;

public sealed class RestorationTests
{
    [Fact]
    public void The_backup_of_another_node_keeps_its_entries_and_votes_only_once_an_operator_goes_on_with_it()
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
}
