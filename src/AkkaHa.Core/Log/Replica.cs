using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Log;

/// <summary>
/// One voter's copy of the log: the state recovered from its journal, plus volatile state. It only responds: (state,
/// request) → (state, events to persist, replies). <see cref="ReplicaStep"/> defines their order.
/// </summary>
internal sealed partial record Replica
{
    private Replica(NodeName node, LogSettings settings)
    {
        Node = node;
        Settings = settings;
    }

    /// <summary>The replica's node.</summary>
    public NodeName Node { get; }

    /// <summary>The protocol's limits.</summary>
    public LogSettings Settings { get; }

    /// <summary>The replica's UUID; empty before its first start.</summary>
    public Guid Id { get; private init; }

    /// <summary>How often the replica has been started.</summary>
    public long StartCounter { get; private init; }

    /// <summary>The highest promised epoch. Requests of lower epochs are refused, and lease grants carry it.</summary>
    public Epoch PromisedEpoch { get; private init; }

    /// <summary>The epoch of the newest leader whose log this one has matched.</summary>
    public Epoch AcceptedEpoch { get; private init; }

    /// <summary>The entries. Denials and configurations take effect once they are here, committed or not.</summary>
    public EntryLog Log { get; private init; } = EntryLog.Empty;

    /// <summary>The highest index known to be committed; -1 if there is none.</summary>
    public long CommitIndex { get; private init; } = -1;

    /// <summary>What each voter has acknowledged, as reported by leaders.</summary>
    public ImmutableSortedDictionary<NodeName, Acknowledgement> Remembered { get; private init; } =
        ImmutableSortedDictionary<NodeName, Acknowledgement>.Empty;

    /// <summary>
    /// The acknowledgement lost in a rollback, if any. The replica is then a learner until <see cref="Reset"/>.
    /// </summary>
    public Acknowledgement? Forgot { get; private init; }

    /// <summary>Why its journal cannot be trusted, if so. It is then a learner until <see cref="Reset"/>.</summary>
    public string? Damage { get; private init; }

    /// <summary>The generation from which an operator lets the replica vote despite a rollback, if any.</summary>
    public long? PardonedFrom { get; private init; }

    /// <summary>
    /// Whether a cluster that continues from this restored log starts disarmed (<c>state restore --disarm</c>).
    /// </summary>
    public bool Disarms { get; private init; }

    /// <summary>Whether the replica's vote counts: it is started and is not a learner.</summary>
    public bool IsSound => IsStarted && Learns is null;

    /// <summary>
    /// The UUID with which the replica votes once a configuration names it; empty while it is not started or needs a
    /// reset.
    /// </summary>
    public Guid Candidate => IsStarted && Learns?.NeedsReset() != true ? Id : Guid.Empty;

    /// <summary>
    /// Whether a journal has lost its beginning and the snapshot of it, which may have held acknowledged entries.
    /// </summary>
    public static bool IsCutOff(IReadOnlyList<JournalEvent> journal) => journal is [not ReplicaCreated, ..];

    /// <summary>Whether the replica serves requests: recovery is complete and this start is counted.</summary>
    public bool IsStarted { get; private init; }

    /// <summary>
    /// The newest committed configuration that other nodes have reported. It is kept apart from the log, since the
    /// replica may have been excluded from later commits.
    /// </summary>
    public Configuration? Heard { get; private init; }

    /// <summary>
    /// The newest known configuration: the log's, unless a newer one was committed without this replica.
    /// </summary>
    public Configuration? Configuration => IsLeftBehind ? Heard : Log.Configuration;

    /// <summary>The newest configuration known to be committed; null if there is none.</summary>
    public Configuration? Committed => Log.ConfigurationAt(CommitIndex) is { } own && !(Heard?.Version > own.Version) ? own : Heard;

    /// <summary>
    /// The configurations before the newest, oldest first, starting with the last one known to be committed.
    /// </summary>
    public ImmutableArray<Configuration> EarlierConfigurations => IsLeftBehind ? [] : Log.EarlierConfigurations(CommitIndex);

    /// <summary>The version of the newest known configuration.</summary>
    public ConfigurationVersion KnownConfiguration => Configuration?.Version ?? ConfigurationVersion.None;

