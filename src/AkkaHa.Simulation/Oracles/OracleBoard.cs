using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Node;
using AkkaHa.Core.State;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Faults;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Oracles;

/// <summary>Passes the world's events to the oracles. The first violation ends the run.</summary>
internal sealed class OracleBoard
{
    // More than any cluster needs within the window. It detects a CRM that keeps reversing its own decisions.
    private const int MaxCommits = 1000;
    private const int MaxCommitsPerResource = 10;

    private static readonly TimeSpan CommitWindow = TimeSpan.FromSeconds(10);

    private readonly SimulatedWorld _world;
    private readonly WriterOracle _writers;
    private readonly MayRunOracle _mayRun;
    private readonly QuorumOracle _quorum;
    private readonly SelfFenceOracle _selfFence;
    private readonly LogOracle _log;
    private TimeSpan _windowSince;
    private int _commits;

    public OracleBoard(SimulatedWorld world)
    {
        _world = world;
        _writers = new WriterOracle(this, world);
        _mayRun = new MayRunOracle(this, world);
        _quorum = new QuorumOracle(this, world);
        _selfFence = new SelfFenceOracle(this, world);
        _log = new LogOracle(this);
        Outages = new OutageRecord(world);
        Data = new DataOracle(this, world);
        Holds = new HoldOracle(this, world);
        Stops = new StopOracle(this, world);
        Blockers = new BlockerOracle(this, world);
        Problems = new ProblemOracle(this, world);
        Availability = new AvailabilityOracle(this, world);
        // A failed invariant in the product is a violation too.
        InvariantViolation.ObserveWith(text => Violated("invariant", text));
    }

    /// <summary>Called for the violation of any world in this process.</summary>
    public static Action<Violation>? OnViolation { get; set; }

    public Violation? Violation { get; private set; }

    public long Checks { get; private set; }

    public LogOracle Log => _log;

    public BlockerOracle Blockers { get; }

    public DataOracle Data { get; }

    public HoldOracle Holds { get; }

    public StopOracle Stops { get; }

    public ProblemOracle Problems { get; }

    /// <summary>Null unless the run has only routine work.</summary>
    public QuietDayOracle? QuietDay { get; set; }

    /// <summary>Null unless the run's only faults are network gaps.</summary>
    public RegretOracle? Regret { get; set; }

    public ClusterState State => _mayRun.State;

    public OutageRecord Outages { get; }

    public DecisionHash Decisions { get; } = new();

    public AvailabilityOracle Availability { get; }

    /// <summary>Called for each entry as soon as a majority of the voters has it on disk.</summary>
    public Action<LogEntry>? OnCommitted { get; set; }

    /// <summary>Starts from an existing log, whose entries count as committed.</summary>
    public void Begin(LogSnapshot snapshot, ClusterState state)
    {
        _log.Begin(snapshot, state);
        _mayRun.Begin(state);
        VotersChanged(snapshot.Configuration.Voters.Keys);
    }

    public void Checked() => Checks++;

    public void Violated(string rule, string text)
    {
        if (Violation is not null)
            return;
        Violation = new Violation(rule, _world.Elapsed.TotalSeconds, text);
        _world.Trace.Add("ORACLE", $"{rule} is violated: {text}");
        OnViolation?.Invoke(Violation);
    }

    public void GuestRuns(Machine machine, Guest guest)
    {
        _writers.Runs(machine, guest);
        _mayRun.Runs(machine, guest);
        Data.Runs(machine, guest);
        Outages.Runs(guest.Id);
        Regret?.Runs(machine, guest);
    }

    public void GuestKilled(Machine machine, Guest guest, string how)
    {
        QuietDay?.Killed(machine, guest, how);
        Regret?.Killed(machine, guest, how);
    }

    public void GuestExits(Machine machine, Guest guest)
    {
        Data.Writes(guest);
        if (guest.State == RunState.Running)
            Outages.Exits(guest.Id, machine.IsOn);
    }

    public void StartBegins(Machine machine, VmDefinition definition, Token token)
    {
        _quorum.Starts(machine, definition.Id);
        _log.Starts(machine, definition.Id, token);
        if (definition.Disks.Any(disk => disk.Path.EndsWith(JournalDamage.WrongPath, StringComparison.Ordinal)))
            Violated("S4", $"{machine.Name} starts {definition.Id} with a disk from a damaged journal.");
    }

    public void FenceBegins(Machine user, NodeName target)
    {
        _world.Trace.Add(user.Name.Value, $"switches {target} off");
        _quorum.Fences(user, target);
        _log.Fences(user, target);
    }

    /// <summary>A daemon has cleared its own mailbox. It must not clear a fence order while it has guests.</summary>
    public void OrderCleared(Machine machine, SbdCommand order)
    {
        Checked();
        if (Sentry.IsDeadly(order) && machine.Guests.Count > 0)
            Violated("S3",
                $"{machine.Name} clears the order {order} in its mailbox and runs {string.Join(", ", machine.Guests.Keys)}.");
    }

