using AkkaHa.Core.Model;

namespace AkkaHa.Protocol.Operator;

/// <summary>
/// An operator's confirmation that a lost node is powered off. The reply comes once the proof is committed, or gives
/// the reason for the refusal.
/// </summary>
/// <param name="Node">The node.</param>
/// <param name="Boot">The boot that the operator saw as lost. The confirmation covers no later boot.</param>
internal sealed record ConfirmOff(NodeName Node, BootId Boot) : IOperatorRequest<CommandAccepted>, IAttributedRequest
{
    /// <summary>The operator, as USER@HOST; recorded in the proof.</summary>
    public string By { get; init; } = "";

    /// <summary>Whether the confirmation overrides a fence device that reads the node as on.</summary>
    public bool IsForced { get; init; }

    object IAttributedRequest.AttributedTo(string author) => this with { By = author };
}
