using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>
/// Makes a guest highly available. HA did not know it before, so it may run on every unproven boot until that boot has
/// answered.
/// </summary>
internal sealed record AddResource(ResourceDefinition Definition, RequestedState Requested) : LogCommand
{
    /// <summary>The node that it is configured on; null to leave the choice to the rules.</summary>
    public NodeName? Node { get; init; }

    /// <summary>Sets <see cref="ResourceRecord.IsAskedTwice"/>. False in entries of earlier versions.</summary>
    public bool AsksTwice { get; init; }

    internal override int Weight() => Definition.Driver?.LogWeight ?? 1;
}

/// <summary>Removes a resource from HA. It stays as a tombstone while a copy may be alive.</summary>
internal sealed record RemoveResource(ResourceId Id) : LogCommand
{
    /// <summary>Whether to remove it from rules and dependencies, which otherwise block the removal.</summary>
    public bool Purge { get; init; }

    /// <summary>Whether automatic protection leaves the guest alone from now on.</summary>
    internal bool OptsOut { get; init; }
}

/// <summary>Sets a resource's requested state.</summary>
internal sealed record SetRequested(ResourceId Id, RequestedState Requested) : LogCommand
{
    /// <summary>When the previous request returns; only for <see cref="RequestedState.Ignored"/>.</summary>
    public DateTimeOffset? Until { get; init; }

    /// <summary>How long the guest may take to shut down; null for the configured time, zero to kill it.</summary>
    public TimeSpan? StopWithin { get; init; }

    /// <summary>
    /// The last change that the operator saw. The command is refused after a newer one; null skips this check.
    /// </summary>
    public long? Digest { get; init; }
}

/// <summary>Changes a resource's definition, and optionally its requested state.</summary>
/// <param name="Definition">The whole new definition; its UUID stays that of the resource.</param>
internal sealed record SetResource(ResourceDefinition Definition) : LogCommand
{
    /// <summary>The new requested state; null to keep it.</summary>
    public RequestedState? Requested { get; init; }

    /// <inheritdoc cref="SetRequested.Until" />
    public DateTimeOffset? Until { get; init; }

    /// <inheritdoc cref="SetRequested.StopWithin" />
    public TimeSpan? StopWithin { get; init; }

    /// <inheritdoc cref="SetRequested.Digest" />
    public long? Digest { get; init; }

    internal override int Weight() => Definition.Driver?.LogWeight ?? 1;
}

/// <summary>Clears a resource's error (<c>akkaha clear</c>).</summary>
internal sealed record ClearError(ResourceId Id) : LogCommand;
