using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Drills;
using AkkaHa.Core.State.Maintenance;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Faults;
using AkkaHa.Simulation.Oracles;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Runs;

/// <summary>
/// Executes a plan. In the safety phase, faults are injected and the safety rules must hold. Then all faults are
/// healed, and every VM must run within a time limit (L1).
/// </summary>
public sealed class Run
{
    private const int VmMemoryMib = 512;

    // VM numbers start just above this.
    internal const int FirstVm = 100;

    /// <summary>
    /// The time from healing until everything must run. It covers boots, the rejoin grace and retry backoff.
    /// </summary>
    private static readonly TimeSpan AttendedBound = TimeSpan.FromSeconds(240);

    // Longer than the first pause of a guest that is held back.
    private static readonly TimeSpan UnattendedBound = TimeSpan.FromMinutes(15);

    private static readonly TimeSpan FirstAdd = TimeSpan.FromSeconds(10);

    private static readonly ResourceGroup Restricted = new(
        new GroupName("few"), ImmutableSortedDictionary<NodeName, int>.Empty.Add(new NodeName(Swarm.Node(1)), 1))
    {
        Restricted = true,
    };

    private static readonly TimeSpan RetryCommand = TimeSpan.FromSeconds(5);

    private readonly RunPlan _plan;
    private readonly SimulatedWorld _world;
    private readonly FaultInjector _faults;
    private readonly OperatorClient _operator;
    private readonly ManualOperations _manual;
    private readonly RoutineWork _routine;
    private readonly LeftoverSteps _leftovers;
    private readonly MajorityLoss _majorityLoss;
    private readonly DiskRestore _diskRestore;
    private readonly Rollback _rollback;
    private readonly ConfigChanges _config;
    private readonly Chance _chance;
    private string _missing = "";
    private bool _isHealed;

    private Run(RunPlan plan, Action<string>? sink, string? actorLogLevel, CancellationToken stop)
    {
        _plan = plan;
        _chance = new Chance(plan.Seed, "operator");
        _world = new SimulatedWorld(
            new WorldSettings
            {
                Seed = plan.Seed,
                Nodes = [.. Enumerable.Range(1, plan.Nodes + (plan.HasArbiter ? 1 : 0)).Select(n => new NodeName(Swarm.Node(n)))],
                Arbiters = plan.HasArbiter ? [new NodeName(Swarm.Node(plan.Nodes + 1))] : [],
                Zones = plan.Zones,
                HasBmcs = plan.HasBmcs,
                MemoryMib = plan.VmsPerMachine * VmMemoryMib,
                NodeConfiguration = plan.HasWatchdogs ? "watchdog.device = simulated\n" + plan.Configuration : plan.Configuration,
                HasPdus = plan.HasPdus,
                HasSbd = plan.HasSbd,
                HasStorage = plan.HasStorage,
                ChecksStandbys = plan.ChecksStandbys,
                ChecksJournals = plan.ChecksJournals,
                MeasuresLoad = plan.Operator.Any(step => step.Verb == "rebalance"),
                MeasuresMemory = plan.IsUnattended,
                SharesConfig = plan.Operator.Any(ConfigChanges.IsStep),
                SourcesEndEarly = plan.SourcesEndEarly,
                HasSlowGuests = plan.HasSlowGuests,
                Unholdable = plan.HasUnholdableGuests
                    ? [.. Enumerable.Range(FirstVm, plan.Vms).Where(n => n % 3 == 0).Select(n => ResourceId.Vm(n))]
                    : [],
                HasNfs = plan.HasNfs,
                Drivers = plan.HasReplicas ? [DriverDefinition.Proxmox] : ["qemu"],
                HasCeph = plan.HasCeph,
                HasHeartbeatLun = plan.HasHeartbeatLun,
                HasEventLogs = plan.HasEventLogs,
                HasUplinks = plan.Faults.Any(fault => fault.Kind == FaultKind.UplinkDown),
                StartsByCommand = plan.StartsByCommand,
                HasManualTools = plan.HasManualTools,
                ClockDrift = plan.DriftPercent / 100,
                EntriesPerMessage = plan.EntriesPerMessage,
                RepairAfter = plan.IsUnattended ? null : TimeSpan.FromSeconds(plan.RepairSeconds),
                ActorLogLevel = actorLogLevel,
                HashSteps = sink is not null,
                Stop = stop,
            },
            sink);
        foreach (var machine in _world.Machines.Values)
            machine.Bmc.HasOwnPower = plan.BmcsHaveOwnPower;
        foreach (var (machine, skew) in _world.Machines.Values.Zip(plan.ClockSkewSeconds))
            machine.SetClockSkew(TimeSpan.FromSeconds(skew));
        _world.Oracles.QuietDay = plan.IsQuietDay ? new QuietDayOracle(_world.Oracles, _world) : null;
        _world.Oracles.Regret = plan.HasOnlyGaps ? new RegretOracle(_world.Oracles, _world) : null;
        _faults = new FaultInjector(_world);
        _operator = new OperatorClient(_world);
        _manual = new ManualOperations(_world, _operator, _faults);
        _routine = new RoutineWork(_world, _operator);
        _leftovers = new LeftoverSteps(_world, _operator, _faults);
        _diskRestore = new DiskRestore(_world, new Chance(plan.Seed, "restore")) { Disarms = plan.RestoresDisarmed };
        _majorityLoss = new MajorityLoss(_world, _operator, new Chance(plan.Seed, "majority loss"));
        _rollback = new Rollback(_world, _operator, _diskRestore, _majorityLoss, new Chance(plan.Seed, "rollback"));
        _config = new ConfigChanges(_world, new Chance(plan.Seed, "configuration changes"));
    }