    public void Released(Machine by, Machine holder, string what)
    {
        _world.Trace.Add(by.Name.Value, $"releases {what} of {holder.Name}");
        Checked();
        if (holder is { IsOn: true, IsBooting: false })
            Violated("A2", $"{by.Name} has released {what} of {holder.Name}, which is running.");
    }

    public void Resumed(NodeName node) => _quorum.Resumed(node);

    public void TopologyChanged()
    {
        _quorum.TopologyChanged();
        _selfFence.TopologyChanged();
        Availability.Disturbed();
    }

    /// <summary>Called after each step, because some rules are broken by inaction.</summary>
    public void Stepped()
    {
        _selfFence.Poll();
        Regret?.Poll();
    }

    public void Durable(Machine machine, object journalled)
    {
        if (journalled is JournalEvent one)
            _log.Durable(machine.Name, one);
    }

    /// <summary>A restore has discarded the committed entries after this index.</summary>
    public void Rewind(long lastIndex)
    {
        _log.Rewind(lastIndex);
        _mayRun.Begin(_log.CommittedEntries.Aggregate(
            ClusterState.Empty, (state, entry) => ClusterStateMachine.Apply(state, entry).State));
        _writers.Rewind();
        VotersChanged(_log.Voters.Keys);
    }

    /// <summary>A node's journal was replaced by a backup.</summary>
    public void Restored(Machine machine, IEnumerable<JournalEvent> journal)
    {
        foreach (var one in journal)
            _log.Durable(machine.Name, one);
    }

    public void Acknowledged(LogCommand command, long index) => _log.Acknowledged(command, index);

    public void Committed(LogEntry entry)
    {
        if (_world.Elapsed - _windowSince >= CommitWindow)
            (_windowSince, _commits) = (_world.Elapsed, 0);
        if (++_commits > MaxCommits + (MaxCommitsPerResource * _log.Requested.Count))
            Violated("L1", FormattableString.Invariant(
                $"{_commits} entries were committed within {CommitWindow.TotalSeconds} s, the last one: {Short(entry.Command)}"));
        Decisions.Add(entry, _world.Elapsed);
        OnCommitted?.Invoke(entry);
        Stops.Committed(entry.Command);
        QuietDay?.Committed(entry.Command);
        Regret?.Committed(entry.Command);
        if (entry.Command is LoseNode loss)
            Availability.Lost(loss);
        if (entry.Command is MoveResource move)
            _writers.Moved(move);
        switch (entry.Command)
        {
            case ProveBoot proven:
                _writers.Proven(proven.Proof);
                Holds.Proven(proven.Proof);
                break;
            case DeclareSplit split when !IsPlausible(split):
                Violated("L1",
                    $"{split.Id} is said to have run on {string.Join(" and ", split.Copies.Select(s => s.Node))} at once, and did not.");
                break;
            case Genesis genesis:
                VotersChanged(genesis.Voters.Keys);
                break;
            case SetConfiguration configuration:
                VotersChanged(configuration.Voters.Keys);
                break;
            case PlaceStart placed:
                _writers.Placed(placed.Id, placed.Session.Node);
                _world.Trace.Add("log", $"{entry.Index}: {placed.Id} is placed on {placed.Session.Node}");
                break;
            default:
                _world.Trace.Add("log", $"{entry.Index}: {Short(entry.Command)}");
                break;
        }

        _mayRun.Committed(entry);
    }

    // A second running copy would already have ended the run, so a declared split is normally false. The exceptions are
    // a silent hypervisor, whose guests count as running, and a manually paused copy, which is real but does not end
    // the run.
    private bool IsPlausible(DeclareSplit split) => split.Copies.Select(s => _world.Machine(s.Node))
        .Any(m => m.IsHypervisorSilent || m.Guests.GetValueOrDefault(split.Id) is { Pause: not Standstill.None });

    private void VotersChanged(IEnumerable<NodeName> voters)
    {
        _quorum.VotersChanged(voters);
        _selfFence.VotersChanged(voters);
    }

    private static string Short(LogCommand command) => command switch
    {
        LoseNode c => $"{c.Boot} is lost: {c.Reason}",
        StartFence c => $"{c.Boot} is being fenced",
        AdmitBoot c =>
            $"{c.Report.Session} is admitted with {string.Join(", ", c.Report.Guests.Values.Select(g => $"{g.Id} {g.State}"))}",
        ParkResource c => $"{c.Id} is in error: {c.Reason}",
        AddResource c => $"{c.Definition.Id} is added, {c.Requested}",
        MoveResource c => $"{c.Id} shall {c.Kind} to {c.Target}",
        HandOver c => $"{c.Id} is to be handed over",
        AbortMigration c => $"the migration of {c.Id} is given up: {c.Reason}",
        AdoptGuest c => $"{c.Id} is adopted on {c.Session.Node}",
        SetRequested c => $"{c.Id} is requested {c.Requested}",
        RemoveResource c => $"{c.Id} is removed",
        _ => command.Describe(),
    };
}
