using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Balancing;
using AkkaHa.Core.Model;

namespace AkkaHa.Protocol.Operator;

/// <summary>Asks an LRM for a <see cref="NodeLoad"/>.</summary>
internal sealed record LoadRequest;

/// <summary>Asks for the nodes' load and the running migrations.</summary>
internal sealed record ActivityQuery : IOperatorQuery<ActivityReply>;

/// <summary>The newest load of each node, without its guests', and the running migrations.</summary>
internal sealed record ActivityReply(ImmutableList<NodeLoad> Nodes, ImmutableList<MigrationStatus> Migrations);

/// <summary>A running migration, and the percentage of the guest's memory that is transferred.</summary>
internal sealed record MigrationStatus(ResourceId Id, NodeName From, NodeName To, int Percent);

/// <summary>Asks for a plan that evens out the load, and optionally starts it.</summary>
internal sealed record RebalanceRequest(bool Applies, string By = "")
    : IOperatorRequest<RebalanceReply>, IAttributedRequest
{
    Access? IOperatorRequest.Needs => Applies ? Access.Operate : Access.View;

    object IAttributedRequest.AttributedTo(string author) => this with { By = author };
}

/// <summary>A new plan, or what remains of the running one.</summary>
internal sealed record RebalanceReply(BalancePlan Plan, bool IsRunning);
