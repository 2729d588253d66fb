using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>
/// Begins or ends a node's maintenance, during which its guests move away within the rules and none is placed there.
/// </summary>
internal sealed record SetMaintenance(NodeName Node, bool Enable) : LogCommand;

/// <summary>
/// Announces a node's planned departure. The shutdown policy decides whether its guests are held for it, fail over or
/// migrate.
/// </summary>
internal sealed record BeginLeave(NodeName Node, LeaveKind Kind) : LogCommand;

/// <summary>Cancels a node's announced departure.</summary>
internal sealed record CancelLeave(NodeName Node) : LogCommand;

/// <summary>Sets the shutdown policy for departures that are announced from now on.</summary>
internal sealed record SetShutdownPolicy(ShutdownPolicy Policy) : LogCommand;

/// <summary>Lets a <c>Frozen</c> resource run again: its node is back, or is no longer awaited.</summary>
internal sealed record Thaw(ResourceId Id) : LogCommand;

/// <summary>Cancels the return of a resource that was moved away for a maintenance.</summary>
internal sealed record ForgetReturn(ResourceId Id) : LogCommand;

/// <summary>Ends a node's quarantine, so that guests are placed there again.</summary>
internal sealed record ReleaseNode(NodeName Node) : LogCommand;

/// <summary>Allows a replaced or reinstalled host: the next host with the node's name is admitted as it.</summary>
/// <param name="Node">The node; it must be proven off.</param>
internal sealed record ReplaceMachine(NodeName Node) : LogCommand;

/// <summary>
/// Disarms the cluster, for example for network work, or arms it again. A disarmed CRM monitors and answers, but
/// declares no node lost, and fences, starts, stops and moves nothing.
/// </summary>
/// <param name="Armed">True to arm.</param>
/// <param name="Why">The reason, for operators.</param>
internal sealed record SetArmed(bool Armed, string Why) : LogCommand
{
    /// <summary>
    /// The guests that should run, but that their nodes do not report as running when the cluster is armed. They may
    /// have been started manually anywhere in the meantime.
    /// </summary>
    public ImmutableSortedSet<ResourceId> Unwatched { get; init; } = [];

    /// <inheritdoc cref="AddResource.AsksTwice" />
    public bool AsksTwice { get; init; }
}