    private TimeSpan LivenessBound => _plan.IsUnattended ? UnattendedBound : AttendedBound;

    /// <summary>Executes a plan.</summary>
    /// <param name="plan">The plan.</param>
    /// <param name="sink">Receives every trace line. With a sink, the hash also covers every step.</param>
    /// <param name="actorLogLevel">The lowest level of actor logs to include in the trace; null for none.</param>
    /// <param name="stop">Ends the run early, with a partial result.</param>
    public static RunResult Of(
        RunPlan plan, Action<string>? sink = null, string? actorLogLevel = null, CancellationToken stop = default)
    {
        var before = Environment.CpuUsage.TotalTime;
        var result = new Run(plan, sink, actorLogLevel, stop).Execute();
        return result with { ProcessorSeconds = (Environment.CpuUsage.TotalTime - before).TotalSeconds };
    }

    private RunResult Execute()
    {
        foreach (var fault in _plan.Faults)
            _faults.Schedule(fault);
        foreach (var step in _plan.Operator)
            _world.Loop.After(TimeSpan.FromSeconds(step.AtSeconds), () => Perform(step));
        if (_plan.RestrictedVms > 0)
            SubmitUntilDone(() => new PutGroup(Restricted) { AllowOffline = true }, FirstAdd,
                () => _world.Oracles.Log.Groups.ContainsKey(Restricted.Name));
        for (var n = 1; n <= _plan.Vms; n++)
            Add(ResourceId.Vm(FirstVm + n));
        if (_plan.KeepsZonesApart)
            SubmitUntilDone(() => new PutAffinity(ZoneFaults.Rule), FirstAdd,
                () => _isHealed || _world.Oracles.State.Affinity.Count > 0);
        if (_plan.HasReplicas && ReplicaSteps.Begin(_world, VmMemoryMib) is var container)
            SubmitUntilDone(() => new AddResource(container, RequestedState.Started), FirstAdd,
                () => _world.Oracles.Log.Requested.ContainsKey(container.Id));
        if (!_plan.IsUnattended)
            Supervise();
        _world.PowerOn();
        double? settled = null;
        if (_world.RunFor(TimeSpan.FromSeconds(_plan.SafetySeconds)))
        {
            if (!_plan.IsUnattended)
                _faults.Heal();
            _isHealed = true;
            var healed = _world.Elapsed;
            if (_world.RunUntil(IsSettled, LivenessBound))
                settled = (_world.Elapsed - healed).TotalSeconds;
            else if (!_world.Settings.Stop.IsCancellationRequested)
                _world.Oracles.Violated("L1", FormattableString.Invariant(
                    $"{LivenessBound.TotalSeconds} s after everything was healed {_missing}"));
            if (settled is not null && _plan.AwaitsNoProblems)
                AwaitNoProblems();
            if (settled is not null && !_plan.LastFaults.IsEmpty)
                LastFailure.Perform(_plan, _world, _operator);
        }

        foreach (var machine in _world.Machines.Values)
            machine.Daemon?.Kill();
        return new RunResult
        {
            Plan = _plan,
            Violation = _world.Oracles.Violation,
            IsCutShort = settled is null && _world.Oracles.Violation is null,
            SimulatedSeconds = _world.Elapsed.TotalSeconds,
            Steps = _world.EventLoop.Steps,
            Checks = _world.Oracles.Checks,
            Commits = _world.Oracles.Log.CommittedEntries.Count,
            Proofs = _world.Oracles.Log.Proofs,
            Epochs = _world.Oracles.Log.Epochs,
            Acknowledged = _operator.Acknowledged,
            Faults = _faults.Injected.ToImmutableSortedDictionary(),
            OutageSeconds = [.. _world.Oracles.Outages.Seconds],
            SettledAfterSeconds = settled,
            Tail = [.. _world.Trace.Tail],
            Hash = _world.Trace.Hash,
            Decisions = _world.Oracles.Decisions.ToString(),
        };
    }

