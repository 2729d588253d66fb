using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Tests.Log;

/// <summary>Messages, events and outcomes as transcripts show them.</summary>
public static class MessageText
{
    internal static string Of(ReplicaRequest request) => request switch
    {
        Prepare r => $"Prepare {Header(r.Header)}",
        Append r => $"Append {Header(r.Header)} after {At(r.PreviousIndex, r.PreviousEpoch)} {Entries(r.Entries)}commit {r.CommitIndex} round {r.Round}",
        Fetch r => $"Fetch {Header(r.Header)} from {r.FromIndex}",
        InstallSnapshot r => $"InstallSnapshot {Header(r.Header)} {At(r.Snapshot.Index, r.Snapshot.Epoch)} {r.Snapshot.State.Describe()} round {r.Round}",
        RolledBackNotice r => $"RolledBackNotice {Header(r.Header)} {At(r.Remembered.Index, r.Remembered.Epoch)}",
        _ => throw new NotSupportedException(request.GetType().Name),
    };

    internal static string Of(ReplicaReply reply) => reply switch
    {
        Promise r => $"Promise {r.Header.Epoch} last {At(r.LastIndex, r.LastEpoch)} commit {r.CommitIndex} config {r.Configuration?.Version.ToString() ?? "none"} {Replica(r.Header)}",
        Appended r => $"Appended {r.Header.Epoch} match {r.MatchIndex} round {r.Round}",
        Mismatch r => $"Mismatch {r.Header.Epoch} at {r.PreviousIndex} hint {r.Hint} round {r.Round}",
        Fetched r => $"Fetched {r.Header.Epoch} from {r.FromIndex} {(r.Snapshot is { } s ? $"snapshot {At(s.Index, s.Epoch)} " : "")}{Entries(r.Entries)}".TrimEnd(),
        Refused r => $"Refused {r.Header.Epoch}: {Why(r.Why)} {Replica(r.Header)}",
        _ => throw new NotSupportedException(reply.GetType().Name),
    };

    internal static string Of(JournalEvent e) => e switch
    {
        ReplicaCreated c => $"ReplicaCreated {Short(c.Replica)}",
        ReplicaStarted s => $"ReplicaStarted {s.StartCounter}",
        Promised p => $"Promised {p.Epoch}",
        EntriesAppended a => $"EntriesAppended {a.Epoch} {Entries(a.Entries)}commit {a.CommitIndex}",
        LogTruncated t => $"LogTruncated {t.Epoch} from {t.FromIndex}",
        SnapshotTaken s => $"SnapshotTaken {At(s.Snapshot.Index, s.Snapshot.Epoch)}",
        SnapshotInstalled s => $"SnapshotInstalled {s.Epoch} {At(s.Snapshot.Index, s.Snapshot.Epoch)}",
        ConfigurationHeard h => $"ConfigurationHeard {h.Configuration.Describe()}",
        ReplicaPardoned p => $"ReplicaPardoned from g{p.Generation} on",
        ReplicaDemoted d => $"ReplicaDemoted {At(d.Remembered.Index, d.Remembered.Epoch)}",
        _ => throw new NotSupportedException(e.GetType().Name),
    };

    internal static string Of(LeaderOutcome outcome) => outcome switch
    {
        PhaseChanged o => $"is {o.Phase}",
        LeaderDeposed o => $"is deposed: {o.Reason.Describe()}",
        StateRestored o => $"restores {o.Snapshot.State.Describe()} at {At(o.Snapshot.Index, o.Snapshot.Epoch)}",
        EntriesCommitted o => $"commits {Entries(o.Entries).TrimEnd()}",
        ProposalAppended o => $"appends {o.FirstIndex}..{o.LastIndex}",
        EntryWritten o => $"writes {o.Entry.Describe()}",
        ProposalRefused o => $"refuses the proposal: {o.Reason}",
        LearnerFound o => $"finds a learner: {o.Node} {Short(o.Replica)} start {o.StartCounter}, {o.Reason.Describe()}",
        _ => throw new NotSupportedException(outcome.GetType().Name),
    };

    public static string Short(Guid replica) => replica == Guid.Empty ? "r?" : "r" + int.Parse(replica.ToString("N")[..8], NumberStyles.HexNumber, CultureInfo.InvariantCulture);

    public static string Seconds(TimeSpan time) => time.TotalSeconds.ToString("0.0##", CultureInfo.InvariantCulture) + "s";

    private static string Replica(ReplyHeader header) => $"{Short(header.Replica)} start {header.StartCounter}";

    private static string Header(RequestHeader header) => $"{header.Epoch} {header.Configuration} you={(header.Addressee is { } a ? Short(a.Replica) : "-")}";

    private static string At(long index, Epoch epoch) => index < 0 ? "nothing" : $"{index}@{epoch}";

    /// <summary>A leader, in a few lines.</summary>
    internal static string Describe(this Leader leader)
    {
        var text = new StringBuilder();
        text.Append(FormattableString.Invariant($"{leader.Phase} {leader.Epoch} last {leader.Log.LastIndex} commit {leader.CommitIndex} round {leader.Round} config {leader.Configuration?.Describe() ?? "none"}"));
        if (leader.Phase != LeaderPhase.Leading)
            text.Append("\n  waits: ").Append(leader.WaitsFor());
        foreach (var voter in leader.Voters.Values)
            text.Append("\n  ").Append(voter.Describe());
        return text.ToString();
    }

    /// <summary>A replica, in a few lines.</summary>
    internal static string Describe(this Replica replica)
    {
        var text = new StringBuilder();
        text.Append(FormattableString.Invariant(
            $"{replica.Node} start {replica.StartCounter} promised {(replica.PromisedEpoch == Epoch.None ? "none" : replica.PromisedEpoch)} commit {replica.CommitIndex} config {replica.Configuration?.Describe() ?? "none"}"));
        if (replica.Learns is { } reason)
            text.Append(" learner: ").Append(reason.Describe());
        if (replica.Log.Snapshot is { } snapshot)
            text.Append(FormattableString.Invariant($"\n  snapshot {snapshot.Index}@{snapshot.Epoch} {snapshot.State.Describe()}"));
        foreach (var entry in replica.Log.Entries)
            text.Append("\n  ").Append(entry.Describe());
        return text.ToString();
    }

    private static string Why(Refusal why) => why switch
    {
        Refusal.PromisedHigher p => $"promised {p.Promised}",
        Refusal.KnowsNewer k => $"knows the newer configuration {k.Configuration.Describe()}",
        Refusal.NotAVoter n => $"has no vote: {n.Reason.Describe()}",
        _ => throw new InvariantViolation($"{why} is not known"),
    };

    private static string Entries(ImmutableArray<LogEntry> entries) => entries.IsEmpty ? "" : $"[{string.Join(", ", entries.Select(e => e.Describe()))}] ";
}
