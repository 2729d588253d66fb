using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Drills;
using AkkaHa.Core.State.Maintenance;
using AkkaHa.Core.State.Resources;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Oracles;

/// <summary>
/// Derives what is committed from the voters' journals alone, as they are written. S4: committed entries stay, and
/// acknowledged commands are committed. S5: the epochs of committed entries only grow. Every start and every fence
/// follows a commit.
/// </summary>
internal sealed class LogOracle(OracleBoard board)
{
    private readonly Dictionary<NodeName, Mirror> _voters = [];
    private readonly List<LogEntry> _committed = [];
    private readonly SortedDictionary<ResourceId, RequestedState> _requested = [];
    private readonly SortedDictionary<GroupName, ResourceGroup> _groups = [];
    private readonly SortedDictionary<ResourceId, GroupName?> _groupOf = [];
    private readonly HashSet<NodeName> _fenced = [];
    private readonly Dictionary<long, BeginDrill> _drills = [];
    private readonly HashSet<Epoch> _epochs = [];
    private readonly HashSet<Token> _lost = [];
    private long _begunAt = -1;

    /// <summary>The requested states, derived from the committed commands alone.</summary>
    public IReadOnlyDictionary<ResourceId, RequestedState> Requested => _requested;

    /// <summary>The groups, derived from the committed commands alone.</summary>
    public IReadOnlyDictionary<GroupName, ResourceGroup> Groups => _groups;

    /// <summary>The nodes for which a fence or a power-off drill was committed.</summary>
    public IReadOnlySet<NodeName> Fenced => _fenced;

    public IReadOnlyList<LogEntry> CommittedEntries => _committed;

    public ImmutableSortedDictionary<NodeName, Voter> Voters { get; private set; } = ImmutableSortedDictionary<NodeName, Voter>.Empty;

    /// <summary>The node whose CRM committed last; null before the first.</summary>
    public NodeName? Crm => _committed.Count > 0 ? _committed[^1].Epoch.Node : null;

    /// <summary>
    /// The voter whose vote an operator is removing. The CRM stops counting it when it appends that entry, before any
    /// journal shows it. Such a majority overlaps every majority of the old voters.
    /// </summary>
    public NodeName? LosesVote { get; set; }

    private NodeName? VoterBeingRemoved => LosesVote ?? board.State.Roster.Removed.Select(node => (NodeName?)node).FirstOrDefault();

    public int Proofs { get; private set; }

    public int Epochs => _epochs.Count;

    /// <summary>Starts from an existing log, whose entries count as committed.</summary>
    public void Begin(LogSnapshot snapshot, ClusterState state)
    {
        _begunAt = snapshot.Index;
        for (var index = 0L; index <= snapshot.Index; index++)
            _committed.Add(new LogEntry(index, snapshot.Epoch, new NoOp()));
        foreach (var group in state.Groups.Values)
            _groups[group.Name] = group;
        foreach (var resource in state.Resources.Values.Where(r => !r.Removed))
        {
            _requested[resource.Id] = resource.Requested;
            _groupOf[resource.Id] = resource.Definition.Group;
        }
    }

    /// <summary>A restore has discarded the committed entries after this index.</summary>
    public void Rewind(long lastIndex)
    {
        var kept = _committed.Take((int)lastIndex + 1).ToList();
        _lost.UnionWith(_committed.Skip(kept.Count).Select(entry => new Token(entry.Epoch, entry.Index)));
        _committed.Clear();
        _requested.Clear();
        _groups.Clear();
        _groupOf.Clear();
        kept.ForEach(Keep);
    }

    /// <summary>Whether the entry behind an order was committed and then lost in a restore.</summary>
    public bool HasLost(Token token) => _lost.Contains(token);

    public void Durable(NodeName voter, JournalEvent one)
    {
        if (!_voters.TryGetValue(voter, out var mirror))
            _voters[voter] = mirror = new Mirror();
        switch (one)
        {
            case ReplicaCreated:
                mirror.Clear();
                break;
            case EntriesAppended appended:
                mirror.Append(appended.Entries);
                DetectCommits(mirror, appended.Epoch);
                CheckClaim(voter, mirror, appended.CommitIndex);
                break;
            case LogTruncated truncated:
                mirror.Truncate(truncated.FromIndex);
                break;
            case SnapshotInstalled installed:
                mirror.Install(installed.Snapshot);
                break;
        }
    }

