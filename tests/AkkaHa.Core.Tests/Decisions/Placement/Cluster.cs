using System.Collections.Immutable;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Decisions.Protection;
using AkkaHa.Core.Log;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Tests.Decisions.Placement;

/// <summary>
/// A cluster whose nodes obey at once, for tests of the manager's decisions. A refused command fails the test, and
/// decisions are executed until none is left.
/// </summary>
internal sealed class Cluster
{
    private readonly Dictionary<NodeName, long> _sequences = [];
    private readonly Dictionary<NodeName, Dictionary<ResourceId, GuestReport>> _guests = [];
    private readonly Dictionary<NodeName, int> _boots = [];
    private readonly Dictionary<NodeName, int> _daemons = [];
    private readonly Dictionary<NodeName, long> _asOf = [];
    private readonly Dictionary<NodeName, ImmutableSortedDictionary<string, StorageSight>> _storages = [];
    private static readonly ImmutableSortedDictionary<string, StorageSight> NoStorages = ImmutableSortedDictionary.Create<string, StorageSight>(StringComparer.Ordinal);

    private readonly HashSet<NodeName> _members = [];
    private readonly List<Proof> _proofs = [];
    private readonly bool _hasManualTools;

    public Cluster(int nodes, int memoryMib = 65_536, int cpus = 0, bool hasManualTools = true)
    {
        _hasManualTools = hasManualTools;
        MemoryMib = memoryMib;
        Cpus = cpus;
        var names = Enumerable.Range(1, nodes).Select(Node).ToList();
        Give(new Genesis(Guid.Empty, names.Take(7).ToImmutableSortedDictionary(n => n, n => new Voter(n, Guid.Empty, 1))));
        foreach (var name in names)
            PowerOn(name);
        Run();
    }

    public bool HasFenceDevices { get; set; } = true;

    public int MemoryMib { get; }

    public int Cpus { get; }

    public ClusterState State { get; private set; } = ClusterState.Empty;

    public DateTimeOffset Clock { get; set; } = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public PlacementSettings Settings { get; set; } = PlacementSettings.Default with { StartsPerNode = 1000 };

    /// <summary>The same, with all other inputs of a decision.</summary>
    public ManagerSettings Manager => ManagerSettings.Default with { Placement = Settings, Zones = Zones };

    public ZoneMap Zones { get; set; } = ZoneMap.None;

    /// <summary>Decides whether a start fails, and why.</summary>
    public Func<ResourceId, NodeName, FailureCause?> Fails { get; set; } = (_, _) => null;

    /// <summary>Guests that survive a stop.</summary>
    public HashSet<ResourceId> StopsFail { get; } = [];

    /// <summary>Whether the nodes migrate live.</summary>
    public bool MigratesLive { get; set; }

    /// <summary>How long non-members have been absent.</summary>
    public TimeSpan AbsentFor { get; set; }

    /// <summary>The identities of nodes that another machine has replaced.</summary>
    public Dictionary<NodeName, string> Identities { get; } = [];

    /// <summary>The epoch of the acting CRM.</summary>
    public Epoch Epoch { get; set; } = new(1, Node(1), 1);

    /// <summary>The fence devices' readings of hosts that are off.</summary>
    public HostEvidence Hosts { get; set; } = HostEvidence.None;

    /// <summary>The observations from canary disks.</summary>
    public CanaryCount? Canaries { get; set; }

    public ImmutableList<CanaryWrite>? CanaryWrites { get; set; }

    /// <summary>Guests whose start waits for an image lock.</summary>
    public HashSet<ResourceId> Locked { get; } = [];

    /// <summary>The error that the target node reports for a drill.</summary>
    public DrillProblem? DrillProblem { get; set; }

    /// <summary>Guests that HA does not know, by node.</summary>
    public Dictionary<NodeName, ForeignLoad> Foreign { get; } = [];

    /// <summary>Whether all decisions are made before any order is executed, as in the real CRM.</summary>
    public bool DecidesAtOnce { get; init; }

    /// <summary>Called before each decision is executed.</summary>
    public Action<LogCommand> Decided { get; set; } = _ => { };

    /// <summary>Adds to the nodes' reports.</summary>
    public Func<NodeReport, NodeReport> Amend { get; set; } = report => report;

    /// <summary>Guests whose health check has not passed.</summary>
    public HashSet<ResourceId> StartingUp { get; } = [];

    /// <summary>The starts in the order in which they were placed.</summary>
    public List<(ResourceId Id, NodeName Node)> Starts { get; } = [];

    public static NodeName Node(int number) => new(FormattableString.Invariant($"pve{number}"));

    public static ResourceId Vm(int number) => ResourceId.Vm(number);

