using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Log;

internal sealed partial record Replica
{
    /// <summary>Answers one request.</summary>
    public ReplicaStep Step(ReplicaRequest request)
    {
        if (!IsStarted)
            throw new InvariantViolation($"The replica of {Node} was asked before its start was counted.");
        if (Refuse(request) is { } refusal)
            return Done([], [Reply(request, new Refused(HeaderFor(request), refusal))]);
        return request switch
        {
            Prepare r => OnPrepare(r),
            Append r => OnAppend(r),
            Fetch r => OnFetch(r),
            InstallSnapshot r => OnInstallSnapshot(r),
            RolledBackNotice r => OnRolledBackNotice(r),
            DamageNotice r => OnDamageNotice(r),
            _ => throw new InvariantViolation($"{request.GetType().Name} is no known request to a replica."),
        };
    }

    private Refusal? Refuse(ReplicaRequest request)
    {
        var header = request.Header;
        if (Damage is not null)
            return new Refusal.NotAVoter(LearnerReason.Damaged);
        if (header.Configuration < KnownConfiguration && !MayReplaceKnownConfiguration(request))
            return new Refusal.KnowsNewer(Configuration!);
        var genesisRound = header.Addressee is null && header.Configuration == ConfigurationVersion.None && Log.IsEmpty;
        if (!genesisRound && WhyLearner(NamedBy(header), header.Configuration.Generation) is { } reason)
            return new Refusal.NotAVoter(reason);
        if (IsBelowPromise(header.Epoch))
            return new Refusal.PromisedHigher(PromisedEpoch);
        return ContradictsCommitted(request) ? new Refusal.NotAVoter(LearnerReason.OlderGeneration) : null;
    }

    // A candidate that knows the newest configuration may still address this replica as a voter of an older log.
    private Voter? NamedBy(RequestHeader header) =>
        Heard is { } heard && header.Configuration == heard.Version && heard.VoterOn(Node) is not { } voter
            ? null
            : header.Addressee;

    private bool IsBelowPromise(Epoch epoch) => epoch < PromisedEpoch;

    // Committed entries are the same everywhere within a generation. But a forced generation may have excluded voters
    // that had committed more.
    private bool ContradictsCommitted(ReplicaRequest request)
    {
        var (index, contradicts) = request switch
        {
            Append r => (
                r.Entries.FirstOrDefault(e => Contradicts(e.Index, e.Epoch))?.Index ?? r.PreviousIndex,
                Contradicts(r.PreviousIndex, r.PreviousEpoch) || r.Entries.Any(e => Contradicts(e.Index, e.Epoch))),
            InstallSnapshot r => (r.Snapshot.Index, Contradicts(r.Snapshot.Index, r.Snapshot.Epoch)),
            _ => (0L, false),
        };
        if (!contradicts)
            return false;
        if (IsOfNewerGeneration(request.Header))
            return true;
        throw new InvariantViolation(FormattableString.Invariant(
            $"Leader {request.Header.Epoch} has another entry {index} than the one that {Node} knows as committed ({Log.EpochAt(index)})."));

        bool Contradicts(long i, Epoch epoch) => i >= 0 && i <= CommitIndex && Log.EpochAt(i) is { } own && own != epoch;
    }

    private bool IsOfNewerGeneration(RequestHeader header) =>
        header.Configuration.Generation > (Log.Configuration?.Generation ?? 0);

    // A leader whose log lacks this replica's uncommitted configuration is about to truncate it. Allow that if the
    // generation is the same and the leader's epoch is newer than that entry's. Otherwise the replica could never
    // catch up.
    private bool MayReplaceKnownConfiguration(ReplicaRequest request) =>
        request is Append or InstallSnapshot
        && (Heard is not { } heard || request.Header.Configuration >= heard.Version)
        && request.Header.Configuration.Generation == KnownConfiguration.Generation
        && KnownConfiguration.Index > CommitIndex
        && Log.EpochAt(KnownConfiguration.Index) < request.Header.Epoch;

    private ReplicaStep OnPrepare(Prepare request)
    {
        ImmutableArray<JournalEvent> events = request.Header.Epoch > PromisedEpoch ? [new Promised(request.Header.Epoch)] : [];
        var promise = new Promise(
            HeaderFor(request), Log.LastIndex, Log.LastEpoch, AcceptedEpoch, CommitIndex,
            Configuration, Remembered, EarlierConfigurations)
        {
            Committed = Committed?.Version,
        };
        return Done(events, [Reply(request, promise)]);
    }

