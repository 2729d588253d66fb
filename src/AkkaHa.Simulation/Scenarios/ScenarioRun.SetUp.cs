using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Runs;

namespace AkkaHa.Simulation.Scenarios;

/// <content>How the cluster gets what the file has configured.</content>
public sealed partial class ScenarioRun
{
    /// <summary>What the file has configured is given to the cluster as soon as it is complete.</summary>
    private async Task SetUp()
    {
        await _world.Loop.Delay(FirstList + LookAgain);
        while (!IsComplete())
        {
            AskStatus();
            InitIncomplete();
            await _world.Loop.Delay(LookAgain);
        }

        if (_scenario.ShutdownPolicy != ShutdownPolicy.Conditional)
            await Insist(new SetShutdownPolicy(_scenario.ShutdownPolicy));
        foreach (var group in _scenario.Groups)
        {
            await Insist(new PutGroup(new ResourceGroup(new GroupName(group.Name), group.Nodes) { Restricted = group.Restricted, Failback = group.Failback })
            {
                AllowOffline = true,
            });
        }

        // A rule names resources that are there already. What it keeps apart starts once it stands, and need not move again.
        var apart = _scenario.Resources.Where(r => r.Requested == RequestedState.Started
            && _scenario.Affinity.Any(a => a.Kind == AffinityKind.Apart && a.Resources.Contains(r.Id))).ToList();
        // Where guests that belong together start depends on all of them, so none starts before their rule stands.
        var isHeld = _scenario.Affinity.Any(a => a.Kind == AffinityKind.Together);
        if (isHeld)
            await Insist(new SetArmed(false, "guests and their rules are being added"));
        foreach (var resource in _scenario.Resources)
        {
            // What is in error got there on its own node: it has tried no other one.
            var definition = resource.IsInError ? Definition(resource) with { MaxRestart = 0, MaxRelocate = 0 } : Definition(resource);
            await Insist(new AddResource(definition, apart.Contains(resource) ? RequestedState.Stopped : resource.Requested) { Node = resource.Node });
        }

        for (var number = 0; number < _scenario.Affinity.Count; number++)
        {
            var rule = _scenario.Affinity[number];
            await Insist(new PutAffinity(new AffinityRule(
                new RuleName(string.Create(CultureInfo.InvariantCulture, $"rule{number + 1}")), rule.Kind, rule.Strict, [.. rule.Resources])));
        }

        if (isHeld)
            await Insist(new SetArmed(true, ""));
        foreach (var resource in apart)
            await Insist(new SetRequested(resource.Id, RequestedState.Started));
        foreach (var resource in _scenario.Resources.Where(r => r.IsInError))
        {
            while (_state.Resources[resource.Id].Actual != ActualState.Error)
                await _world.Loop.Delay(LookAgain);
            await Insist(new SetResource(Definition(resource)));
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
            After = [.. resource.After],
            ReadinessTimeout = resource.ReadinessTimeout ?? definition.ReadinessTimeout,
            OnStopFailure = resource.OnStopFailure,
        };
    }

    private bool IsComplete() => _status is { IsStale: false } status && _world.Machines.Values.All(
        m => !m.IsOn || !_commands.HasNetwork(m.Name) || status.Nodes.Any(n => n.Name == m.Name && n.Condition == "online"));

    /// <summary>A cluster comes into being by itself only when all its voters are there; where one stays off, an operator says so.</summary>
    private void InitIncomplete()
    {
        var heard = _world.Machines.Values.Where(m => m.IsOn && _commands.HasNetwork(m.Name)).ToList();
        if (_state.Configuration is not null || heard.Count == _world.Machines.Count || heard.Count < Core.Membership.Majorities.Of(_world.Machines.Count))
            return;
        foreach (var machine in heard)
            machine.Daemon?.Ask(InitCluster.Instance, _ => { });
    }
}
