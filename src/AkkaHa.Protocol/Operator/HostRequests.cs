using System.Collections.Immutable;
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

/// <summary>
/// Asks a node to end its daemon for good while its guests keep running, or with <paramref name="IsCheck"/> only
/// whether it could.
/// </summary>
internal sealed record UninstallRequest(NodeName Node, bool IsCheck) : IHostRequest, IOperatorRequest<UninstallReply>
{
    /// <summary>Removed guests, which the node hands back to their platform before it answers.</summary>
    public ImmutableList<ResourceId> Released { get; init; } = [];

    TimeSpan IOperatorRequest.Timeout => Released.IsEmpty ? TimeSpan.FromSeconds(20) : TimeSpan.FromMinutes(5);
}

/// <param name="IsReady">Whether the node manages no guest, and is disarmed. Unless this was a check, it now stops.</param>
internal sealed record UninstallReply(bool IsReady);
