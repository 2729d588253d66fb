using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Faults;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Runs;

/// <summary>An operator who applies configurations, removes a node, and later adds it again.</summary>
internal sealed class ConfigChanges(SimulatedWorld world, Chance chance)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    // Other steps assume the original votes, or start guests on a node that may have been removed.
    private static readonly ImmutableArray<string> SafeWithRemoval =
        ["started", "stopped", "disabled", "migrate", "relocate", "ignored", "maintenance", "service", "drill", "drill-all"];

    // Each change sets starts-per-node to a value of its own.
    private int _value = 100;
    private int _acknowledged;
    private NodeName? _leaving;

    public static bool IsStep(OperatorStep step) => step.Verb is "config" or "bad-config" or "remove-node";

    public static RunPlan AddTo(RunPlan plan)
    {
        var chance = new Chance(plan.Seed, "configuration");
        if (!chance.Is(0.3))
            return plan;
        var mayRemove = plan.Operator.All(step => SafeWithRemoval.Contains(step.Verb))
            && plan.Faults.All(f => f.Kind is not (FaultKind.DiskReplaced or FaultKind.BmcsCrossed));
        string[] verbs = ["config", "config", "bad-config", "config", .. mayRemove ? ["remove-node"] : (string[])[]];
        var steps = verbs.Select(verb =>
            new OperatorStep(
                Math.Round(plan.SafetySeconds * (0.1 + (0.7 * chance.NextDouble())), 3), Node(), verb, "", Node()));
        return plan with { Operator = [.. plan.Operator, .. steps] };

        string Node() => Swarm.Node(chance.Between(1, plan.Nodes));
    }

    public void Apply(NodeName via, NodeName? rejectedBy)
    {
        var value = ++_value;
        if (rejectedBy is { } node)
            world.Machine(node).Config.Unacceptable.Add(value);
        var text = value.ToString(CultureInfo.InvariantCulture);
        var lines = $$"""
            akkaha.placement.starts-per-node = {{text}}
            akkaha.fencing.devices.spare { type = ipmi, host = bmc, user = ha, password-file = {{SimulatedConfigHost.SecretFile}} }
            """;
        Append(via, lines, [new("secrets/bmc", [.. Encoding.UTF8.GetBytes(text)])], () => _acknowledged = value);
    }

    public void Remove(NodeName node)
    {
        _leaving = node;
        Repeat(node, world.Elapsed + TimeSpan.FromSeconds(chance.Between(30, 70)));
    }

    /// <summary>
    /// Why the nodes do not all run one configuration with every acknowledged change; null if they do.
    /// </summary>
    public string? Unsettled()
    {
        if (!world.Settings.SharesConfig)
            return null;
        if (_leaving is not null)
            return $"{_leaving} is not back in the cluster.";
        var versions = world.Machines.Values.Select(machine => (
            Text: machine.Config.Text(SimulatedConfigHost.SharedFile)!,
            machine.Config.Text(SimulatedConfigHost.SecretFile),
            machine.Daemon?.Settings.Placement.StartsPerNode)).Distinct().ToList();
        if (versions is not [var only])
            return "the nodes run different configurations.";
        // Continuing without a majority, or from a backup, may lose acknowledged changes.
        var mayHaveLostEntries = world.Oracles.State is { Configuration.Generation: > 1 } or { WasRestored: true };
        var isKept = _acknowledged == 0 || mayHaveLostEntries
            || only.Text.Contains(FormattableString.Invariant($"= {_acknowledged}"), StringComparison.Ordinal);
        return isKept ? null : "an acknowledged configuration is lost.";
    }

    private void Repeat(NodeName node, TimeSpan addAt) => world.Loop.After(Pause, () =>
    {
        var via = chance.Of([.. world.Machines.Keys.Where(other => other != node).DefaultIfEmpty(node)]);
        if (world.Elapsed >= addAt)
            AddAgain(via, node, mayEnd: world.Elapsed >= addAt + TimeSpan.FromSeconds(30));
        else
            Ask<NodeChangeProgress>(
                via,
                new ChangeNode(node, Removes: true) { AllowsDowntime = true },
                progress => OnProgress(via, node, progress));
        if (_leaving is not null)
            Repeat(node, addAt);
    });

    private void OnProgress(NodeName via, NodeName node, NodeChangeProgress progress)
    {
        if (progress.WaitsFor.Length == 0 && world.Machine(via).Daemon?.Settings.Nodes.ContainsKey(node) == true)
            Ask<ConfigReport>(via, new ChangeConfig { Without = node }, _ => world.Trace.Add("operator", $"{node} is removed"));
    }

    private void AddAgain(NodeName via, NodeName node, bool mayEnd)
    {
        var state = world.Oracles.State;
        if (world.Machine(via).Daemon?.Settings.Nodes.ContainsKey(node) == false)
            Append(via, world.Configuration.SharedText, [], () => { });
        else if (state.Roster.Removed.Contains(node))
            Ask<CommandAccepted>(via, new ChangeNode(node, Removes: false), _ => { });
        else
            world.Machine(node).Config.IsRetired = false;
        var isBack = state.Nodes.GetValueOrDefault(node) is { IsOnline: true } && state.Roster.Joining.IsEmpty;
        _leaving = mayEnd && isBack && !world.Machine(node).Config.IsRetired ? null : node;
    }

    private void Append(NodeName via, string lines, ImmutableList<ConfigFile> secrets, Action onCommitted) =>
        Ask<ConfigText>(via, new ShowConfig(), shown => Ask<ConfigReport>(
            via,
            new ChangeConfig { Text = $"{shown.Text}{lines}\n", BasedOn = shown.Revision, Secrets = secrets },
            report =>
            {
                world.Trace.Add("operator", FormattableString.Invariant($"revision {report.Committed} is acknowledged"));
                onCommitted();
            }));

    private void Ask<T>(
        NodeName via, object request, Action<T> next) => world.Machine(via).Daemon?.Ask(request, reply =>
    {
        if (reply is T expected)
            next(expected);
        else
            world.Trace.Add("operator", $"{request.GetType().Name} is refused: {(reply as CommandRefused)?.Reason}");
    });
}
