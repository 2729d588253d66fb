using AkkaHa.Core.Model;

namespace AkkaHa.Protocol.Operator;

/// <summary>
/// An operator's word that a lost node has no power. Answered once the proof is committed, or with the reason why the word is not taken.
/// </summary>
/// <param name="Node">The node.</param>
/// <param name="Boot">The boot that the operator was shown as lost: the word counts for no later one.</param>
public sealed record ConfirmOff(NodeName Node, BootId Boot) : IOperatorRequest<CommandAccepted>, IAttributedRequest
{
    /// <summary>Who says it, as USER@HOST: stands in the proof.</summary>
    public string By { get; init; } = "";

    /// <summary>Whether the word counts against a fence device that reads the node as on.</summary>
    public bool IsForced { get; init; }

    object IAttributedRequest.AttributedTo(string author) => this with { By = author };
}