    /// <summary>
    /// Why the replica knows itself to be a learner; null if it has a vote, or is empty and cannot tell yet.
    /// </summary>
    public LearnerReason? Learns =>
        Damage is not null ? LearnerReason.Damaged
        : IsRolledBackIn(KnownConfiguration.Generation) ? LearnerReason.RolledBack
        : Configuration is null ? null
        : WhyLearner(Configuration.VoterOn(Node), KnownConfiguration.Generation);

    private bool IsLeftBehind => Heard is { } heard && !Log.Knows(heard);

    /// <summary>Replays a journal. The resulting replica is not started yet.</summary>
    public static Replica Recover(NodeName node, LogSettings settings, IEnumerable<JournalEvent> events) =>
        events.Aggregate(new Replica(node, settings), (replica, e) => replica.Apply(e));

    /// <summary>
    /// Stands in for a replica whose journal cannot be read. It refuses all requests. Unlike an empty replica, it takes
    /// no part in a genesis either: if all journals are damaged, an empty cluster must not replace theirs.
    /// </summary>
    public static Replica Damaged(NodeName node, LogSettings settings, Guid id, string damage) =>
        new(node, settings) { Id = id, IsStarted = true, Damage = damage };

    /// <summary>
    /// Counts the start, and creates the replica if its journal was empty. Must precede all requests.
    /// </summary>
    /// <param name="newReplica">The UUID it gets if it has none.</param>
    public ReplicaStep Start(Guid newReplica)
    {
        JournalEvent started = new ReplicaStarted(StartCounter + 1);
        ImmutableArray<JournalEvent> events = Id == Guid.Empty ? [new ReplicaCreated(newReplica), started] : [started];
        var step = Done(events, []);
        return step with { Next = step.Next with { IsStarted = true } };
    }

    /// <summary>
    /// Lets a rolled-back replica vote in a generation that an operator forces because all others are lost.
    /// </summary>
    public ReplicaStep Pardon(long generation) => Done(Forgot is null ? [] : [new ReplicaPardoned(generation)], []);

    /// <summary>
    /// Records a configuration that others have committed, unless it is known or belongs to another cluster.
    /// </summary>
    /// <param name="committed">The configuration.</param>
    /// <param name="wasOff">
    /// Whether this node has not been active in any cluster since it was powered off, as is true of the voters that a
    /// new generation excludes.
    /// </param>
    public ReplicaStep Hear(Configuration committed, bool wasOff = false)
    {
        // Older releases report the voters without their replica UUIDs.
        if (committed.VoterOn(Node) is { } self && self.Replica == Guid.Empty)
            committed = committed with { Voters = committed.Voters.SetItem(Node, new Voter(Node, Id, 0)) };
        if (committed.ClusterId == Guid.Empty && Configuration is not null)
            committed = committed with { ClusterId = Configuration.ClusterId };
        var isOurs = Configuration is not { } known || known.ClusterId == committed.ClusterId;
        // This node is joining the newer generation. If it were isolated again, it could form this journal's cluster
        // beside that one, so it loses its vote. Active nodes are exempt: one host with a foreign journal must not cost
        // all others their votes.
        var isDemoted = Learns?.NeedsReset() == true;
        if (!isOurs && wasOff && committed.Generation > KnownConfiguration.Generation && !isDemoted)
            return Done([new ReplicaDemoted(new Acknowledgement(Id, AcceptedEpoch, Log.LastIndex))], []);
        return isOurs && !Log.Knows(committed) && !(Heard?.Version >= committed.Version)
            ? Done([new ConfigurationHeard(committed)], [])
            : Done([], []);
    }

    /// <summary>
    /// Empties the replica and gives it a new UUID, so that a <c>voter-replace</c> can restore its vote. This happens
    /// only if the request names this replica and it must not vote as it is: either it knows so itself, or the sender
    /// is of a newer generation, which may never have committed some of its entries.
    /// </summary>
    public ReplicaStep Reset(ResetReplica request, Guid newReplica) =>
        request.Replica == Id && request.Header.Epoch >= PromisedEpoch
        // An empty replica that knows no voters could join in a genesis.
        && (Damage is null || Committed is not null)
        && (Learns?.NeedsReset() == true
            || Configuration?.IsCopy(Node, Id) == true
            || IsOfNewerGeneration(request.Header))
            ? Done([new ReplicaCreated(newReplica), new ReplicaStarted(1)], [])
            : Done([], []);

