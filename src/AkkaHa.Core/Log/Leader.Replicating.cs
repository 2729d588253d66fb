using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Log;

/// <content>Sends entries, counts acknowledgements and advances the commit index.</content>
public sealed partial class Leader
{
    private ImmutableSortedDictionary<NodeName, VoterProgress> _progress = ImmutableSortedDictionary<NodeName, VoterProgress>.Empty;
    private ImmutableSortedDictionary<NodeName, Acknowledgement> _acknowledged =
        ImmutableSortedDictionary<NodeName, Acknowledgement>.Empty;

    /// <summary>The progress of each voter in the newest configuration, once the log is adopted.</summary>
    public ImmutableSortedDictionary<NodeName, VoterProgress> Voters => _progress;

    /// <summary>The voters whose replicas have not responded in time; empty before the log is adopted.</summary>
    /// <param name="since">The reachable nodes, and since when. Earlier silence does not count.</param>
    /// <param name="now">The monotonic time.</param>
    /// <param name="limit">How long a replica may take to respond.</param>
    public ImmutableSortedSet<NodeName> Silent(ImmutableSortedDictionary<NodeName, TimeSpan> since, TimeSpan now, TimeSpan limit) =>
        [.. from voter in _progress.Values
            where voter.Learner is null && since.TryGetValue(voter.Voter.Node, out var reached)
                && new[] { reached, voter.Since, voter.HeardAt ?? reached }.Max() is var last && now - last >= limit
            select voter.Voter.Node];

    /// <summary>Why a voter change would be refused now; null if it would be accepted.</summary>
    public string? Refusal(SetConfiguration change, TimeSpan now)
    {
        var asked = (Leader)MemberwiseClone();
        asked._turn = new Turn(now);
        return asked.RefuseProposal([change]);
    }

    private void OnPropose(ImmutableArray<LogCommand> commands)
    {
        if (RefuseProposal(commands) is { } reason)
        {
            Emit(new ProposalRefused(reason));
            return;
        }
        var first = Log.LastIndex + 1;
        var before = Log.Configuration;
        AppendOwn(commands.AsSpan());
        Emit(new ProposalAppended(first, Log.LastIndex));
        if (Log.Configuration != before)
            FollowConfiguration();
        if (_turn.Now > _roundStartedAt)
            StartRound();
        SendEntriesToAll();
    }

    private string? RefuseProposal(ImmutableArray<LogCommand> commands)
    {
        if (Phase != LeaderPhase.Leading)
            return $"the CRM of epoch {Epoch} is not active yet: {WaitsFor()}";
        if (commands.IsEmpty)
            return "a proposal needs a command";
        var open = Log.LastIndex - CommitIndex;
        if (open + commands.Length > _options.Settings.MaxUncommittedEntries)
            return string.Create(
                CultureInfo.InvariantCulture,
                $"{open} entries are already waiting for a majority, and {commands.Length} more would exceed the "
                + $"limit of {_options.Settings.MaxUncommittedEntries}");
        if (commands.Any(c => c is Genesis or NoOp))
            return "genesis and no-op entries are written by the log itself";
        if (commands.OfType<SetConfiguration>().FirstOrDefault() is not { } change)
            return null;
        var current = Log.Configuration!;
        return commands.Length > 1 ? "a voter change must be proposed alone"
            : current.Index > CommitIndex ? FormattableString.Invariant(
                $"the change of the voters at entry {current.Index} is not committed yet, and voters change one at a time")
            : change.Generation != current.Generation ? "a new generation is forced by an operator, not proposed"
            : change.Voters.Values.FirstOrDefault(v => v.Replica == Guid.Empty && current.VoterOn(v.Node) != v) is { } unknown
                ? $"the replica of {unknown.Node} is not known"
            : ConfigurationChange.Refuse(current, change.Voters) ?? RefuseWithoutHealthyMajority(current, change);
    }

    // A change that the healthy voters cannot commit would block the log for good. The new voter is not counted.
    private string? RefuseWithoutHealthyMajority(Configuration current, SetConfiguration change)
    {
        var staying = change.Voters.Values.Count(v => current.VoterOn(v.Node)?.Replica == v.Replica && IsHealthy(v));
        // Except when a sole voter adds a second one, which is impossible without counting it.
        var needed = current.Voters.Count == 1 ? 1 : Majorities.Of(change.Voters.Count);
        if (staying < needed)
            return FormattableString.Invariant(
                $"only {staying} of the remaining voters are healthy, and {needed} are needed to commit the change");
        var healthy = current.Voters.Values.Count(IsHealthy);
        return healthy >= current.Majority ? null
            : string.Create(
                CultureInfo.InvariantCulture,
                $"only {healthy} of {current.Voters.Count} voters are healthy, and {current.Majority} are "
                + $"needed to change them");
    }