    /// <summary>Whether this voter's journal holds all committed entries.</summary>
    public bool HoldsAll(NodeName voter) =>
        _committed.Count > 0 && _voters.TryGetValue(voter, out var mirror) && mirror.Has(_committed.Count - 1, _committed[^1].Epoch);

    /// <summary>Whether this voter's journal holds only committed entries.</summary>
    public bool HoldsNoMore(NodeName voter) => _voters[voter].LastIndex < _committed.Count;

    /// <summary>Whether the rules let the resource run there (S6).</summary>
    public bool MayRunOn(ResourceId id, NodeName node) =>
        _groupOf.GetValueOrDefault(id) is not { } name || !_groups.TryGetValue(name, out var group)
        || !group.Restricted || group.Nodes.ContainsKey(node) != group.Avoids;

    public void Acknowledged(LogCommand command, long index)
    {
        board.Checked();
        if (index >= _committed.Count)
            board.Violated("S4", FormattableString.Invariant(
                $"{command.Describe()} was acknowledged as entry {index}, which no majority of the voters has on disk."));
        else if (!Fulfills(_committed[(int)index].Command, command))
            board.Violated("S4", FormattableString.Invariant(
                $"{command.Describe()} was acknowledged as entry {index}, but that is {_committed[(int)index].Describe()}."));
    }

    // The relocation of a guest that waits for a node is committed as its start there.
    private static bool Fulfills(LogCommand committed, LogCommand given) => (committed, given) switch
    {
        (StartOnNode start, MoveResource { Kind: MoveKind.Relocate } move) =>
            (start.Id, start.Node) == (move.Id, move.Target),
        _ => AsGiven(committed).ToString() == AsGiven(given).ToString(),
    };

    // Clears the fields that the CRM fills in.
    private static LogCommand AsGiven(LogCommand command) => command switch
    {
        BeginDrill drill => drill with { At = default, By = "" },
        BeginRehearsal rehearsal => rehearsal with { At = default, By = "" },
        StopRehearsal stop => new StopDrill(stop.Why),
        BeginShutdown => new BeginShutdown(default, default),
        BeginRolling rolling => rolling with { At = default },
        SwitchPower order => order with { At = null },
        AddResource add => add with { AsksTwice = false },
        SetArmed arming => arming with { AsksTwice = false },
        _ => command,
    };

    public void Starts(Machine machine, ResourceId id, Token token)
    {
        board.Checked();
        if (token.Index <= _begunAt || HasLost(token))
            return;
        if (token.Index >= _committed.Count || _committed[(int)token.Index] is var entry && entry.Epoch != token.Epoch)
        {
            board.Violated("S5", $"{machine.Name} starts {id} by the token {token}, which belongs to no committed entry.");
            return;
        }

        if (entry.Command is PlaceStart placed && (placed.Id != id || placed.Session.Node != machine.Name))
            board.Violated("S5",
                $"{machine.Name} starts {id} by the token {token}, which places {placed.Id} on {placed.Session.Node}.");
    }

    public void Fences(Machine user, NodeName target)
    {
        board.Checked();
        if (!_fenced.Contains(target))
            board.Violated("S2", $"{user.Name} switches {target} off, and no fence attempt against it was ever committed.");
    }

    private void DetectCommits(Mirror mirror, Epoch epoch)
    {
        var voters = mirror.Voters;
        if (voters.IsEmpty)
            return;
        for (var index = mirror.LastIndex; index >= _committed.Count; index--)
        {
            if (mirror[index] is not { } entry || entry.Epoch != epoch)
                return;
            var isCommitted = HasMajority(voters, index, epoch)
                || (VoterBeingRemoved is { } removed && HasMajority(voters.Remove(removed), index, epoch));
            if (!isCommitted)
                continue;
            for (var next = _committed.Count; next <= index; next++)
                Commit(mirror[next] ?? throw new InvalidOperationException(
                    FormattableString.Invariant($"the journal of a voter has a gap at {next}")));
            return;
        }
    }

    private bool HasMajority(ImmutableList<NodeName> voters, long index, Epoch epoch) =>
        voters.Count(v => _voters.TryGetValue(v, out var m) && m.Has(index, epoch)) >= Majorities.Of(voters.Count);