    /// <summary>Empties a damaged replica on a node without a vote, which no leader would address.</summary>
    public ReplicaStep ResetIfUnnamed(Guid newReplica) =>
        Damage is not null && Committed is { } voters && voters.VoterOn(Node) is null
            ? Done([new ReplicaCreated(newReplica), new ReplicaStarted(1)], [])
            : Done([], []);

    /// <summary>Compacts the log up to a committed index, given the state at that index.</summary>
    /// <exception cref="InvariantViolation">The index is not known to be committed.</exception>
    public ReplicaStep TakeSnapshot(long index, IStateSnapshot state)
    {
        if (index > CommitIndex)
            throw new InvariantViolation(FormattableString.Invariant(
                $"A snapshot of {Node}'s replica was to be taken at entry {index}, but only those up to {CommitIndex} are known as committed."));
        if (index < Log.FirstIndex)
            return Done([], []);
        return Done([new SnapshotTaken(new LogSnapshot(index, Log.EpochAt(index)!.Value, Log.ConfigurationAt(index)!, state))], []);
    }

    /// <summary>
    /// The shortest journal that recovers this replica. After a snapshot it replaces all earlier events.
    /// </summary>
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
            events.Add(new ReplicaDemoted(forgotten) { Disarms = Disarms, Damage = Damage });
        if (PardonedFrom is { } generation)
            events.Add(new ReplicaPardoned(generation));
        return events.ToImmutable();
    }

    /// <summary>Applies one journal event.</summary>
    public Replica Apply(JournalEvent journalEvent) => journalEvent switch
    {
        // The committed configuration remains valid when the replica is reset.
        ReplicaCreated e => new Replica(Node, Settings) { Id = e.Replica, IsStarted = IsStarted, Heard = Committed },
        ReplicaStarted e => this with { StartCounter = e.StartCounter },
        Promised e => e.Epoch > PromisedEpoch
            ? this with { PromisedEpoch = e.Epoch }
            : throw new InvariantViolation(
                $"The replica of {Node} promised {PromisedEpoch}, and was to promise {e.Epoch} after that."),
        LogTruncated e => CommitIndex >= e.FromIndex
            ? throw new InvariantViolation(FormattableString.Invariant(
                $"The replica of {Node} was to truncate from entry {e.FromIndex} on, but entries up to {CommitIndex} are committed."))
            : this with { AcceptedEpoch = e.Epoch, Log = Log.TruncateFrom(e.FromIndex) },
        EntriesAppended e => Appended(e),
        SnapshotTaken e => this with { Log = Log.CutAt(e.Snapshot), CommitIndex = Math.Max(CommitIndex, e.Snapshot.Index) },
        SnapshotInstalled e => this with
        {
            AcceptedEpoch = e.Epoch,
            Log = Log.CutAt(e.Snapshot),
            CommitIndex = Math.Max(CommitIndex, e.Snapshot.Index),
        },
        ConfigurationHeard e => this with { Heard = e.Configuration },
        ReplicaDemoted e => this with
        {
            Forgot = e.Remembered,
            PardonedFrom = null,
            Disarms = Disarms || e.Disarms,
            Damage = e.Damage,
        },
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

    private bool IsRolledBackIn(long generation) => Forgot is not null && !(generation >= PardonedFrom);

    private LearnerReason? WhyLearner(Voter? named, long generation) =>
        IsRolledBackIn(generation) ? LearnerReason.RolledBack
        : named is null ? LearnerReason.NotNamed
        : named.Replica != Id ? LearnerReason.OtherReplica
        : StartCounter < named.StartCounter ? LearnerReason.RolledBack
        : null;

    private ReplicaStep Done(ImmutableArray<JournalEvent> events, ImmutableArray<OutgoingReply> replies) =>
        new(events.Aggregate(this, (replica, e) => replica.Apply(e)), events, replies);
}
