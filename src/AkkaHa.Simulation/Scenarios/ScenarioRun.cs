using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Scenarios;

/// <summary>Runs a scenario on the real actors, and compares the final state with the expected one.</summary>
public sealed partial class ScenarioRun
{
    private static readonly TimeSpan FirstStepAt = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan StepInterval = TimeSpan.FromSeconds(100);
    private static readonly TimeSpan AfterLastCommand = TimeSpan.FromSeconds(500);
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryCommand = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan EvacuationTimeout = TimeSpan.FromSeconds(80);
    private static readonly TimeSpan GuestStart = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan GuestStop = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan CommandTimeout = TimeSpan.FromSeconds(20);

    private readonly Scenario _scenario;
    private readonly SimulatedWorld _world;
    private readonly OperatorClient _operator;
    private readonly ScenarioCommands _commands;
    private readonly FencedNodes _fenced;
    private readonly List<string> _differences = [];
    private ClusterState _state = ClusterState.Empty;
    private StatusReply? _status;

    private ScenarioRun(Scenario scenario, long seed, Action<string>? sink, string? actorLogLevel)
    {
        _scenario = scenario;
        _world = new SimulatedWorld(
            new WorldSettings
            {
                Seed = seed,
                Nodes = [.. scenario.Nodes.Select(n => n.Name)],
                BootTime = TimeSpan.FromSeconds(5),
                MemoryMib = scenario.NodeMemoryMib,
                // The files define no fence device, so fencing takes as long as a proof by the self-fence bound.
                FenceTime = TimeSpan.FromSeconds(21),
                // Nor do they have a storage heartbeat, which a node needs in order to freeze. Only a step powers one on.
                NodeConfiguration = "lease.on-quorum-loss = stop, fencing.after-fence = off",
                // An existing guest is added only if its disk is on a shared storage.
                HasStorage = scenario.Steps.SelectMany(step => step)
                    .Any(command => command.StartsWith("create ", StringComparison.Ordinal)),
                // Fixed times, so that concurrent starts and stops finish in the order in which they were issued.
                GuestStartMin = GuestStart,
                GuestStartMax = GuestStart,
                GuestStopMin = GuestStop,
                GuestStopMax = GuestStop,
                ActorLogLevel = actorLogLevel,
            },
            sink);
        _operator = new OperatorClient(_world);
        _commands = new ScenarioCommands(_world);
        _fenced = new FencedNodes(_world);
        _world.Oracles.OnCommitted = OnCommitted;
    }

    /// <summary>Runs a scenario.</summary>
    /// <param name="text">The scenario's text.</param>
    /// <param name="source">Its name in errors.</param>
    /// <param name="seed">The seed of all random choices.</param>
    /// <param name="sink">Receives every trace line.</param>
    /// <param name="actorLogLevel">The lowest level of actor logs to include in the trace; null for none.</param>
    /// <exception cref="FormatException">The text is not a valid scenario.</exception>
    public static ScenarioResult Of(
        string text, string source, long seed = 1, Action<string>? sink = null, string? actorLogLevel = null)
    {
        var run = new ScenarioRun(ScenarioFile.Read(text, source), seed, sink, actorLogLevel);
        run.Execute();
        return new ScenarioResult(run._scenario.Name, [.. run._differences], [.. run._world.Trace.Tail]);
    }

    /// <summary>Validates a scenario without running it. <paramref name="source"/> is its name in errors.</summary>
    /// <exception cref="FormatException">The text is not a valid scenario.</exception>
    public static void Check(string text, string source) => ScenarioFile.Read(text, source);

    private void Execute()
    {
        foreach (var node in _scenario.Nodes)
        {
            if (!node.HasNetwork)
                _commands.SetNetwork(node.Name, isOn: false);
            if (node.HasPower)
                _world.Machine(node.Name).PowerOn();
        }

        foreach (var resource in _scenario.Resources)
            _world.Misbehave(
                resource.Id,
                resource.IsInError ? new GuestBehaviour { StartFailures = int.MaxValue } : BehaviourOf(resource));

        var script = _world.Loop.Run(Script);
        var setup = _world.Loop.Run(SetUp);
        while (!script.IsCompleted && _world.RunFor(PollInterval))
        {
        }

        if (script.IsFaulted)
            _differences.Add(script.Exception!.InnerException!.Message);
        _world.RunFor(AfterLastCommand);
        if (setup.IsFaulted)
            _differences.Add(setup.Exception!.InnerException!.Message);
        AskStatus();
        _world.RunFor(PollInterval);
        Compare();
        foreach (var machine in _world.Machines.Values)
            machine.Daemon?.Kill();
    }

    private static GuestBehaviour BehaviourOf(ScenarioResource resource) => new()
    {
        StartFailures = resource.StartFailures,
        MigrationFailures = resource.MigrationFailures,
        StopFails = resource.StopFails,
        OnlyOn = resource.OnlyOn,
    };