    public static ResourceDefinition Definition(int number, int memoryMib = 64) =>
        new(Vm(number), new Guid(number, 0, 0, new byte[8]), "", memoryMib, 1, [new DiskDefinition("nfs", $"/{number}")]);

    public static ResourceGroup Group(string name, params (int Node, int Priority)[] nodes) =>
        new(new GroupName(name), nodes.ToImmutableSortedDictionary(n => Node(n.Node), n => n.Priority));

    public static AffinityRule Rule(string name, AffinityKind kind, bool strict, params int[] vms) =>
        new(new RuleName(name), kind, strict, [.. vms.Select(Vm)]);

    public ResourceRecord this[int vm] => State.Resources[Vm(vm)];

    public string? Where(int vm) => this[vm].Actual == ActualState.Started ? this[vm].Owner!.Value.Node.Value : null;

    /// <summary>The most important blocker of a guest.</summary>
    public StartBlocker? Blocker(int vm, Observations? seen = null, ClusterState? state = null) =>
        Explain.Of(state ?? State, seen ?? Seen(), Settings, Vm(vm))!.Blockers.FirstOrDefault();

    /// <summary>Applies a command that must be accepted.</summary>
    public void Give(LogCommand command)
    {
        if (TryGive(command) is { } refusal)
            throw new Xunit.Sdk.XunitException($"{command} was refused: {refusal}");
    }

    /// <summary>Applies a command with everything that the CRM adds to an operator command.</summary>
    public void Submit(LogCommand command)
    {
        var (commands, refusal) = Submissions.Decide(State, command, Seen(), Manager);
        Assert.Null(refusal);
        foreach (var given in commands)
            Give(given);
    }

    /// <summary>Applies a command, and returns the reason if it is refused.</summary>
    public string? TryGive(LogCommand command)
    {
        var applied = ClusterStateMachine.Apply(State, new LogEntry(State.AppliedIndex + 1, Epoch, command));
        State = applied.State;
        return applied.Refusal;
    }

    /// <summary>Why an operator command would be refused, or null.</summary>
    public string? Refusal(LogCommand command) => Submissions.Refusal(State, command, Seen(), Manager);

    /// <summary>Changes the state directly, bypassing commands.</summary>
    public void Change(Func<ClusterState, ClusterState> change) => State = change(State);

    public Cluster Add(int number, ResourceDefinition? definition = null, RequestedState requested = RequestedState.Started, int? on = null)
    {
        Give(new AddResource(definition ?? Definition(number), requested) { Node = on is { } node ? Node(node) : null });
        return this;
    }

    public void PowerOn(NodeName name)
    {
        _boots[name] = _boots.GetValueOrDefault(name) + 1;
        _guests[name] = [];
        _asOf[name] = State.AppliedIndex;
        _members.Add(name);
    }

    /// <summary>Restarts the node's daemon. It finds the running guests, and knows no earlier orders.</summary>
    public void RestartDaemon(int number)
    {
        var name = Node(number);
        _daemons[name] = _daemons.GetValueOrDefault(name) + 1;
        _asOf[name] = -1;
        _guests[name] = _guests[name].Where(g => !g.Value.IsReleased).ToDictionary(g => g.Key, g => g.Value with { Token = Token.None });
    }

    /// <summary>The node dies and is proven dead at once.</summary>
    public void Kill(int number)
    {
        var name = Node(number);
        var boot = State.Nodes[name].Admitted!.Value;
        _members.Remove(name);
        _guests[name] = [];
        Give(new LoseNode(boot, "it is dead") { HoldsStrangers = true });
        Give(new ProveBoot(new Proof(boot, ProofKind.Device, "bmc", State.Nodes[name].DenialIndex!.Value)));
    }

    /// <summary>The device of a node that is being fenced has switched it off.</summary>
    public void SwitchOff(int number)
    {
        var node = State.Nodes[Node(number)];
        _members.Remove(node.Name);
        _guests[node.Name] = [];
        Give(new ProveBoot(new Proof(node.Admitted!.Value, ProofKind.Device, "bmc", node.DenialIndex!.Value)));
    }

    /// <summary>The node is cut off: lost, and not proven dead.</summary>
    public void Lose(int number)
    {
        _members.Remove(Node(number));
        Give(new LoseNode(State.Nodes[Node(number)].Admitted!.Value, "it is not heard") { HoldsStrangers = true });
    }

    /// <summary>An operator begins a new generation of the votes without the node.</summary>
    public void LeaveOut(int number) => Give(new SetConfiguration(State.Configuration!.Generation + 1, State.Configuration.Voters.Remove(Node(number))));

