using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Protocol.Operator;

/// <summary>An administrator's request about the configuration files.</summary>
internal interface IConfigRequest;

/// <summary>Asks for the shared file that the node is using; answered with <see cref="ConfigText"/>.</summary>
internal sealed record ShowConfig : IConfigRequest, IOperatorRequest<ConfigText>
{
    TimeSpan IOperatorRequest.Timeout => TimeSpan.FromMinutes(1);
}

/// <summary>The shared file with its secrets hidden.</summary>
internal sealed record ConfigText(long Revision, string Text);

/// <summary>Asks one node to reload its own files; answered with <see cref="ConfigReport"/>.</summary>
internal sealed record ReloadConfig : IConfigRequest, IOperatorRequest<ConfigReport>
{
    TimeSpan IOperatorRequest.Timeout => TimeSpan.FromMinutes(1);
}

/// <summary>Changes the shared files on all nodes; answered with <see cref="ConfigReport"/>.</summary>
internal sealed record ChangeConfig : IConfigRequest, IOperatorRequest<ConfigReport>, IAttributedRequest
{
    /// <summary>The new shared file; null keeps the running one.</summary>
    public string? Text { get; init; }

    /// <summary>Takes the text from the node's disk instead.</summary>
    public bool ReadsDisk { get; init; }

    /// <summary>A node whose entries are deleted from the text.</summary>
    public NodeName? Without { get; init; }

    /// <summary>New contents of secret files. The others are taken from the node's disk.</summary>
    public ImmutableList<ConfigFile> Secrets { get; init; } = [];

    /// <summary>The revision that the text was derived from; null replaces any.</summary>
    public long? BasedOn { get; init; }

    /// <summary>Only validates and compares.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>The requesting operator.</summary>
    public string By { get; init; } = "";

    TimeSpan IOperatorRequest.Timeout => TimeSpan.FromMinutes(1);

    object IAttributedRequest.AttributedTo(string author) => this with { By = author };
}

/// <summary>A shared file, named relative to the configuration directory.</summary>
internal sealed record ConfigFile(string Name, ImmutableArray<byte> Content);

/// <summary>What a change means for one node, and the revision that the node has.</summary>
internal sealed record NodeConfigResult(NodeName Node, ConfigRevision Revision)
{
    /// <summary>Why the node rejects the change, or could not install it.</summary>
    public string? Error { get; init; }

    /// <summary>The differences from its running configuration, without secrets.</summary>
    public ImmutableList<string> Changes { get; init; } = [];

    /// <summary>The settings that take effect only when its daemon restarts.</summary>
    public ImmutableList<string> NeedRestart { get; init; } = [];
}

/// <summary>The outcome of a change.</summary>
/// <param name="Committed">The new revision; null if nothing was committed.</param>
/// <param name="Nodes">The nodes that have validated it.</param>
/// <param name="Absent">The nodes that will catch up.</param>
internal sealed record ConfigReport(
    long? Committed, ImmutableList<NodeConfigResult> Nodes, ImmutableList<NodeName> Absent);

/// <summary>Adds a configured node, or takes the next step in removing one.</summary>
internal sealed record ChangeNode(NodeName Node, bool Removes)
    : IOperatorRequest<CommandAccepted>, IOperatorRequest<NodeChangeProgress>, IAttributedRequest
{
    /// <inheritdoc cref="Submit.AllowsDowntime" />
    public bool AllowsDowntime { get; init; }

    /// <summary>The requesting operator.</summary>
    public string By { get; init; } = "";

    TimeSpan IOperatorRequest.Timeout => TimeSpan.FromMinutes(1);

    object IAttributedRequest.AttributedTo(string author) => this with { By = author };
}

/// <summary>Answers a step of a removal, which is repeated until the text is empty.</summary>
internal sealed record NodeChangeProgress(string WaitsFor);
