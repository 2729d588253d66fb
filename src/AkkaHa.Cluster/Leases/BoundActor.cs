using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Cluster.Leases;

/// <summary>Lists all denied boots whose self-fence bound is awaited. The wait for any other boot is aborted.</summary>
/// <param name="Cases">The boots.</param>
/// <param name="Configuration">The newest configuration in the CRM's log.</param>
/// <param name="Epoch">The CRM's epoch.</param>
internal sealed record OpenBounds(ImmutableList<BoundCase> Cases, Configuration? Configuration, Epoch Epoch);

/// <summary>The status text of the wait for a node's self-fence bound; empty once the wait is over.</summary>
internal sealed record BoundProgress(NodeName Node, string Text);

/// <summary>Executes a <see cref="BoundWait"/>: queries the voters, and passes proofs to the CRM.</summary>
internal sealed class BoundActor : ReceiveActor
{
    private readonly LocalNode _node;
    private BoundWait _wait = new();

    public BoundActor(LocalNode node)
    {
        _node = node;
        Receive<OpenBounds>(m => Do(_wait.Update(m.Cases, m.Configuration, m.Epoch, Context.System.Scheduler.MonotonicClock)));
        Receive<BoundAnswer>(answer => Do(_wait.OnAnswer(answer)));
    }

    private void Do((BoundWait Next, ImmutableList<BoundStep> Steps) turn)
    {
        _wait = turn.Next;
        foreach (var step in turn.Steps)
        {
            switch (step)
            {
                case BoundStep.Ask(var configuration, var question):
                    foreach (var voter in configuration.Voters.Keys.Where(_node.Nodes.ContainsKey))
                        Context.ActorSelection(_node.PathOn(voter, ActorNames.Grants)).Tell(question);
                    break;
                case BoundStep.Report(var node, var text):
                    Context.Parent.Tell(new BoundProgress(node, text));
                    break;
                case BoundStep.Prove(var proof):
                    Context.Parent.Tell(new FenceProven(proof));
                    break;
                default:
                    throw new InvariantViolation($"{step.GetType().Name} is no known step of a self-fence bound");
            }
        }
    }
}
