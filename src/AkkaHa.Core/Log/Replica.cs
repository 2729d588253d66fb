using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Log;

/// <summary>
/// One voter's copy of the log: a value that is the fold of its journal, plus what it need not write down. It does nothing but answer
/// (state, request) → (state, events to persist, answers); <see cref="ReplicaStep"/> says in which order.
/// </summary>
public sealed partial record Replica
{
    private Replica(NodeName node, LogSettings settings)
    {
        Node = node;
        Settings = settings;
    }

    /// <summary>The node it is on.</summary>
    public NodeName Node { get; }

    /// <summary>The bounds it keeps.</summary>
    public LogSettings Settings { get; }

    /// <summary>Its UUID; empty until it is started the first time.</summary>
    public Guid Id { get; private init; }

    /// <summary>How often it was started.</summary>
    public long StartCounter { get; private init; }

    /// <summary>The highest epoch it promised; requests of older ones are refused, and grants carry it.</summary>
    public Epoch PromisedEpoch { get; private init; }

    /// <summary>The newest leader its log was brought in line with.</summary>
    public Epoch AcceptedEpoch { get; private init; }

    /// <summary>Its entries. Denials and configurations count from here on, committed or not.</summary>
    public EntryLog Log { get; private init; } = EntryLog.Empty;

    /// <summary>Up to where it knows entries as committed; -1 if it knows of none.</summary>
    public long CommitIndex { get; private init; } = -1;

    /// <summary>What it remembers of the voters' acknowledgements.</summary>
    public ImmutableSortedDictionary<NodeName, Acknowledgement> Remembered { get; private init; } = ImmutableSortedDictionary<NodeName, Acknowledgement>.Empty;

    /// <summary>Set once it was told that it has forgotten what it acknowledged: it learns only until <see cref="Reset"/>.</summary>
    public Acknowledgement? Forgot { get; private init; }

    /// <summary>The generation from which on it votes though it has forgotten; null if no operator has said so.</summary>
    public long? PardonedFrom { get; private init; }

    /// <summary>Whether a cluster that goes on with this restored log begins disarmed (<c>state restore --disarm</c>).</summary>
    public bool Disarms { get; private init; }

    /// <summary>Whether its vote counts: it answers, and is no learner.</summary>
    public bool IsSound => IsStarted && Learns is null;

    /// <summary>The replica that votes once a configuration names it; empty while it does not answer, and where it must begin anew first.</summary>
    public Guid Candidate => IsStarted && Learns?.NeedsReset() != true ? Id : Guid.Empty;

    /// <summary>Whether a journal begins in the middle: what came before, and the snapshot that stood for it, is lost. It may have held what the replica acknowledged.</summary>
    public static bool IsCutOff(IReadOnlyList<JournalEvent> journal) => journal is [not ReplicaCreated, ..];

    /// <summary>Whether it answers in this run: recovery is complete and the start is counted.</summary>
    public bool IsStarted { get; private init; }

    /// <summary>The newest committed configuration that others told it of; it outlives the log, whose replica may be left out of what is committed since.</summary>
    public Configuration? Heard { get; private init; }

    /// <summary>The newest configuration that it knows: that of its log, unless it has heard of a newer one that was committed without it.</summary>
    public Configuration? Configuration => IsLeftBehind ? Heard : Log.Configuration;

    /// <summary>The newest configuration that it knows as committed; null if it knows of none.</summary>
    public Configuration? Committed => Log.ConfigurationAt(CommitIndex) is { } own && !(Heard?.Version > own.Version) ? own : Heard;

    /// <summary>The configurations before the newest one, oldest first, back to the newest that it knows as committed.</summary>
    public ImmutableArray<Configuration> EarlierConfigurations => IsLeftBehind ? [] : Log.EarlierConfigurations(CommitIndex);

    /// <summary>How new a configuration it knows.</summary>
    public ConfigurationVersion KnownConfiguration => Configuration?.Version ?? ConfigurationVersion.None;

    /// <summary>Why it has no vote by its own knowledge; null if it has one, or if it is empty and does not know yet.</summary>
    public LearnerReason? Learns =>
        IsForgetfulIn(KnownConfiguration.Generation) ? LearnerReason.RolledBack
        : Configuration is null ? null
        : WhyLearner(Configuration.VoterOn(Node), KnownConfiguration.Generation);