    /// <summary>
    /// Whether every resource is in its requested state, both on the machines and in the CRM's status (L1).
    /// </summary>
    private bool IsSettled()
    {
        if (_plan.IsUnattended && _world.Machines.Values.FirstOrDefault(m => !m.MainsCut && !m.IsOn) is { } off)
        {
            _missing = $"{off.Name} is still off.";
            return false;
        }

        var node = _chance.Of([.. _world.Machines.Keys]);
        if (_operator.Status(node) is not { IsStale: false } status)
        {
            _missing = $"{node} has no answer of an acting CRM: {_operator.Status(node)?.WaitsFor}.";
            return false;
        }

        if (_config.Unsettled() is { } unsettled)
        {
            _missing = unsettled;
            return false;
        }

        // Indexed, because this runs ten times a second, with up to hundreds of VMs on dozens of nodes.
        var resources = status.Resources.ToDictionary(r => r.Id);
        var running = _world.Machines.Values
            .SelectMany(m => m.Guests.Values.Where(g => g.Executes), (m, g) => (g.Id, m.Name))
            .ToLookup(g => g.Id, g => g.Name);
        foreach (var (id, requested) in _world.Oracles.Log.Requested)
        {
            var reported = resources.GetValueOrDefault(id);
            var runs = running[id].ToList();
            var isRight = requested switch
            {
                RequestedState.Started => reported is { Actual: "started" } && runs is [var on] && reported.Node == on,
                RequestedState.Stopped => reported is { Actual: "stopped" } && runs is [],
                _ => true,
            };
            if (isRight && reported?.Requested == requested.ToString().ToLowerInvariant())
                continue;
            var (actual, where) = (reported?.Actual ?? "is not known", reported?.Node?.ToString() ?? "no node");
            _missing =
                $"{id} is requested {requested} and {actual} on {where} ({reported?.Reason}); it runs on [{string.Join(", ", runs)}].";
            return false;
        }

        return true;
    }

