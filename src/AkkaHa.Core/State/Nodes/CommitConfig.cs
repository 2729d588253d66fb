using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>Names one version of the shared configuration files. The default value precedes the first one.</summary>
/// <param name="Generation">The generation of the votes, so that the side that an operator kept wins.</param>
/// <param name="Number">Counts the changes.</param>
/// <param name="Id">Distinguishes concurrent proposals. Random, because a hash would reveal weak secrets.</param>
internal readonly record struct ConfigRevision(long Generation, long Number, Guid Id)
{
    /// <summary>Whether it replaces the other one.</summary>
    public bool IsAfter(ConfigRevision other) =>
        (Generation, Number, Id).CompareTo((other.Generation, other.Number, other.Id)) > 0;
}

/// <summary>A change that would get a node fenced, with the steps to take instead.</summary>
/// <param name="Node">The only node that it affects, if any. That one cannot be harmed while it is offline.</param>
/// <param name="Text">The consequence and the steps.</param>
internal sealed record DisruptiveChange(NodeName? Node, string Text)
{
    public bool IsHarmlessIn(ClusterState state) => !state.IsArmed
        || (Node is { } node
            && (!state.KnowsNode(node) || state.Nodes.GetValueOrDefault(node) is { Condition: NodeCondition.Offline }));
}

/// <summary>The part of a configuration change that concerns the cluster's state.</summary>
internal sealed record ConfigChange(
    ImmutableList<AddNode> AddedNodes, ImmutableList<NodeName> RemovedNodes, ImmutableList<string> RemovedStorages)
{
    /// <summary>Checked where the change is proposed. It is not part of the log.</summary>
    internal ImmutableList<DisruptiveChange> Disruptions { get; init; } = [];

    /// <summary>Why the cluster cannot take the change; null if it can.</summary>
    public string? Refusal(ClusterState state)
    {
        if (Disruptions.Find(change => !change.IsHarmlessIn(state)) is { } disruption)
            return disruption.Text;
        if (RemovedNodes.FindAll(state.KnowsNode) is [var node, ..])
            return $"{node} is still part of the cluster. Remove it with: akkaha node remove {node}";
        var inUse =
            from guest in state.Resources.Values
            where !guest.Removed
            from disk in guest.Definition.Disks.Concat(guest.Running.Disks)
            where RemovedStorages.Contains(disk.Storage)
            select $"Storage {disk.Storage} holds a disk of {guest.Id}, so it cannot be removed or get another path. "
                + "Move the disk or remove the guest first.";
        return inUse.FirstOrDefault();
    }
}

/// <summary>Makes staged configuration files current. They hold secrets, so they stay out of the log.</summary>
internal sealed record CommitConfig(ConfigRevision Revision, ConfigChange Change) : LogCommand
{
    /// <inheritdoc />
    public override string Describe() =>
        FormattableString.Invariant($"configuration revision {Revision.Number} is applied");

    internal Applied Apply(ClusterState state)
    {
        if (Revision.Number <= state.ConfigRevision.Number)
            return new(state, "The configuration was changed in the meantime. Check 'akkaha config diff' and retry.");
        return Change.Refusal(state) is { } refusal
            ? new Applied(state, refusal)
            : Change.AddedNodes.Aggregate(state with { ConfigRevision = Revision }, (next, add) => add.Apply(next));
    }
}