    private bool IsLeftBehind => Heard is { } heard && !Log.Knows(heard);

    /// <summary>The replica after these events of its journal, in order; not yet started.</summary>
    public static Replica Recover(NodeName node, LogSettings settings, IEnumerable<JournalEvent> events) =>
        events.Aggregate(new Replica(node, settings), (replica, e) => replica.Apply(e));

    /// <summary>Counts the start, and creates the replica if its journal was empty. It answers nothing before.</summary>
    /// <param name="newReplica">The UUID it gets if it has none.</param>
    public ReplicaStep Start(Guid newReplica)
    {
        JournalEvent started = new ReplicaStarted(StartCounter + 1);
        ImmutableArray<JournalEvent> events = Id == Guid.Empty ? [new ReplicaCreated(newReplica), started] : [started];
        var step = Done(events, []);
        return step with { Next = step.Next with { IsStarted = true } };
    }

    /// <summary>An operator begins a generation with this replica, forgetful or not: all others are lost.</summary>
    public ReplicaStep Pardon(long generation) => Done(Forgot is null ? [] : [new ReplicaPardoned(generation)], []);

    /// <summary>Others have committed these voters. Those that are no news change nothing, and those of another cluster are not kept.</summary>
    /// <param name="committed">The voters.</param>
    /// <param name="wasOff">Whether this node has not worked in any cluster since it was off, as the voters that a new generation leaves out.</param>
    public ReplicaStep Hear(Configuration committed, bool wasOff = false)
    {
        // Released nodes tell who votes, and not with which replicas.
        if (committed.VoterOn(Node) is { } self && self.Replica == Guid.Empty)
            committed = committed with { Voters = committed.Voters.SetItem(Node, new Voter(Node, Id, 0)) };
        if (committed.ClusterId == Guid.Empty && Configuration is not null)
            committed = committed with { ClusterId = Configuration.ClusterId };
        var isOurs = Configuration is not { } known || known.ClusterId == committed.ClusterId;
        // Its node joins the newer generation. Cut off again, it would form the cluster of this journal beside that one. A node that was at work is not
        // meant: one machine with a stranger's journal must not cost all others their votes.
        if (!isOurs && wasOff && committed.Generation > KnownConfiguration.Generation && Learns != LearnerReason.RolledBack)
            return Done([new ReplicaDemoted(new Acknowledgement(Id, AcceptedEpoch, Log.LastIndex))], []);
        return isOurs && !Log.Knows(committed) && !(Heard?.Version >= committed.Version)
            ? Done([new ConfigurationHeard(committed)], [])
            : Done([], []);
    }

    /// <summary>
    /// Makes this replica an empty one with another UUID, so that a <c>voter-replace</c> can give it the vote back. Nothing happens unless it is the one that is meant and may
    /// not vote as it is, by its own knowledge or because the sender is of a newer generation, in which it holds what was never committed.
    /// </summary>
    public ReplicaStep Reset(ResetReplica request, Guid newReplica) =>
        request.Replica == Id && request.Header.Epoch >= PromisedEpoch
        && (Learns?.NeedsReset() == true || Configuration?.IsCopy(Node, Id) == true || IsOfNewerGeneration(request.Header))
            ? Done([new ReplicaCreated(newReplica), new ReplicaStarted(1)], [])
            : Done([], []);

    /// <summary>Cuts the log at a committed index whose state is known.</summary>
    /// <exception cref="InvariantViolation">The index is not known as committed.</exception>
    public ReplicaStep TakeSnapshot(long index, IStateSnapshot state)
    {
        if (index > CommitIndex)
            throw new InvariantViolation(FormattableString.Invariant($"A snapshot of {Node}'s replica was to be taken at entry {index}, but only those up to {CommitIndex} are known as committed."));
        if (index < Log.FirstIndex)
            return Done([], []);
        return Done([new SnapshotTaken(new LogSnapshot(index, Log.EpochAt(index)!.Value, Log.ConfigurationAt(index)!, state))], []);
    }

