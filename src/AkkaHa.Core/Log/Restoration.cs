using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Log;

/// <summary>
/// What a replica writes first that an operator has restored. It has forgotten what it acknowledged since the backup, so it has no vote: a majority that is
/// there gives it one anew, and where none is left, an operator goes on with it (<c>quorum expected</c>).
/// </summary>
internal static class Restoration
{
    /// <summary>The events that come behind those of the backup.</summary>
    /// <param name="backup">The replica as the backup has it.</param>
    /// <param name="before">The one whose place it takes; null if there is none, or none that can be read.</param>
    /// <param name="mayOthersVote">Whether the settings let another node vote.</param>
    /// <param name="disarms">Whether a cluster that goes on with the backup begins disarmed.</param>
    /// <param name="now">The time of the restore.</param>
    public static ImmutableArray<JournalEvent> Of(
        Replica backup, Replica? before, bool mayOthersVote = true, bool disarms = false, DateTimeOffset now = default)
    {
        var events = ImmutableArray.CreateBuilder<JournalEvent>();
        var voters = backup.Configuration;
        if (voters?.VoterOn(backup.Node) is { } named && named.Replica != backup.Id)
        {
            // It was made on another node. From here on it stands for an old state of this node's replica, so that an operator can go on with it.
            events.AddRange(backup.Condense().Select(e => e switch
            {
                ReplicaCreated => new ReplicaCreated(named.Replica),
                ReplicaStarted => new ReplicaStarted(Math.Max(backup.StartCounter, named.StartCounter)),
                _ => e,
            }));
            backup = events.Aggregate(backup, (replica, e) => replica.Apply(e));
        }

        if (before?.Committed is { } newer && newer.ClusterId == voters?.ClusterId && newer.Version > voters.Version)
        {
            voters = newer.VoterOn(backup.Node) is null ? newer : newer with { Voters = newer.Voters.SetItem(backup.Node, new Voter(backup.Node, backup.Id, 0)) };
            events.Add(new ConfigurationHeard(voters));
        }

        if (voters is null)
            return events.ToImmutable();
        // Whoever has the only vote has acknowledged nothing to others. But a log that lacks the newest voters can be led only in a new generation.
        var hadOnlyVote = voters.Voters.Count == 1 && voters.VoterOn(backup.Node) is not null && backup.Log.Knows(voters);
        // Only the journal that is replaced tells that nobody has got a vote since the backup, and not one that has forgotten something itself.
        var replaced = before?.Configuration?.ClusterId == voters.ClusterId ? before : null;
        if (hadOnlyVote && (replaced is { Learns: null } || !mayOthersVote))
            events.AddRange(Marked(backup, replaced?.PromisedEpoch.Number ?? AboveLostEpochs(now), disarms));
        else
            events.Add(new ReplicaDemoted(new Acknowledgement(backup.Id, backup.AcceptedEpoch, backup.Log.LastIndex)) { Disarms = disarms });
        return events.ToImmutable();
    }

    // The heartbeat areas and the nodes' freeze permits hold the epochs of the lost journal, and ignore lower ones.
    private static long AboveLostEpochs(DateTimeOffset now) => now.ToUnixTimeSeconds() / TimeSpan.SecondsPerMinute;

    /// <summary>
    /// Writes down, in an epoch of its own, that entries are missing. The next CRM commits that before it decides anything. A new generation would do
    /// the same, but it would also overrule a living cluster that this node knows nothing of.
    /// </summary>
    /// <param name="backup">The replica as the backup has it.</param>
    /// <param name="led">The last epoch that it has led since; the owner records beside the disks hold it.</param>
    /// <param name="disarms">Whether the cluster is disarmed with it.</param>
    private static ImmutableArray<JournalEvent> Marked(Replica backup, long led, bool disarms)
    {
        var epoch = new Epoch(Math.Max(backup.PromisedEpoch.Number, led) + 1, backup.Node, ProcessUid: 0);
        var mark = new LogEntry(backup.Log.LastIndex + 1, epoch, new MarkRestore { VoidsOrders = true, Disarms = disarms });
        return [new Promised(epoch), new EntriesAppended(epoch, [mark], backup.CommitIndex, backup.Remembered)];
    }
}