    private void CheckClaim(NodeName voter, Mirror mirror, long claimed)
    {
        board.Checked();
        if (claimed >= _committed.Count)
            board.Violated("S4", FormattableString.Invariant(
                $"a CRM told {voter} that entry {claimed} is committed, but no majority of the voters has it on disk."));
        else if (claimed >= 0 && mirror[claimed] is { } entry && entry.Epoch != _committed[(int)claimed].Epoch)
            board.Violated("S4",
                $"{voter} holds {entry.Describe()} for committed, but {_committed[(int)claimed].Describe()} was committed there.");
    }

    private void Commit(LogEntry entry)
    {
        board.Checked();
        if (_committed.Count > 0 && entry.Epoch < _committed[^1].Epoch)
            board.Violated("S5", $"{entry.Describe()} was committed after {_committed[^1].Describe()}, which is of a later epoch.");
        Keep(entry);
        board.Committed(entry);
    }

    private void Keep(LogEntry entry)
    {
        _committed.Add(entry);
        _epochs.Add(entry.Epoch);
        switch (entry.Command)
        {
            case Genesis c:
                Voters = c.Voters;
                break;
            case SetConfiguration c:
                (Voters, LosesVote) = (c.Voters, null);
                break;
            case AddResource c when !_requested.ContainsKey(c.Definition.Id):
                _requested[c.Definition.Id] = c.Requested;
                _groupOf[c.Definition.Id] = c.Definition.Group;
                break;
            case PutGroup c:
                _groups[c.Group.Name] = c.Group;
                break;
            case SetRequested c when _requested.ContainsKey(c.Id):
                _requested[c.Id] = c.Requested;
                break;
            case RemoveResource c:
                _requested.Remove(c.Id);
                break;
            case PlaceStart c when _requested.GetValueOrDefault(c.Id, RequestedState.Ignored) != RequestedState.Started:
                // The state machine refuses this entry. Only a start that followed from it would break the rule.
                break;
            case StartFence c:
                _fenced.Add(c.Boot.Node);
                break;
            case LoseNode { Fences: true } c:
                _fenced.Add(c.Boot.Node);
                break;
            case BeginDrill c:
                _drills[entry.Index] = c;
                break;
            case StepDrill { Phase: DrillPhase.Struck } c
                when _drills.TryGetValue(c.Drill, out var drill) && drill.Kind == DrillKind.PowerOff:
                _fenced.UnionWith(board.State.Zones.Resolve(drill.Node));
                break;
            case ProveBoot:
                Proofs++;
                break;
        }
    }

    /// <summary>One voter's log, rebuilt from its journal.</summary>
    private sealed class Mirror
    {
        private readonly List<LogEntry?> _entries = [];
        private int _installed = -1;

        public long LastIndex => _entries.Count - 1;

        public ImmutableList<NodeName> Voters { get; private set; } = [];

        public LogEntry? this[long index] => index >= 0 && index < _entries.Count ? _entries[(int)index] : null;

        public bool Has(long index, Epoch epoch) => index <= _installed || this[index]?.Epoch == epoch;

        public void Append(ImmutableArray<LogEntry> entries)
        {
            foreach (var entry in entries)
            {
                if (entry.Index < _entries.Count)
                    _entries.RemoveRange((int)entry.Index, _entries.Count - (int)entry.Index);
                _entries.Add(entry);
                Configure(entry);
            }
        }

        public void Truncate(long from)
        {
            if (from < _entries.Count)
                _entries.RemoveRange((int)from, _entries.Count - (int)from);
            foreach (var entry in _entries)
                Configure(entry);
        }

        public void Install(LogSnapshot snapshot)
        {
            _installed = (int)snapshot.Index;
            _entries.Clear();
            for (var i = 0; i <= snapshot.Index; i++)
                _entries.Add(null);
            Voters = [.. snapshot.Configuration.Voters.Keys];
        }

        public void Clear()
        {
            _entries.Clear();
            _installed = -1;
            Voters = [];
        }

        private void Configure(LogEntry? entry) => Voters = entry?.Command switch
        {
            Genesis g => [.. g.Voters.Keys],
            SetConfiguration c => [.. c.Voters.Keys],
            _ => Voters,
        };
    }
}