    private async Task Script()
    {
        await _world.Loop.Delay(FirstStepAt);
        for (var number = 0; number < _scenario.Steps.Count; number++)
        {
            if (number > 0)
                await _world.Loop.Delay(StepInterval);
            foreach (var line in _scenario.Steps[number])
            {
                _world.Trace.Add("SCRIPT", line);
                await _commands.Delay(line);
                if (line.Split(' ') is [("shutdown" or "reboot"), var node])
                {
                    var kind = line.StartsWith("reboot", StringComparison.Ordinal) ? LeaveKind.Reboot : LeaveKind.Shutdown;
                    _ = _world.Loop.Run(() => ShutDownHost(_world.Machine(new NodeName(node)), kind));
                    continue;
                }

                if (line.Split(' ') is ["manual-migrate", var id, var to] && _world.RunningOn(ResourceId.Parse(id)).IsEmpty)
                {
                    ConfigureOn(ResourceId.Parse(id), new NodeName(to));
                    continue;
                }

                if (_commands.ToWorld(line))
                    continue;
                if (_commands.ToLog(line) is { } command)
                    SubmitWithRetries(command, _world.Elapsed + CommandTimeout);
                else
                    _differences.Add($"the command '{line}' cannot be given.");
            }
        }
    }

    /// <summary>
    /// Migrating a stopped guest manually moves only its definition. HA learns the new node when the resource is added
    /// again.
    /// </summary>
    private void ConfigureOn(ResourceId id, NodeName node)
    {
        if (_state.Resources.GetValueOrDefault(id) is { Removed: false } resource)
            SubmitWithRetries(new AddResource(resource.Definition, resource.Requested) { Node = node }, _world.Elapsed + CommandTimeout);
    }

    /// <summary>Announces the host's departure, waits until it is evacuated, and shuts it down.</summary>
    private async Task ShutDownHost(Machine machine, LeaveKind kind)
    {
        await SubmitAndWait(new BeginLeave(machine.Name, kind));
        for (var end = _world.Elapsed + EvacuationTimeout; !IsEvacuated(machine) && _world.Elapsed < end;)
            await _world.Loop.Delay(PollInterval);
        machine.Shutdown(isReboot: kind == LeaveKind.Reboot);
    }

    // A relocated guest that is placed only after its node has left would count as recovered from it.
    private bool IsEvacuated(Machine machine) => machine.Guests.Count == 0 && !_state.Resources.Values.Any(
        guest => guest.LastNode == machine.Name && guest.ReturnTo == machine.Name && guest.PreferredNode is not null);

    private void AskStatus()
    {
        foreach (var machine in _world.Machines.Values.Where(m => _commands.HasNetwork(m.Name)))
            _operator.Ask(machine.Name, status => _status = status);
    }

    private async Task SubmitAndWait(LogCommand command)
    {
        var isDone = false;
        string? refusal = null;
        for (var end = _world.Elapsed + (CommandTimeout * 3); !isDone && _world.Elapsed < end;)
        {
            Submit(command, answer => (isDone, refusal) = (answer is null, answer));
            await _world.Loop.Delay(TimeSpan.FromMilliseconds(200));
        }

        if (!isDone)
            _differences.Add($"{command.Describe()} was not taken: {refusal}");
    }

    /// <summary>Retries a command until it is accepted. Repeating a permanently refused command is harmless.</summary>
    private void SubmitWithRetries(LogCommand command, TimeSpan until)
    {
        var isDone = false;
        Submit(command, answer =>
        {
            isDone = answer is null;
            _world.Trace.Add("operator", answer ?? "done");
        });
        _world.Loop.After(RetryCommand, () =>
        {
            if (!isDone && _world.Elapsed < until)
                SubmitWithRetries(command, until);
        });
    }

    private void Submit(LogCommand command, Action<string?> onAnswer)
    {
        if (_world.Machines.Values.FirstOrDefault(m => m.Daemon is not null && _commands.HasNetwork(m.Name)) is { } machine)
            _operator.Submit(machine.Name, command, onAnswer);
    }

    private void OnCommitted(LogEntry entry)
    {
        _state = ClusterStateMachine.Apply(_state, entry).State;
        // The failure that puts a resource into error ends once it is there.
        bool HasFailed(ScenarioResource r) => _state.Resources.GetValueOrDefault(r.Id)?.Actual == ActualState.Error;
        foreach (var resource in _scenario.Resources.Where(r => r.IsInError && HasFailed(r)))
            _world.Misbehave(resource.Id, BehaviourOf(resource));
        _fenced.Update(_state);
    }

    private void Compare()
    {
        if (_world.Oracles.Violation is { } violation)
            _differences.Add($"{violation.Rule} is violated: {violation.Text}");
        foreach (var (id, expected) in _scenario.ExpectedResources)
        {
            var record = _state.Resources.GetValueOrDefault(id);
            var actual = record is null or { Removed: true } ? "unknown"
                : record.Requested == RequestedState.Ignored ? "ignored"
                : record.Actual.ToString().ToLowerInvariant();
            if (expected.Actual is { } wanted && wanted != actual)
                _differences.Add($"{id} is {actual} ({record?.Reason ?? record?.Actual.ToString()}); expected {wanted}.");
            var runs = _world.RunningOn(id);
            if (expected.ChecksNode && !(expected.Node is { } node ? runs is [var on] && on == node : runs.IsEmpty))
                _differences.Add($"{id} runs on [{string.Join(", ", runs)}]; expected {expected.Node?.ToString() ?? "none"}.");
        }

        foreach (var (name, expected) in _scenario.ExpectedNodes)
        {
            // A node that never joined counts as offline.
            var condition = _status?.Nodes.Find(n => n.Name == name)?.Condition is { } known
                ? (known == "unknown" ? "offline" : known)
                : "unknown";
            if (condition != expected)
                _differences.Add($"{name} is {condition}; expected {expected}.");
        }

        if (_scenario.ExpectedFenced is { } fenced && !fenced.SetEquals(_fenced.Names))
            _differences.Add($"[{string.Join(", ", _fenced.Names)}] had to be proven dead; expected [{string.Join(", ", fenced)}].");
    }
}
