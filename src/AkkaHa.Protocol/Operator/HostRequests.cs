using AkkaHa.Core.Model;

namespace AkkaHa.Protocol.Operator;

/// <summary>A request for the daemon of one node. Any gateway forwards it there, even without quorum.</summary>
internal interface IHostRequest : IOperatorRequest
{
    NodeName Node { get; }
}

/// <summary>Asks a node for its part of a bug report, or to remove its secrets from <paramref name="Text"/>.</summary>
internal sealed record DiagnosticsRequest(NodeName Node, string? Text = null)
    : IHostRequest, IOperatorRequest<DiagnosticsReply>
{
    TimeSpan IOperatorRequest.Timeout => TimeSpan.FromSeconds(30);
}

/// <summary>A text without the secrets of the node that sends it.</summary>
internal sealed record DiagnosticsReply(string Text);