    private bool IsHealthy(Voter voter) =>
        _progress.TryGetValue(voter.Node, out var p) && p.Voter.Replica == voter.Replica && p.Learner is null
        && p.HeardAt is { } at && _turn.Now - at <= _options.Settings.RetryAfterMax;

    private void FollowConfiguration()
    {
        var voters = Log.Configuration!.Voters.Values;
        _progress = voters.ToImmutableSortedDictionary(
            v => v.Node,
            v => _progress.TryGetValue(v.Node, out var p) && p.Voter.Replica == v.Replica
                ? p with { Voter = v }
                : Track(v, Log.LastIndex));
    }

    private VoterProgress Track(Voter voter, long next) => new(voter, next)
    {
        Since = _turn.Now,
        RetryAfter = _options.Settings.RetryAfter,
        Learner = _learners.TryGetValue(voter.Node, out var found)
            && found.Replica == voter.Replica && found.Reason.NeedsReset() ? found : null,
    };

    private void SendEntriesToAll()
    {
        foreach (var voter in _progress.Values)
        {
            if (voter.Learner is null && (!voter.Probing || voter.SentAt is null))
                SendEntries(voter);
        }
    }

    private void SendEntries(VoterProgress voter)
    {
        var to = voter.Voter.Node;
        var max = _options.Settings.MaxEntriesPerMessage;
        var next = voter.Next;
        if (next < Log.FirstIndex)
        {
            Send(to, new InstallSnapshot(HeaderFor(to), Log.Snapshot!, Round));
            voter = voter with { Probing = true };
            next = Log.FirstIndex;
        }
        else if (voter.Probing)
        {
            SendAppend(to, next - 1, Log.Batch(next, max));
        }
        else
        {
            // Two full messages in flight keep the link busy. More would only have to be resent after a loss.
            while (next <= Log.LastIndex && next - 1 - voter.Match < 2L * max)
            {
                var entries = Log.Batch(next, max);
                SendAppend(to, next - 1, entries);
                next += entries.Length;
            }
        }
        _progress = _progress.SetItem(to, voter with { Next = next, SentAt = _turn.Now });
    }

    private void SendAppend(NodeName to, long previous, ImmutableArray<LogEntry> entries) =>
        Send(to, new Append(HeaderFor(to), previous, Log.EpochAt(previous)!.Value, entries, CommitIndex, Round, _acknowledged));

    private void OnAppended(Appended appended)
    {
        if (RecordReply(appended.Header, appended.Round) is not { } voter)
            return;
        if (appended.MatchIndex > Log.LastIndex)
            throw new InvariantViolation(FormattableString.Invariant(
                $"{appended.Header.From} acknowledged entry {appended.MatchIndex} to epoch {Epoch}, which wrote none beyond {Log.LastIndex}."));
        if (appended.MatchIndex > voter.Match)
        {
            voter = voter with
            {
                Match = appended.MatchIndex,
                MatchedAtRound = Round,
                Next = Math.Max(voter.Next, appended.MatchIndex + 1),
                Probing = false,
                RetryAfter = _options.Settings.RetryAfter,
            };
            _acknowledged = _acknowledged.SetItem(voter.Voter.Node, new Acknowledgement(voter.Voter.Replica, Epoch, voter.Match));
        }
        _progress = _progress.SetItem(voter.Voter.Node, voter);
        AdvanceRounds();
        AdvanceCommit();
        // The commit may have appended an entry and sent it to this voter already.
        voter = _progress[voter.Voter.Node];
        if (!voter.Probing && voter.Next <= Log.LastIndex)
            SendEntries(voter);
    }

    private void OnMismatch(Mismatch mismatch)
    {
        if (RecordReply(mismatch.Header, mismatch.Round) is not { } voter)
            return;
        _progress = _progress.SetItem(voter.Voter.Node, voter);
        AdvanceRounds();
        if (mismatch.PreviousIndex <= voter.Match)
        {
            // A stale reply, unless the request was sent after the acknowledgement arrived: then the voter was rolled
            // back.
            if (mismatch.Round <= voter.MatchedAtRound)
                return;
            var header = mismatch.Header;
            MarkLearner(new LearnerFound(header.From, header.Replica, header.StartCounter, LearnerReason.RolledBack));
            var acknowledged = new Acknowledgement(header.Replica, Epoch, voter.Match);
            Send(header.From, new RolledBackNotice(HeaderFor(header.From), acknowledged));
            return;
        }
        if (voter.Probing && mismatch.PreviousIndex != voter.Next - 1)
            return;
        SendEntries(voter with
        {
            Next = Math.Max(voter.Match, Math.Min(mismatch.Hint, mismatch.PreviousIndex - 1)) + 1,
            Probing = true,
        });
    }

