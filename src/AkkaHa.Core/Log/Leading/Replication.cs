using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Log.Leading;

/// <summary>Sends entries, counts acknowledgements and advances the commit index, once an election is won.</summary>
internal sealed class Replication : LeaderRole
{
    private ImmutableSortedDictionary<NodeName, Acknowledgement> _acknowledged;

    /// <summary>Appends this epoch's no-op to the adopted log, and sends it.</summary>
    /// <param name="election">The election that was won.</param>
    /// <param name="adopted">The adopted log.</param>
    /// <param name="committed">The highest index that a voter knows to be committed.</param>
    /// <param name="first">A genesis or a forced generation, which precedes the no-op.</param>
    public Replication(Election election, EntryLog adopted, long committed, LogCommand? first)
        : base(election)
    {
        _acknowledged = election.Remembered();
        Log = adopted;
        if (Log.Snapshot is { } snapshot)
            Emit(new StateRestored(snapshot));
        CommitIndex = Log.FirstIndex - 1;
        CommitUpTo(committed);
        if (first is not null)
            AppendOwn(first);
        AppendOwn(new NoOp());
        NoOpIndex = Log.LastIndex;
        Voters = Log.Configuration!.Voters.Values.ToImmutableSortedDictionary(
            v => v.Node,
            v => Track(v, election.PromiseOf(v) is { } p ? Math.Min(p.LastIndex, adopted.LastIndex) + 1 : NoOpIndex));
        Emit(new PhaseChanged(LeaderPhase.Confirming));
        StartRound();
        SendEntriesToAll();
    }

    public EntryLog Log { get; private set; }

    public long CommitIndex { get; private set; }

    public long NoOpIndex { get; }

    public ImmutableSortedDictionary<NodeName, VoterProgress> Voters { get; private set; }

    public Rounds Rounds { get; private set; } = new();

    public override Configuration? Configuration => Log.Configuration;

    public bool IsLeading => CommitIndex >= NoOpIndex;

    public override string WaitsFor()
    {
        var missing = string.Join(", ", Voters.Values.Where(p => p.Match < NoOpIndex).Select(p => p.Voter.Node));
        return IsLeading
            ? "no response from a majority of the voters"
            : FormattableString.Invariant($"entry {NoOpIndex} is not on a majority yet ({missing} missing)");
    }

    public void Compact(long index, IStateSnapshot state)
    {
        if (index >= Log.FirstIndex)
            Log = Log.CutAt(new LogSnapshot(index, Log.EpochAt(index)!.Value, Log.ConfigurationAt(index)!, state));
    }

    protected override Voter? NamedOn(NodeName node) => Log.Configuration?.VoterOn(node);

    protected override void MarkLearner(LearnerFound found)
    {
        base.MarkLearner(found);
        if (!Voters.TryGetValue(found.Node, out var progress))
            return;
        var since = progress.Learner is null ? Now : progress.Since;
        Voters = Voters.SetItem(found.Node, progress with { Learner = found, Since = since, HeardAt = Now });
    }

    public void Propose(ImmutableArray<LogCommand> commands)
    {
        var first = Log.LastIndex + 1;
        var before = Log.Configuration;
        AppendOwn(commands.AsSpan());
        Emit(new ProposalAppended(first, Log.LastIndex));
        if (Log.Configuration != before)
            FollowConfiguration();
        if (Now > Rounds.StartedAt)
            StartRound();
        SendEntriesToAll();
    }

    private void FollowConfiguration()
    {
        var voters = Log.Configuration!.Voters.Values;
        Voters = voters.ToImmutableSortedDictionary(
            v => v.Node,
            v => Voters.TryGetValue(v.Node, out var p) && p.Voter.Replica == v.Replica
                ? p with { Voter = v }
                : Track(v, Log.LastIndex));
    }

    private VoterProgress Track(Voter voter, long next) => new(voter, next)
    {
        Since = Now,
        RetryAfter = Options.Settings.RetryAfter,
        Learner = Learners.TryGetValue(voter.Node, out var found)
            && found.Replica == voter.Replica && found.Reason.NeedsReset() ? found : null,
    };

    private void SendEntriesToAll()
    {
        foreach (var voter in Voters.Values)
        {
            if (voter.Learner is null && (!voter.Probing || voter.SentAt is null))
                SendEntries(voter);
        }
    }