    /// <summary>The node is silent, but not yet lost in the log.</summary>
    public void CutOff(int number) => _members.Remove(Node(number));

    /// <summary>The node's daemon is stopped while nothing runs there.</summary>
    public void Leave(int number)
    {
        Give(new LeaveNode(Report(Node(number)) with { IsLeaving = true }) { HoldsStrangers = true, At = Clock });
        _members.Remove(Node(number));
    }

    /// <summary>The node rejoins with the same boot and guests.</summary>
    public void ComeBack(int number) => _members.Add(Node(number));

    public void RunByHand(int vm, int node) =>
        _guests[Node(node)][Vm(vm)] = new GuestReport(Vm(vm), Guid.Empty, GuestState.Running, Token.None);

    public void Die(int vm, int node, FailureCause cause = FailureCause.Guest) =>
        _guests[Node(node)][Vm(vm)] = _guests[Node(node)][Vm(vm)] with { State = GuestState.Stopped, Reason = "it crashed", Cause = cause };

    /// <summary>The node answers the newest order: it has no copy of the guest.</summary>
    public void HasNone(int vm, int node) =>
        _guests[Node(node)][Vm(vm)] = new GuestReport(Vm(vm), Guid.Empty, GuestState.Stopped, this[vm].Token);

    /// <summary>Adds an incoming copy that waits for a manual migration.</summary>
    public void AwaitByHand(int vm, int node, Standstill why = Standstill.None) =>
        _guests[Node(node)][Vm(vm)] = new(Vm(vm), Guid.Empty, GuestState.Incoming, Token.None) { Standstill = why };

    /// <summary>The node's copy is in an operation; null ends it.</summary>
    public void Operate(int vm, int node, GuestOperation? operation, Standstill pause = Standstill.None) =>
        _guests[Node(node)][Vm(vm)] = _guests[Node(node)][Vm(vm)] with
        {
            Operation = operation,
            Standstill = pause,
            IsSeenRunning = pause == Standstill.None,
        };

    /// <summary>The guest is migrated away manually. This node does not report the destination.</summary>
    public void Depart(int vm, int node) =>
        _guests[Node(node)][Vm(vm)] = _guests[Node(node)][Vm(vm)] with { State = GuestState.Departed };

    /// <summary>The source's process outlasts the guest's next migration, until <see cref="Amend"/> is reset.</summary>
    public void KeepSending(int vm, int node) => Amend = report =>
        report.Session.Node == Node(node) && this[vm].Owner?.Node != Node(node) && this[vm].Migration?.Source.Node != Node(node)
        && report.Of(Vm(vm)) is { } guest
            ? report with { Guests = report.Guests.SetItem(Vm(vm), guest with { State = GuestState.Sending, IsHandedOver = true }) }
            : report;

    public void MoveDisk(int vm, int node) => _guests[Node(node)][Vm(vm)] = _guests[Node(node)][Vm(vm)] with { HasMovedDisk = true };

    public void Hang(int vm, int node) =>
        _guests[Node(node)][Vm(vm)] = _guests[Node(node)][Vm(vm)] with { State = GuestState.Failed, Cause = FailureCause.Hung, Reason = "it hung" };

    public void Storages(int node, params (string Name, bool IsUp)[] storages) =>
        _storages[Node(node)] = storages.ToImmutableSortedDictionary(s => s.Name, s => new StorageSight(s.IsUp), StringComparer.Ordinal);

    public void See(int node, string storage, StorageSight sight) =>
        _storages[Node(node)] = _storages.GetValueOrDefault(Node(node), NoStorages).SetItem(storage, sight);

    public Observations Seen() => new()
    {
        Now = TimeSpan.FromHours(1),
        LeadingSince = TimeSpan.Zero,
        Clock = Clock,
        Members = [.. _members],
        Reports = _members.ToImmutableSortedDictionary(n => n, n => Amend(Report(n))),
        Absences = State.Nodes.Keys.Where(n => !_members.Contains(n)).ToImmutableSortedDictionary(n => n, _ => new Absence(TimeSpan.FromHours(1) - AbsentFor, false)),
        Proofs = [.. _proofs],
        CanaryWrites = CanaryWrites,
        Epoch = Epoch,
        Canaries = Canaries,
        Hosts = Hosts with
        {
            ProvingLevels = State.Nodes.Keys.Where(_ => HasFenceDevices)
                .ToLookup(n => n, _ => ImmutableList.Create("bmc")),
        },
        DrillProblem = DrillProblem,
    };

    public List<GuestVerdict> Verdicts(Observations? seen = null) =>
        [.. new Verdicts(State, seen ??= Seen(), Manager).OfEachNode(new(State, seen, Settings))];

