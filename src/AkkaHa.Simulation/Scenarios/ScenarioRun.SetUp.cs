using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Runs;

namespace AkkaHa.Simulation.Scenarios;

/// <content>Applies the scenario's configuration to the cluster.</content>
public sealed partial class ScenarioRun
{
    /// <summary>Submits the configuration as soon as all reachable nodes are online.</summary>
    private async Task SetUp()
    {
        await _world.Loop.Delay(FirstStepAt + PollInterval);
        while (!IsComplete())
        {
            AskStatus();
            InitIncomplete();
            await _world.Loop.Delay(PollInterval);
        }

        if (_scenario.ShutdownPolicy != ShutdownPolicy.Conditional)
            await SubmitAndWait(new SetShutdownPolicy(_scenario.ShutdownPolicy));
        foreach (var group in _scenario.Groups)
        {
            var definition = new ResourceGroup(new GroupName(group.Name), group.Nodes)
            {
                Restricted = group.Restricted,
                Failback = group.Failback,
            };
            await SubmitAndWait(new PutGroup(definition) { AllowOffline = true });
        }

        // A rule can only name existing resources. Those that it keeps apart start after it, so they need not move.
        var apart = _scenario.Resources.Where(r => r.Requested == RequestedState.Started
            && _scenario.Affinity.Any(a => a.Kind == AffinityKind.Apart && a.Resources.Contains(r.Id))).ToList();
        // The placement of guests that belong together depends on all of them, so none starts before their rule exists.
        var isHeld = _scenario.Affinity.Any(a => a.Kind == AffinityKind.Together);
        if (isHeld)
            await SubmitAndWait(new SetArmed(false, "guests and their rules are being added"));
        foreach (var resource in _scenario.Resources)
        {
            // A resource in error must fail on its own node, without trying another.
            var definition = resource.IsInError ? Definition(resource) with { MaxRestart = 0, MaxRelocate = 0 } : Definition(resource);
            var requested = apart.Contains(resource) ? RequestedState.Stopped : resource.Requested;
            await SubmitAndWait(new AddResource(definition, requested) { Node = resource.Node });
        }

        for (var number = 0; number < _scenario.Affinity.Count; number++)
        {
            var rule = _scenario.Affinity[number];
            var name = new RuleName(string.Create(CultureInfo.InvariantCulture, $"rule{number + 1}"));
            await SubmitAndWait(new PutAffinity(new AffinityRule(name, rule.Kind, rule.Strict, [.. rule.Resources])));
        }

        if (isHeld)
            await SubmitAndWait(new SetArmed(true, ""));
        foreach (var resource in apart)
            await SubmitAndWait(new SetRequested(resource.Id, RequestedState.Started));
        foreach (var resource in _scenario.Resources.Where(r => r.IsInError))
        {
            while (_state.Resources[resource.Id].Actual != ActualState.Error)
                await _world.Loop.Delay(PollInterval);
            await SubmitAndWait(new SetResource(Definition(resource)));
        }
    }

    private ResourceDefinition Definition(ScenarioResource resource)
    {
        var group = resource.Group ?? _scenario.Groups.FirstOrDefault(g => g.Members.Contains(resource.Id))?.Name;
        var definition = OperatorClient.Definition(resource.Id, memoryMib: 128);
        return definition with
        {
            MaxRestart = resource.MaxRestart ?? definition.MaxRestart,
            MaxRelocate = resource.MaxRelocate ?? definition.MaxRelocate,
            Group = group is null ? null : new GroupName(group),
            Failback = resource.Failback,
            BootOrder = resource.BootOrder,
            Priority = resource.Priority,
            IsExpendable = resource.IsExpendable,
            After = [.. resource.After],
            ReadinessTimeout = resource.ReadinessTimeout ?? definition.ReadinessTimeout,
            OnStopFailure = resource.OnStopFailure,
        };
    }

    private bool IsComplete() => _status is { IsStale: false } status && _world.Machines.Values.All(
        m => !m.IsOn || !_commands.HasNetwork(m.Name) || status.Nodes.Any(n => n.Name == m.Name && n.Condition == "online"));

    /// <summary>
    /// A cluster forms by itself only when all its voters are present. Otherwise an operator initializes it.
    /// </summary>
    private void InitIncomplete()
    {
        var reachable = _world.Machines.Values.Where(m => m.IsOn && _commands.HasNetwork(m.Name)).ToList();
        var total = _world.Machines.Count;
        var needsInit = _state.Configuration is null && reachable.Count != total;
        if (!needsInit || reachable.Count < Core.Membership.Majorities.Of(total))
            return;
        foreach (var machine in reachable)
            machine.Daemon?.Ask(InitCluster.Instance, _ => { });
    }
}