    private void SendEntries(VoterProgress voter)
    {
        var to = voter.Voter.Node;
        var max = Options.Settings.MaxEntriesPerMessage;
        var next = voter.Next;
        if (next < Log.FirstIndex)
        {
            Send(to, new InstallSnapshot(HeaderFor(to), Log.Snapshot!, Rounds.Newest));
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
        Voters = Voters.SetItem(to, voter with { Next = next, SentAt = Now });
    }

    private void SendAppend(NodeName to, long previous, ImmutableArray<LogEntry> entries) =>
        Send(to, new Append(
            HeaderFor(to), previous, Log.EpochAt(previous)!.Value, entries, CommitIndex, Rounds.Newest, _acknowledged));

    public void OnAppended(Appended appended)
    {
        if (RecordReply(appended.Header, appended.Round) is not { } voter)
            return;
        if (appended.MatchIndex > Log.LastIndex)
            throw new InvariantViolation(string.Create(
                CultureInfo.InvariantCulture,
                $"{appended.Header.From} acknowledged entry {appended.MatchIndex} to epoch {Epoch}, "
                + $"which wrote none beyond {Log.LastIndex}."));
        if (appended.MatchIndex > voter.Match)
        {
            voter = voter with
            {
                Match = appended.MatchIndex,
                MatchedAtRound = Rounds.Newest,
                Next = Math.Max(voter.Next, appended.MatchIndex + 1),
                Probing = false,
                RetryAfter = Options.Settings.RetryAfter,
            };
            _acknowledged = _acknowledged.SetItem(
                voter.Voter.Node, new Acknowledgement(voter.Voter.Replica, Epoch, voter.Match));
        }
        Voters = Voters.SetItem(voter.Voter.Node, voter);
        AdvanceRounds();
        AdvanceCommit();
        // The commit may have appended an entry and sent it to this voter already.
        voter = Voters[voter.Voter.Node];
        if (!voter.Probing && voter.Next <= Log.LastIndex)
            SendEntries(voter);
    }

    public void OnMismatch(Mismatch mismatch)
    {
        if (RecordReply(mismatch.Header, mismatch.Round) is not { } voter)
            return;
        Voters = Voters.SetItem(voter.Voter.Node, voter);
        AdvanceRounds();
        if (mismatch.PreviousIndex <= voter.Match)
        {
            // A stale reply, unless the request was sent after the acknowledgement arrived: then the voter was rolled
            // back.
            if (mismatch.Round > voter.MatchedAtRound)
                MarkRolledBack(mismatch.Header, new Acknowledgement(mismatch.Header.Replica, Epoch, voter.Match));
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
        if (!Voters.TryGetValue(header.From, out var voter)
            || voter.Voter.Replica != header.Replica
            || (voter.Learner is { } learner && learner.Reason.NeedsReset() && learner.Replica == header.Replica))
            return null;
        // The configured replica has replied, so any earlier reply by another replica was stale or from a copy.
        return voter with
        {
            HeardAt = Now,
            AnsweredRound = Math.Max(voter.AnsweredRound, round),
            StartCounter = Math.Max(voter.StartCounter, header.StartCounter),
            Learner = null,
        };
    }

    public void SendAgain()
    {
        var heartbeat = Now - Rounds.StartedAt >= Options.Settings.HeartbeatInterval;
        if (heartbeat)
            StartRound();
        foreach (var voter in Voters.Values)
        {
            var isResendDue = voter.Learner is null && voter.Match < Log.LastIndex
                && (voter.SentAt is not { } at || Now - at >= voter.RetryAfter);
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
                values[count++] = Voters.TryGetValue(voter.Node, out var p)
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
        var wasLeading = IsLeading;
        CommitUpTo(reached);
        if (IsLeading && !wasLeading)
            Emit(new PhaseChanged(LeaderPhase.Leading));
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

    private void StartRound() => Rounds = Rounds.Start(Now, Options.Settings.MaxOpenRounds);

    private void AdvanceRounds() => Rounds = Rounds.Answered(ReachedByMajority(p => p.AnsweredRound));

    private void AppendOwn(params ReadOnlySpan<LogCommand> commands)
    {
        var entries = ImmutableArray.CreateBuilder<LogEntry>(commands.Length);
        foreach (var command in commands)
            entries.Add(new LogEntry(Log.LastIndex + 1 + entries.Count, Epoch, command));
        Log = Log.Append(entries.MoveToImmutable());
    }
}
