using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Tests.Decisions.Crm;

/// <content>Faults, and the operator commands that accompany them.</content>
internal sealed partial class World
{
    private static readonly string[] _storages = ["nfs1", "nfs2"];

    private void Break()
    {
        var node = AnyNode();
        switch (_chance.Next(_hasRules ? 28 : 20))
        {
            case 0:
                Tell($"power cut of {node.Name}");
                node.PowerOff();
                break;
            case 1:
                Tell($"power on of {node.Name}");
                node.PowerOn();
                break;
            case 2:
                Tell($"{node.Name} is cut off");
                node.IsCutOff = true;
                break;
            case 3:
                Tell($"{node.Name} is heard again");
                node.IsCutOff = false;
                break;
            case 4:
                Tell($"daemon of {node.Name} dies");
                node.StopDaemon();
                break;
            case 5:
                Tell($"daemon of {node.Name} starts");
                node.StartDaemon();
                break;
            case 6 when node.Running.Count > 0:
                var victim = node.Running.ElementAt(_chance.Next(node.Running.Count));
                Tell($"{victim} crashes on {node.Name}");
                node.Crash(victim);
                break;
            case 7:
                Tell("another CRM takes over");
                TakeOver();
                break;
            case 8:
                Submit(AnyRequest());
                break;
            case 9:
                Submit(new RemoveResource(AnyResource()) { Purge = _chance.Next(2) == 0 });
                break;
            case 10:
                Submit(_chance.Next(2) == 0
                    ? new AddResource(DefinitionOf(AnyResource()), (RequestedState)_chance.Next(2)) { Node = _chance.Next(2) == 0 ? node.Name : null }
                    : new ClearError(AnyResource()));
                break;
            case 11:
                StartByHand(node, AnyResource());
                break;
            case 12:
                Submit(Maintain(node.Name));
                break;
            case 13 or 14 or 15:
                Submit(new MoveResource(AnyResource(), node.Name, _chance.Next(4) == 0 ? MoveKind.Relocate : MoveKind.Migrate, "an operator asked")
                {
                    IsForced = _chance.Next(8) == 0,
                });
                break;
            case 16:
                var storage = _storages[_chance.Next(_storages.Length)];
                Tell($"{node.Name} {(node.LostStorages.Remove(storage) ? "reaches" : "does not reach")} {storage}");
                if (_chance.Next(2) == 0)
                    node.LostStorages.Add(storage);
                break;
            case 17:
                var others = Nodes.Where(_ => _chance.Next(3) == 0).ToList();
                Tell($"power cut of {string.Join(", ", others.Select(n => n.Name))} at once");
                others.ForEach(n => n.PowerOff());
                break;
            case 18:
                Tell($"{node.Name} is to leave cleanly");
                node.Leave();
                break;
            case 19:
                Submit(new ApproveFencing(node.Name));
                break;
            case > 19:
                Submit(AnyRuleCommand());
                break;
        }
    }

    private SetRequested AnyRequest()
    {
        var requested = _chance.Next(2) == 0 ? RequestedState.Started : (RequestedState)_chance.Next(4);
        return new SetRequested(AnyResource(), requested)
        {
            Until = requested == RequestedState.Ignored && _chance.Next(2) == 0 ? DateTimeOffset.UnixEpoch + _now + TimeSpan.FromSeconds(_chance.Next(1, 60)) : null,
            StopWithin = requested == RequestedState.Stopped && _chance.Next(2) == 0 ? TimeSpan.FromSeconds(_chance.Next(30)) : null,
        };
    }

    /// <summary>An operator starts and cancels maintenance, and briefly disarms the cluster.</summary>
    private LogCommand Maintain(NodeName node) => _chance.Next(8) switch
    {
        0 or 1 => new SetMaintenance(node, true),
        2 => new SetMaintenance(node, false),
        3 => new BeginLeave(node, (LeaveKind)_chance.Next(2)),
        4 => new CancelLeave(node),
        5 => new SetShutdownPolicy((ShutdownPolicy)_chance.Next(4)),
        6 => new SetArmed(_chance.Next(3) != 0, "a switch is replaced"),
        _ => new ReleaseNode(node),
    };

    private SimNode AnyNode() => Nodes[_chance.Next(Nodes.Count)];

    private ResourceId AnyResource() => ResourceId.Vm(100 + _chance.Next(_resources));

    private LogCommand AnyRuleCommand()
    {
        var name = FormattableString.Invariant($"r{_chance.Next(3)}");
        var group = new ResourceGroup(
            new GroupName(name), Nodes.Where(_ => _chance.Next(2) == 0).ToImmutableSortedDictionary(n => n.Name, _ => _chance.Next(3)))
        { Restricted = _chance.Next(2) == 0, Failback = _chance.Next(2) == 0 };
        switch (_chance.Next(6))
        {
            case 0:
                return new PutGroup(group) { AllowOffline = _chance.Next(2) == 0 };
            case 1:
                return new RemoveGroup(group.Name);
            case 2:
                return new RemoveAffinity(new RuleName(name));
            case 3 or 4:
                var kind = _chance.Next(2) == 0 ? AffinityKind.Apart : AffinityKind.Together;
                return new PutAffinity(new AffinityRule(new RuleName(name), kind, _chance.Next(3) > 0, [AnyResource(), AnyResource(), AnyResource()]));
            default:
                var resource = AnyResource();
                return new SetResource(DefinitionOf(resource) with
                {
                    Group = _chance.Next(3) == 0 ? null : group.Name,
                    BootOrder = _chance.Next(3) == 0 ? _chance.Next(3) : null,
                    After = _chance.Next(4) == 0 ? [AnyResource()] : [],
                    StartDelay = TimeSpan.FromSeconds(_chance.Next(3)),
                    ReadinessTimeout = TimeSpan.FromSeconds(20),
                    Failback = _chance.Next(3) == 0 ? _chance.Next(2) == 0 : null,
                    OnStopFailure = (StopFailurePolicy)_chance.Next(2),
                    OnStorageFailure = (StorageFailurePolicy)_chance.Next(3),
                    Disks = _chance.Next(2) == 0 ? [] : [new DiskDefinition(_storages[_chance.Next(_storages.Length)], $"/{resource}")],
                });
        }
    }

    /// <summary>Submits an operator command as the CRM does: validated, and applied atomically.</summary>
    private void Submit(LogCommand command)
    {
        var refusal = Submissions.Refusal(Projected, command, Seen(), Settings);
        Tell($"an operator gives {command}{(refusal is null ? "" : $", which is refused: {refusal}")}");
        if (refusal is not null)
            return;
        foreach (var part in Submissions.WithUnit(Projected, command, Looked()))
            Append(part);
    }
}
