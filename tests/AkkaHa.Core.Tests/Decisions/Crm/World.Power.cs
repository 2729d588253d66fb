using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Tests.Decisions.Crm;

/// <summary>
/// Power requests, manual confirmations, and the policy that powers fenced nodes on again. Devices execute orders late,
/// twice, and after they were withdrawn. A confirmation refers to the boot that the operator saw, and may arrive long
/// after it.
/// </summary>
internal sealed partial class World
{
    private readonly List<(NodeName Node, bool On)> _lateSwitches = [];
    private readonly List<(NodeName Node, BootId Boot)> _words = [];
    private readonly List<PowerResult> _switched = [];

    /// <summary>Enables these events.</summary>
    public bool SwitchesPower { get; set; }

    /// <summary>How often each event occurred. A run without any proves nothing.</summary>
    public Dictionary<string, int> PowerSteps { get; } = [];

    private ManagerSettings Settings => SwitchesPower
        ? ManagerSettings.Default with { SwitchedOnAgain = [.. Nodes.Where((_, i) => i % 2 == 0).Select(n => n.Name)] }
        : ManagerSettings.Default;

    private void OperatePower()
    {
        var node = Nodes[_chance.Next(Nodes.Count)];
        switch (_chance.Next(4))
        {
            case 0:
                var order = new SwitchPower(node.Name, _chance.Next(2) == 0, "an operator asked");
                if (Submissions.Refusal(Projected, order, Seen(), Settings) is null)
                {
                    Count(order.On ? "ordered on" : $"ordered off while {Projected.Nodes[node.Name].Condition}");
                    Submit(order);
                }

                break;
            case 1 when !node.HasPower && Committed.Nodes.GetValueOrDefault(node.Name)?.Admitted is { } seen:
                _words.Add((node.Name, seen.Id));
                break;
            case 2 when _words.Count > 0:
                var (name, boot) = TakeOne(_words);
                if (Confirmation.Refusal(Committed, name, boot) is not null || Committed.Nodes[name] is not { Condition: NodeCondition.Lost } lost)
                    break;
                Count("word");
                Tell($"an operator says that {lost.Admitted} is off");
                _proofs.Add(new Proof(lost.Admitted!.Value, ProofKind.Operator, "the word of a person", lost.DenialIndex!.Value));
                break;
            case 3 when _lateSwitches.Count > 0:
                var (late, on) = TakeOne(_lateSwitches);
                Count("late switch");
                Switch(late, on);
                break;
        }
    }

    private void CarryOutPower(bool faults)
    {
        var open = PowerRequests.Open(Committed);
        _switched.RemoveAll(s => !open.Contains(s.Task));
        if (open.IsEmpty)
            return;
        var task = open[_chance.Next(open.Count)];
        if (faults && _chance.Next(4) == 0)
            _lateSwitches.Add((task.Node, task.Request.IsOn));
        if (!faults || _chance.Next(4) != 0)
            Switch(task.Node, task.Request.IsOn);
        _switched.Add(new PowerResult(task, "its device has answered"));
    }

    private void Switch(NodeName name, bool on)
    {
        Tell($"the device of {name} switches it {(on ? "on" : "off")}");
        if (on)
            Node(name).PowerOn();
        else
            Node(name).PowerOff();
    }

    private void Count(string what) => PowerSteps[what] = PowerSteps.GetValueOrDefault(what) + 1;
}
