using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation;

namespace AkkaHa.Lab.Drills.Soak;

/// <summary>Submits random commands through random nodes, and records which were acknowledged.</summary>
internal sealed class SoakOperator(LabCluster lab, Chance chance)
{
    private const int Rules = 2;

    private readonly List<NodeName> _hosts = [.. lab.Plan.Hosts];
    private readonly List<ResourceId> _vms = [.. lab.Plan.Vms];

    public AcknowledgedCommands Acknowledged { get; } = new();

    public int Refused { get; private set; }

    /// <summary>Submits one command, and returns a description with its outcome.</summary>
    public Task<string> SubmitRandom()
    {
        var vm = _vms[chance.Below(_vms.Count)];
        var node = _hosts[chance.Below(_hosts.Count)];
        return chance.Below(12) switch
        {
            < 3 => Request(vm, (RequestedState)chance.Below(4)),
            3 or 4 => Request(vm, RequestedState.Started),
            < 8 => Submit(
                new MoveResource(vm, node, chance.Below(3) == 0 ? MoveKind.Relocate : MoveKind.Migrate, "a soak"), null, ""),
            8 => Maintain(node, isOn: true),
            9 => Maintain(node, isOn: false),
            10 => PutRule(FormattableString.Invariant($"soak{chance.Below(Rules)}")),
            _ => RemoveRule(FormattableString.Invariant($"soak{chance.Below(Rules)}")),
        };
    }

    /// <summary>Retries a command that the soak depends on, until it is acknowledged or refused.</summary>
    public async Task RetryUntilAnswered(Func<Task<string>> command)
    {
        for (var tries = 0; tries < 20; tries++)
        {
            if (!(await command().ConfigureAwait(false)).EndsWith(Unanswered, StringComparison.Ordinal))
                return;
        }
    }

    public Task<string> Request(ResourceId vm, RequestedState requested) =>
        Submit(new SetRequested(vm, requested), RequestOf(vm), requested.ToString().ToLowerInvariant());

    public Task<string> Maintain(NodeName node, bool isOn) =>
        Submit(new SetMaintenance(node, isOn), MaintenanceOf(node), isOn ? "on" : "off");

    public Task<string> Release(NodeName node) => Submit(new ReleaseNode(node), null, "");

    /// <summary>Removes a rule, which need not exist.</summary>
    public Task<string> RemoveRule(string rule) => Submit(new RemoveAffinity(new RuleName(rule)), RuleOf(rule), "gone");

    public IEnumerable<string> RuleNames => Enumerable.Range(0, Rules).Select(n => FormattableString.Invariant($"soak{n}"));

    /// <summary>Describes the acknowledged commands that are not in effect.</summary>
    public IEnumerable<string> LostCommands(StatusReply status, ResourceReply resources)
    {
        foreach (var subject in Acknowledged.Subjects.ToList())
        {
            var found = subject.Split(' ') switch
            {
                ["request", "of", var id] =>
                    status.Resources.FirstOrDefault(r => r.Id.ToString() == id)?.Requested ?? "gone",
                ["maintenance", "of", var node] =>
                    status.Nodes.Any(n => n.Name.Value == node && n.Condition == "maintenance") ? "on" : "off",
                ["rule", var name] => resources.Rules.Any(r => r.Name.Value == name) ? "there" : "gone",
                _ => throw new InvalidOperationException($"unknown subject: {subject}"),
            };
            if (Acknowledged.Compare(subject, found) is { } lost)
                yield return lost;
        }
    }

    private const string Unanswered = "no answer";

    private static string RequestOf(ResourceId vm) => $"request of {vm}";

    private static string MaintenanceOf(NodeName node) => $"maintenance of {node}";

    private static string RuleOf(string rule) => $"rule {rule}";

    private Task<string> PutRule(string rule)
    {
        var first = _vms[chance.Below(_vms.Count)];
        var second = _vms[(_vms.IndexOf(first) + 1 + chance.Below(_vms.Count - 1)) % _vms.Count];
        var kind = chance.Below(2) == 0 ? AffinityKind.Apart : AffinityKind.Together;
        var affinity = new AffinityRule(new RuleName(rule), kind, chance.Below(2) == 0, [first, second]);
        return Submit(new PutAffinity(affinity), RuleOf(rule), "there");
    }

    private async Task<string> Submit(LogCommand command, string? subject, string value)
    {
        var node = _hosts[chance.Below(_hosts.Count)];
        var description = command is MoveResource move ? $"{move.Kind} {move.Id} to {move.Target}"
            : subject is null ? command.Describe()
            : $"{subject}: {value}";
        var text = $"{description} through {node}";
        try
        {
            await lab.Submit(node, command).ConfigureAwait(false);
            if (subject is not null)
                Acknowledged.Acknowledge(subject, value);
            return $"{text}: done";
        }
        catch (OperatorException e) when (e.IsInputWrong)
        {
            Refused++;
            return $"{text}: refused, {e.Message}";
        }
        catch (OperatorException)
        {
            if (subject is not null)
                Acknowledged.RecordUnanswered(subject, value);
            return $"{text}: {Unanswered}";
        }
    }
}
