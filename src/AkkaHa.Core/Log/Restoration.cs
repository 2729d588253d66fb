using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Log;

/// <summary>
/// The first events of a replica that an operator has restored. It has lost what it acknowledged since the backup, so
/// it has no vote until a majority gives it one, or an operator continues from it (<c>quorum expected</c>).
/// </summary>
internal static class Restoration
{
    /// <summary>The events to append to the backup's journal.</summary>
    /// <param name="backup">The replica in the backup.</param>
    /// <param name="before">The replica that it replaces; null if that is missing or unreadable.</param>
    /// <param name="mayOthersVote">Whether the settings let another node vote.</param>
    /// <param name="disarms">Whether a cluster that continues from the backup starts disarmed.</param>
    /// <param name="now">The time of the restore.</param>
    public static ImmutableArray<JournalEvent> Of(
        Replica backup, Replica? before, bool mayOthersVote = true, bool disarms = false, DateTimeOffset now = default)
    {
        var events = ImmutableArray.CreateBuilder<JournalEvent>();
        var voters = backup.Configuration;
        if (voters?.VoterOn(backup.Node) is { } named && named.Replica != backup.Id)
        {
            // The backup is from another node. Turn it into an old state of this node's replica, so that an operator
            // can continue from it.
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
            voters = newer.VoterOn(backup.Node) is null
                ? newer
                : newer with { Voters = newer.Voters.SetItem(backup.Node, new Voter(backup.Node, backup.Id, 0)) };
            events.Add(new ConfigurationHeard(voters));
        }

        if (voters is null)
            return events.ToImmutable();
        // A sole voter has acknowledged nothing to others. But a log that lacks the newest voters needs a new
        // generation.
        var hadOnlyVote = voters.Voters.Count == 1 && voters.VoterOn(backup.Node) is not null && backup.Log.Knows(voters);
        // Only the replaced journal can show that no voter was added since the backup, and only if it was not rolled
        // back itself.
        var replaced = before?.Configuration?.ClusterId == voters.ClusterId ? before : null;
        if (hadOnlyVote && (replaced is { Learns: null } || !mayOthersVote))
            events.AddRange(Marked(backup, replaced?.PromisedEpoch.Number ?? AboveLostEpochs(now), disarms));
        else
            events.Add(new ReplicaDemoted(new Acknowledgement(backup.Id, backup.AcceptedEpoch, backup.Log.LastIndex))
            {
                Disarms = disarms,
            });
        return events.ToImmutable();
    }

    // The heartbeat areas and the nodes' freeze permits hold the epochs of the lost journal, and ignore lower ones.
    private static long AboveLostEpochs(DateTimeOffset now) => now.ToUnixTimeSeconds() / TimeSpan.SecondsPerMinute;

    /// <summary>
    /// Records, in a new epoch, that entries are missing. The next CRM commits this before it decides anything. A new
    /// generation would do the same, but would also overrule a live cluster that this node does not know of.
    /// </summary>
    /// <param name="backup">The replica in the backup.</param>
    /// <param name="led">The last epoch used since the backup, which the disks' ownership records may hold.</param>
    /// <param name="disarms">Whether the entry also disarms the cluster.</param>
    private static ImmutableArray<JournalEvent> Marked(Replica backup, long led, bool disarms)
    {
        var epoch = new Epoch(Math.Max(backup.PromisedEpoch.Number, led) + 1, backup.Node, ProcessUid: 0);
        var mark = new LogEntry(backup.Log.LastIndex + 1, epoch, new MarkRestore { VoidsOrders = true, Disarms = disarms });
        return [new Promised(epoch), new EntriesAppended(epoch, [mark], backup.CommitIndex, backup.Remembered)];
    }
}