    /// <summary>The shortest journal that recovers to this replica: what may replace all events up to now, after a snapshot was taken.</summary>
    public ImmutableArray<JournalEvent> Condense()
    {
        var events = ImmutableArray.CreateBuilder<JournalEvent>();
        events.Add(new ReplicaCreated(Id));
        events.Add(new ReplicaStarted(StartCounter));
        if (Heard is { } heard && heard == Committed)
            events.Add(new ConfigurationHeard(heard));
        if (PromisedEpoch > Epoch.None)
            events.Add(new Promised(PromisedEpoch));
        if (Log.Snapshot is { } snapshot)
            events.Add(new SnapshotInstalled(AcceptedEpoch, snapshot));
        if (AcceptedEpoch > Epoch.None)
            events.Add(new EntriesAppended(AcceptedEpoch, [.. Log.Entries], CommitIndex, Remembered));
        if (Forgot is { } forgotten)
            events.Add(new ReplicaDemoted(forgotten) { Disarms = Disarms });
        if (PardonedFrom is { } generation)
            events.Add(new ReplicaPardoned(generation));
        return events.ToImmutable();
    }

    /// <summary>The replica after one event of its journal.</summary>
    public Replica Apply(JournalEvent journalEvent) => journalEvent switch
    {
        // Whom others have given the votes stays true, whatever becomes of this replica's log.
        ReplicaCreated e => new Replica(Node, Settings) { Id = e.Replica, IsStarted = IsStarted, Heard = Committed },
        ReplicaStarted e => this with { StartCounter = e.StartCounter },
        Promised e => e.Epoch > PromisedEpoch
            ? this with { PromisedEpoch = e.Epoch }
            : throw new InvariantViolation($"The replica of {Node} promised {PromisedEpoch}, and was to promise {e.Epoch} after that."),
        LogTruncated e => CommitIndex >= e.FromIndex
            ? throw new InvariantViolation(FormattableString.Invariant($"The replica of {Node} was to truncate from entry {e.FromIndex} on, but entries up to {CommitIndex} are committed."))
            : this with { AcceptedEpoch = e.Epoch, Log = Log.TruncateFrom(e.FromIndex) },
        EntriesAppended e => Appended(e),
        SnapshotTaken e => this with { Log = Log.CutAt(e.Snapshot), CommitIndex = Math.Max(CommitIndex, e.Snapshot.Index) },
        SnapshotInstalled e => this with { AcceptedEpoch = e.Epoch, Log = Log.CutAt(e.Snapshot), CommitIndex = Math.Max(CommitIndex, e.Snapshot.Index) },
        ConfigurationHeard e => this with { Heard = e.Configuration },
        ReplicaDemoted e => this with { Forgot = e.Remembered, PardonedFrom = null, Disarms = Disarms || e.Disarms },
        ReplicaPardoned e => this with { PardonedFrom = e.Generation },
        _ => throw new InvariantViolation($"{journalEvent.GetType().Name} is no known event of a replica's journal."),
    };

    private Replica Appended(EntriesAppended e)
    {
        var log = Log.Append(e.Entries);
        return this with
        {
            AcceptedEpoch = e.Epoch,
            Log = log,
            CommitIndex = Math.Max(CommitIndex, Math.Min(e.CommitIndex, log.LastIndex)),
            Remembered = e.Acknowledged,
            Disarms = Disarms && !e.Entries.Any(entry => entry.Command is SetConfiguration { Disarms: true }),
        };
    }

    private bool IsForgetfulIn(long generation) => Forgot is not null && !(generation >= PardonedFrom);

    private LearnerReason? WhyLearner(Voter? named, long generation) =>
        IsForgetfulIn(generation) ? LearnerReason.RolledBack
        : named is null ? LearnerReason.NotNamed
        : named.Replica != Id ? LearnerReason.OtherReplica
        : StartCounter < named.StartCounter ? LearnerReason.RolledBack
        : null;

    private ReplicaStep Done(ImmutableArray<JournalEvent> events, ImmutableArray<OutgoingReply> replies) =>
        new(events.Aggregate(this, (replica, e) => replica.Apply(e)), events, replies);
}