    private void AwaitNoProblems()
    {
        bool IsClear()
        {
            var status = _operator.Status(_chance.Of([.. _world.Machines.Keys]));
            var left = status is null ? null : ProblemOracle.LeftAfterHealing(status, _world.Oracles.State);
            _missing = left is null ? _missing : $"{left.Kind.Name}: {left.Text}";
            return status is not null && left is null;
        }

        if (!_world.RunUntil(IsClear, LivenessBound) && !_world.Settings.Stop.IsCancellationRequested)
            _world.Oracles.Violated("L3", $"The healed cluster still lists a problem: {_missing}");
    }

    private ResourceDefinition Definition(ResourceId id)
    {
        var guest = OperatorClient.Definition(id, VmMemoryMib) with
        {
            Group = id.Number <= FirstVm + _plan.RestrictedVms ? Restricted.Name : null,
        };
        // No simulated host can read a canary's disk, which would fail every drill.
        if (_plan.IsQuietDay)
            return guest with { IsCanary = false };
        return _plan.HasPriorities ? AutomationSteps.Ranked(guest) : guest;
    }

    private void Add(ResourceId id)
    {
        SubmitUntilDone(() => new AddResource(Definition(id), RequestedState.Started), FirstAdd,
            () => _world.Oracles.Log.Requested.ContainsKey(id));
    }

    private void Perform(OperatorStep step)
    {
        // With fewer votes, the one restored disk could be a majority, and no cluster survives losing that.
        if (_diskRestore.IsOpen && step.Verb is ("no-vote" or "expected"))
            return;
        var node = _world.NodeOf(step.Node);
        NodeName To() => _plan.Zones.Contains(step.To!) ? new(step.To!) : _world.NodeOf(step.To!);
        ResourceId Id() => ResourceId.Parse(step.Resource);
        Action act = step.Verb switch
        {
            "vote" => () => _operator.Change(node, new ChangeVoter(VoterChange.Add, To())),
            "no-vote" => () => _operator.Change(node, new ChangeVoter(VoterChange.Remove, To())),
            "same-vote" => () => _operator.Change(node, new ChangeVoter(VoterChange.Replace, To())),
            "expected" => () => _majorityLoss.Begin(node),
            "restore" => () => _diskRestore.Begin(node),
            "only-vote" => () => _rollback.RemoveOtherVotes(node),
            "backup" => () => _rollback.BackUp(node),
            "roll-back" => () => _rollback.Begin(node),
            "config" => () => _config.Apply(node, rejectedBy: null),
            "bad-config" => () => _config.Apply(node, To()),
            "remove-node" => () => _config.Remove(To()),
            "by-hand" => () => _manual.Move(Id(), To()),
            "by-hand-ignored" => () => _manual.MoveIgnored(node, Id(), To()),
            "start-by-hand" => () => _manual.Start(node, Id(), To()),
            "start-without-daemon" => () => _manual.StartWithoutDaemon(node, Id(), To(), isShutDown: false),
            "start-after-shutdown" => () => _manual.StartWithoutDaemon(node, Id(), To(), isShutDown: true),
            "move-without-daemon" => () => _manual.MoveWithoutDaemon(Id(), To()),
            "rescue" => () => _manual.Rescue(node, Id(), To()),
            "rebalance" => () => _operator.Rebalance(node),
            "create" => () => AutomationSteps.Create(_world.Machine(node), Definition(Id())),
            "lend-disks" => () => _manual.LendDisks(node, Id(), To()),
            LeftoverSteps.MoveDiskVerb => () => _leftovers.MoveDisk(node, Id()),
            LeftoverSteps.AddWhileOffVerb => () => _leftovers.AddWhileOff(node, Definition(Id()), To()),
            ReplicaSteps.LeavePlatformVerb => () => ReplicaSteps.LeavePlatform(_world, _world.Machine(To())),
            "back-up" => () => _routine.BackUp(Id()),
            "back-up-stopped" => () => _routine.BackUpStopped(node, Id()),
            "snapshot" => () => _routine.Snapshot(Id()),
            "save" => () => _routine.Save(Id()),
            _ => () => _operator.Submit(node, Command(step, Id, To)),
        };
        act();
    }