    public FailurePlan IfFails(params int[] nodes) => new Verdicts(State, Seen(), Manager).If([.. nodes.Select(Node)]);

    public IEnumerable<Problem> VerdictProblems(params Problem[] listed) =>
        Core.Decisions.Problems.VerdictProblems.Of(State, Seen(), Verdicts(), listed);

    /// <summary>The nodes execute their orders, without further decisions.</summary>
    public void Obey()
    {
        foreach (var order in Orders.Outstanding(State, Seen()))
            Obey(order);
    }

    /// <summary>Decides, commits and obeys until nothing is left to do.</summary>
    public Cluster Run(int maxRounds = 200, bool mustEnd = true)
    {
        for (var round = 0; round < maxRounds; round++)
        {
            foreach (var name in Orders.ToBeAsked(State, Seen()))
                _asOf[name] = State.AppliedIndex;
            var decided = Decide();
            for (var next = decided; DecidesAtOnce && !next.IsEmpty; next = Decide())
            {
                // Until nothing is left to decide.
            }

            var orders = Orders.Outstanding(State, Seen());
            foreach (var order in orders)
                Obey(order);
            if (decided.IsEmpty && orders.IsEmpty && Orders.ToBeAsked(State, Seen()).IsEmpty)
                return this;
        }

        if (!mustEnd)
            return this;
        throw new Xunit.Sdk.XunitException("The manager goes on deciding: " + string.Join(", ", Core.Decisions.Crm.Manager.Decide(State, Seen(), Manager)));
    }

    private ImmutableList<LogCommand> Decide()
    {
        var decided = Core.Decisions.Crm.Manager.Decide(State, Seen(), Manager);
        foreach (var command in decided)
        {
            if (command is PlaceStart start)
                Starts.Add((start.Id, start.Session.Node));
            Decided(command);
            Give(command);
        }

        return decided;
    }

    private void Obey(Order order)
    {
        var guests = _guests[order.Session.Node];
        guests[order.Id] = order switch
        {
            Order.Stop when StopsFail.Contains(order.Id) => new GuestReport(order.Id, Guid.Empty, GuestState.StopFailed, order.Token, "it does not die"),
            Order.Stop => new GuestReport(order.Id, Guid.Empty, GuestState.Stopped, order.Token),
            Order.Receive => new GuestReport(order.Id, Guid.Empty, GuestState.Incoming, order.Token) { Address = "tcp:there" },
            Order.Send => new GuestReport(order.Id, Guid.Empty, GuestState.AtSwitchOver, order.Token),
            Order.Complete => new GuestReport(order.Id, Guid.Empty, GuestState.Departed, order.Token),
            Order.Start { IsConfirmation: true } when guests.GetValueOrDefault(order.Id) is not { IsReleased: false } =>
                new GuestReport(order.Id, Guid.Empty, GuestState.Stopped, order.Token),
            Order.Attest or Order.Resume => (guests.GetValueOrDefault(order.Id) ?? new GuestReport(order.Id, Guid.Empty, GuestState.Stopped, order.Token)) with { Token = order.Token },
            Order.Start when Locked.Contains(order.Id) =>
                new GuestReport(order.Id, Guid.Empty, GuestState.Starting, order.Token) { Cause = FailureCause.Storage },
            _ when Fails(order.Id, order.Session.Node) is { } cause =>
                new GuestReport(order.Id, Guid.Empty, GuestState.Failed, order.Token, "it would not start") { Cause = cause },
            _ => new GuestReport(order.Id, Guid.Empty, GuestState.Running, order.Token),
        };
    }

    private NodeReport Report(NodeName name)
    {
        _sequences[name] = _sequences.GetValueOrDefault(name) + 1;
        var boot = new Boot(name, new BootId(FormattableString.Invariant($"boot-{_boots[name]}")));
        var guests = _guests[name].ToImmutableSortedDictionary(
            g => g.Key, g => g.Value with { IsStartingUp = StartingUp.Contains(g.Key) });
        return new NodeReport(new Session(boot, 1 + _daemons.GetValueOrDefault(name)), Identities.GetValueOrDefault(name, "machine-" + name), _sequences[name], MemoryMib, guests)
        {
            AsOf = _asOf[name],
            Cpus = Cpus,
            MigratesLive = MigratesLive,
            FindsCopies = true,
            Drivers =
                [.. State.Resources.Values.Select(guest => guest.Definition.Driver?.Name).OfType<string>().Distinct()],
            TakesMovedGuests = _hasManualTools,
            Storages = _storages.GetValueOrDefault(name, NoStorages),
            Foreign = Foreign.GetValueOrDefault(name, ForeignLoad.None),
        };
    }
}