    private ReplicaStep OnAppend(Append request)
    {
        var events = ImmutableArray.CreateBuilder<JournalEvent>();
        if (request.Header.Epoch > PromisedEpoch)
            events.Add(new Promised(request.Header.Epoch));
        if (!AgreesAt(request.PreviousIndex, request.PreviousEpoch))
        {
            var hint = HintBelow(request.PreviousIndex);
            var mismatch = new Mismatch(HeaderFor(request), request.PreviousIndex, hint, request.Round);
            return Done(events.ToImmutable(), [Reply(request, mismatch)]);
        }

        var match = request.PreviousIndex + request.Entries.Length;
        var newEntries = WithoutKnown(request.Entries);
        if (!newEntries.IsEmpty && newEntries[0].Index <= Log.LastIndex)
            events.Add(new LogTruncated(request.Header.Epoch, newEntries[0].Index));
        var commit = Math.Max(CommitIndex, Math.Min(request.CommitIndex, match));
        var remembered = Remembered.MergedWith(request.Acknowledged);
        // The first append of an epoch is persisted even without entries. Others remember the acknowledgement by its
        // epoch, so after a restart the replica must be able to show that it accepted that epoch.
        if (!newEntries.IsEmpty || request.Header.Epoch > AcceptedEpoch)
            events.Add(new EntriesAppended(request.Header.Epoch, newEntries, commit, remembered));
        var step = Done(events.ToImmutable(), [Reply(request, new Appended(HeaderFor(request), match, request.Round))]);
        return step with { Next = step.Next with { CommitIndex = commit, Remembered = remembered } };
    }

    private ReplicaStep OnFetch(Fetch request)
    {
        var from = Math.Max(request.FromIndex, Log.FirstIndex);
        var snapshot = request.FromIndex < Log.FirstIndex ? Log.Snapshot : null;
        var entries = Log.Batch(from, Math.Min(request.MaxEntries, Settings.MaxEntriesPerMessage));
        return Done([], [Reply(request, new Fetched(HeaderFor(request), request.FromIndex, snapshot, entries))]);
    }

    private ReplicaStep OnInstallSnapshot(InstallSnapshot request)
    {
        var events = ImmutableArray.CreateBuilder<JournalEvent>();
        if (request.Header.Epoch > PromisedEpoch)
            events.Add(new Promised(request.Header.Epoch));
        if (request.Snapshot.Index > CommitIndex)
            events.Add(new SnapshotInstalled(request.Header.Epoch, request.Snapshot));
        else if (request.Header.Epoch > AcceptedEpoch)
            events.Add(new EntriesAppended(request.Header.Epoch, [], CommitIndex, Remembered));
        return Done(events.ToImmutable(), [Reply(request, new Appended(HeaderFor(request), request.Snapshot.Index, request.Round))]);
    }

    private ReplicaStep OnRolledBackNotice(RolledBackNotice request)
    {
        var here = new Acknowledgement(Id, AcceptedEpoch, Log.LastIndex);
        return request.Remembered.Replica == Id && request.Remembered.Exceeds(here)
            ? Done([new ReplicaDemoted(request.Remembered)], [])
            : Done([], []);
    }

    private ReplicaStep OnDamageNotice(DamageNotice request) =>
        Done([new ReplicaDemoted(new(Id, AcceptedEpoch, Log.LastIndex)) { Damage = request.Damage }], []);

    // Committed entries are the same in every log, so they need no comparison.
    private bool AgreesAt(long index, Epoch epoch) => index <= CommitIndex || Log.EpochAt(index) == epoch;

    // Skips all entries of the conflicting epoch, so finding the match takes one round trip per epoch, not per entry.
    private long HintBelow(long previousIndex)
    {
        if (previousIndex > Log.LastIndex)
            return Log.LastIndex;
        var hint = previousIndex;
        var epoch = Log.EpochAt(previousIndex);
        while (hint > CommitIndex && Log.EpochAt(hint) == epoch)
            hint--;
        return hint;
    }

    private ImmutableArray<LogEntry> WithoutKnown(ImmutableArray<LogEntry> entries)
    {
        var known = 0;
        while (known < entries.Length
            && (entries[known].Index < Log.FirstIndex || Log.EpochAt(entries[known].Index) == entries[known].Epoch))
            known++;
        return entries[known..];
    }

    private ReplyHeader HeaderFor(ReplicaRequest request) => new(Node, Id, StartCounter, request.Header.Epoch);

    private static OutgoingReply Reply(ReplicaRequest request, ReplicaReply reply) => new(request.Header.From, reply);
}