    private LogCommand Command(OperatorStep step, Func<ResourceId> id, Func<NodeName> to) => step.Verb switch
    {
        "maintenance" or "service" => new SetMaintenance(to(), step.Verb == "maintenance"),
        "rolling" => new BeginRolling([], step.Resource, Reboots: true) { AllowsDowntime = _plan.StartsByCommand },
        "shutdown" or "power-off" => new BeginShutdown(TimeSpan.FromSeconds(30), PowersOff: step.Verb == "power-off"),
        "rehearse" or "rehearse-boot" => new BeginRehearsal(new RehearsalRequest(null, step.Verb == "rehearse-boot")),
        "cancel-shutdown" => new EndShutdown(IsCancelled: true),
        "admission" => new SetOptions(AdmissionControl: true),
        "auto-protect" => new SetOptions(AutoProtect: true, AutoProtectAfter: TimeSpan.FromSeconds(10)),
        "stop-rolling" => StopRolling.ByOperator,
        "arm" or "disarm" => new SetArmed(step.Verb == "arm", "somebody works on the network"),
        // A cluster under random faults is never healthy enough for an unforced drill.
        "drill" or "drill-all" =>
            new BeginDrill(DrillTexts.Kind(step.Resource), to()) { RisksAll = step.Verb == "drill-all", IsForced = true },
        "add" => new AddResource(OperatorClient.Definition(id(), VmMemoryMib), RequestedState.Started),
        "remove" => new RemoveResource(id()),
        "disk" => new SetResource(Definition(id()) with { Disks = [new DiskDefinition("shared", step.To!)] }),
        "migrate" => new MoveResource(id(), to(), MoveKind.Migrate, "an operator asked for it"),
        "relocate" => new MoveResource(id(), to(), MoveKind.Relocate, "an operator asked for it"),
        _ => new SetRequested(id(), Enum.Parse<RequestedState>(step.Verb, ignoreCase: true)),
    };

    /// <summary>Submits a command through random nodes until it is committed.</summary>
    private void SubmitUntilDone(Func<LogCommand> command, TimeSpan after, Func<bool> isDone) => _world.Loop.After(after, () =>
    {
        if (isDone())
            return;
        _operator.Submit(_chance.Of([.. _world.Machines.Keys]), command());
        SubmitUntilDone(command, RetryCommand, isDone);
    });

    // An operator clears errors periodically. After healing, they also end quarantines, maintenance and drills, and arm
    // the cluster.
    private void Supervise() => _world.Loop.After(TimeSpan.FromSeconds(20), () =>
    {
        var node = _chance.Of([.. _world.Machines.Keys]);
        _operator.Ask(node, status =>
        {
            foreach (var resource in status.Resources.Where(r => r.Actual == "error"))
                _operator.Submit(node, new ClearError(resource.Id));
            foreach (var quarantined in status.Nodes.Where(n => _isHealed && n.Condition == "quarantined"))
                _operator.Submit(node, new ReleaseNode(quarantined.Name));
            foreach (var idle in status.Nodes.Where(n => _isHealed && n.Condition == "maintenance"))
                _operator.Submit(node, new SetMaintenance(idle.Name, Enable: false));
            if (_isHealed)
                _operator.Submit(node, new StopDrill("everything is to be healed"));
            if (_isHealed && _world.Oracles.State.Rolling is { IsActive: true })
                _operator.Submit(node, StopRolling.ByOperator);
            // If all hosts have gone down, the cluster must come back by itself.
            if (_isHealed && _world.Oracles.State.Shutdown?.Boots.Any(IsUp) == true)
                _operator.Submit(node, new EndShutdown(IsCancelled: true));
            if (_isHealed && !_world.Oracles.State.IsArmed)
                _operator.Submit(node, new SetArmed(true, ""));
        });
        if (_isHealed)
            _rollback.KillGuestsOnOtherDisks();
        Supervise();
    });

    private bool IsUp(Boot boot) => _world.Machine(boot.Node) is { IsOn: true } machine && machine.Boot == boot;
}
