using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>
/// Begins to move a resource. A migration adds the destination to may-run and orders it to receive with this entry's
/// token. A relocation orders the owner to stop. For a stopped resource it only sets the node of the next start.
/// </summary>
/// <param name="Id">The resource.</param>
/// <param name="Target">The destination.</param>
/// <param name="Kind">How it moves.</param>
/// <param name="Why">The reason, for operators.</param>
internal sealed record MoveResource(ResourceId Id, NodeName Target, MoveKind Kind, string Why) : LogCommand
{
    /// <summary>Whether it only makes way for a maintenance or a shutdown, and returns afterwards.</summary>
    public bool IsEvacuation { get; init; }

    /// <summary>
    /// Whether an operator overrides capacity, or the obstacles of a waiting guest. This risks no second copy.
    /// </summary>
    public bool IsForced { get; init; }

    /// <summary>Whether to refuse the move if the guest could only be relocated.</summary>
    public bool IsLiveOnly { get; init; }
}

/// <summary>
/// Commits <c>owner = destination</c> with this entry's token, while the source is paused at the switch-over and the
/// destination waits. From here on the source may hand over.
/// </summary>
internal sealed record HandOver(ResourceId Id) : LogCommand;

/// <summary>Aborts a migration, ordering the destination to kill its copy with this entry's token.</summary>
/// <param name="Id">The resource.</param>
/// <param name="SourceAnswer">
/// The token with which the source reported that it still runs the guest. It is not needed before the hand-over is
/// committed, when no other node can run the guest, or after the source has released it.
/// </param>
/// <param name="Reason">Why, as a sentence.</param>
internal sealed record AbortMigration(ResourceId Id, Token SourceAnswer, string Reason) : LogCommand;
