using System.Globalization;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Runs;

/// <summary>An operator who requests the status and submits commands through any node's gateway.</summary>
internal sealed class OperatorClient(SimulatedWorld world)
{
    private readonly Dictionary<NodeName, (long Question, StatusReply? Status)> _statuses = [];
    private long _questions;
    private readonly SortedSet<ResourceId> _guests = [];

    /// <summary>The resources whose addition was acknowledged.</summary>
    public IReadOnlySet<ResourceId> Guests => _guests;

    public int Acknowledged { get; private set; }

    public int Refused { get; private set; }

    /// <summary>A typical resource definition.</summary>
    public static ResourceDefinition Definition(ResourceId id, int memoryMib) => new(
        id, new Guid((int)id.Kind + 1, 0, 0, BitConverter.GetBytes((long)id.Number)), "", memoryMib, 1,
        [new DiskDefinition("shared", SharedDisks.Name(VmDefinition.NameOf(id)))])
    {
        IsCanary = id.Number % 4 == 1,
    };

    /// <summary>Returns the node's latest status, and requests a new one.</summary>
    public StatusReply? Status(NodeName node)
    {
        var question = ++_questions;
        AskStatus(node, status =>
        {
            // Answers may arrive out of order, because a node that waits for its cluster answers more slowly.
            if (_statuses.GetValueOrDefault(node).Question < question)
                _statuses[node] = (question, status);
        });
        return _statuses.GetValueOrDefault(node).Status;
    }

    /// <summary>Requests the status. Only an answer from an acting CRM is passed on.</summary>
    public void Ask(NodeName node, Action<StatusReply> onStatus) => AskStatus(node, status =>
    {
        if (!status.IsStale)
            onStatus(status);
    });

    public void Change(NodeName node, ChangeVoter change)
    {
        var isSent = world.Machine(node).Daemon?.Ask(change, reply => OnChanged(change, reply)) == true;
        if (!isSent || change.Change != VoterChange.Remove)
            return;
        world.Oracles.Log.LosesVote = change.Node;
        // The command may get lost, so the oracle's majorities must not rely on it for long.
        world.Loop.After(TimeSpan.FromSeconds(0.1), () => world.Oracles.Log.LosesVote = null);
    }

    public void Quorum(NodeName node, Action<QuorumStatus> onStatus) =>
        world.Machine(node).Daemon?.Ask(QuorumRequest.Instance, reply =>
        {
            if (reply is QuorumStatus status)
                onStatus(status);
        });

    public void Rebalance(NodeName node) => world.Machine(node).Daemon?.Ask(new RebalanceRequest(Applies: true), reply =>
        world.Trace.Add("operator", reply is RebalanceReply { Plan.Moves.Count: var moves }
            ? FormattableString.Invariant($"rebalances with {moves} moves")
            : $"cannot rebalance: {(reply as CommandRefused)?.Reason}"));

    /// <summary>Continues with fewer votes (<c>quorum expected</c>).</summary>
    public void Force(NodeName node, ForceExpected command) => world.Machine(node).Daemon?.Ask(command, reply =>
    {
        if (reply is CommandAccepted)
        {
            Acknowledged++;
            world.Trace.Add("operator", $"{node} goes on without the votes of {string.Join(", ", command.Dead)}");
        }
        else if (reply is CommandRefused refused)
        {
            Refused++;
            world.Trace.Add("operator",
                $"to go on without the votes of {string.Join(", ", command.Dead)} is refused: {refused.Reason}");
        }
    });

    /// <summary>
    /// Submits a command and reports its acknowledgement to the oracles. <paramref name="onAnswer"/> gets null if it
    /// was acknowledged, or else the reason for the refusal.
    /// </summary>
    public void Submit(NodeName node, LogCommand command, Action<string?>? onAnswer = null) =>
        world.Machine(node).Daemon?.Ask(new Submit(command) { AllowsDowntime = true }, reply =>
        {
            switch (reply)
            {
                case CommandAccepted accepted:
                    Acknowledged++;
                    world.Trace.Add("operator", string.Create(CultureInfo.InvariantCulture,
                        $"{command.Describe()} is acknowledged as entry {accepted.Index}"));
                    world.Oracles.Acknowledged(command, accepted.Index);
                    if (command is AddResource add)
                        _guests.Add(add.Definition.Id);
                    else if (command is RemoveResource remove)
                        _guests.Remove(remove.Id);
                    onAnswer?.Invoke(null);
                    break;
                case CommandRefused refused:
                    Refused++;
                    onAnswer?.Invoke(refused.Reason);
                    break;
            }
        });

    private void AskStatus(NodeName node, Action<StatusReply> onStatus) =>
        world.Machine(node).Daemon?.Ask(StatusRequest.Instance, reply =>
        {
            if (reply is not StatusReply status)
                return;
            world.Oracles.Blockers.Shown(status);
            world.Oracles.Problems.Shown(status);
            onStatus(status);
        });

    private void OnChanged(ChangeVoter change, object reply)
    {
        if (reply is CommandAccepted accepted)
        {
            Acknowledged++;
            world.Trace.Add("operator", string.Create(CultureInfo.InvariantCulture,
                $"{change.Change} the vote of {change.Node} is acknowledged as entry {accepted.Index}"));
        }
        else if (reply is CommandRefused refused)
        {
            Refused++;
            world.Trace.Add("operator", $"{change.Change} the vote of {change.Node} is refused: {refused.Reason}");
        }
    }
}