    /// <summary>The voter's progress, updated by its reply; null if the reply does not count.</summary>
    private VoterProgress? RecordReply(ReplyHeader header, long round)
    {
        if (Phase is not (LeaderPhase.Confirming or LeaderPhase.Leading)
            || !_progress.TryGetValue(header.From, out var voter)
            || voter.Voter.Replica != header.Replica
            || (voter.Learner is { } learner && learner.Reason.NeedsReset()))
            return null;
        // The configured replica has replied, so any earlier reply by another replica was stale or from a copy.
        return voter with { HeardAt = _turn.Now, AnsweredRound = Math.Max(voter.AnsweredRound, round), Learner = null };
    }

    private void SendAgain()
    {
        var heartbeat = _turn.Now - _roundStartedAt >= _options.Settings.HeartbeatInterval;
        if (heartbeat)
            StartRound();
        foreach (var voter in _progress.Values)
        {
            var isResendDue = voter.Learner is null && voter.Match < Log.LastIndex
                && (voter.SentAt is not { } at || _turn.Now - at >= voter.RetryAfter);
            if (isResendDue)
                SendEntries(voter with
                {
                    Next = voter.Probing ? voter.Next : voter.Match + 1,
                    RetryAfter = Backoff(voter.RetryAfter),
                });
            else if (heartbeat)
                SendHeartbeat(voter);
        }
    }

    private void SendHeartbeat(VoterProgress voter)
    {
        var node = voter.Voter.Node;
        if (voter.Learner is { Reason: LearnerReason.RolledBack } && _acknowledged.TryGetValue(node, out var forgotten))
            Send(node, new RolledBackNotice(HeaderFor(node), forgotten));
        var previous = voter.Probing ? voter.Next - 1 : voter.Match;
        // A compacted entry cannot be compared. Index -1 matches every log, and the reply still counts for the round.
        SendAppend(node, Log.EpochAt(previous) is null ? -1 : previous, []);
    }

    // A new configuration is in force once appended, so it decides its own commit. If it replaces a replica, the old
    // configuration must also reach a majority without that replica, which may have given another CRM a promise that
    // its successor does not know of.
    private long ReachedByMajority(Func<VoterProgress, long> value)
    {
        var newest = Log.Configuration!;
        var reached = long.MaxValue;
        Span<long> values = stackalloc long[Membership.Configuration.MaxVoters];
        for (var i = Log.Configurations.Count - 1; i >= 0; i--)
        {
            var configuration = Log.Configurations[i];
            if (configuration.Generation != newest.Generation)
                break;
            var count = 0;
            foreach (var voter in configuration.Voters.Values)
            {
                values[count++] = _progress.TryGetValue(voter.Node, out var p)
                    && p.Voter.Replica == voter.Replica && p.Learner is null ? value(p) : -1;
            }
            reached = Math.Min(reached, Majorities.ReachedBy(values[..count]));
            var isOpenReplacement = configuration.Index > CommitIndex && i != 0
                && ConfigurationChange.Replaces(Log.Configurations[i - 1], configuration);
            if (!isOpenReplacement)
                break;
        }
        return reached;
    }

    // Another CRM may still overwrite an older epoch's entry, even on a majority. Only a later entry of this epoch
    // commits it.
    private bool IsOwn(long index) => Log.EpochAt(index) == Epoch;

    private void AdvanceCommit()
    {
        var reached = ReachedByMajority(p => p.Match);
        if (reached <= CommitIndex || !IsOwn(reached))
            return;
        var configuration = Log.Configuration!;
        var settles = configuration.Index > CommitIndex && configuration.Index <= reached && configuration.Index > 0;
        CommitUpTo(reached);
        if (Phase == LeaderPhase.Confirming && CommitIndex >= NoOpIndex)
            Enter(LeaderPhase.Leading);
        if (settles)
            SpreadCommit();
    }

    // Until a majority has the new configuration's commit on disk, the next leader also needs a majority of the old
    // one.
    private void SpreadCommit()
    {
        AppendOwn(new NoOp());
        Emit(new EntryWritten(Log[Log.LastIndex]));
        SendEntriesToAll();
    }

    private void CommitUpTo(long index)
    {
        if (index <= CommitIndex)
            return;
        var entries = Log.Slice(CommitIndex + 1, index - CommitIndex);
        CommitIndex = index;
        Emit(new EntriesCommitted(entries));
    }

    private void OnCompact(Compact compact)
    {
        if (compact.Index > CommitIndex)
            throw new InvariantViolation(FormattableString.Invariant(
                $"The leader's log was to be cut at entry {compact.Index}, but only those up to {CommitIndex} are committed."));
        if (compact.Index >= Log.FirstIndex)
            Log = Log.CutAt(new LogSnapshot(
                compact.Index, Log.EpochAt(compact.Index)!.Value, Log.ConfigurationAt(compact.Index)!, compact.State));
    }
}
