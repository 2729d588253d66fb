using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>Adds a session's boot to a resource's may-run, and orders the start with this entry's token.</summary>
/// <param name="Id">The resource.</param>
/// <param name="Session">The chosen session.</param>
/// <param name="Why">Why this node was chosen, for operators.</param>
internal sealed record PlaceStart(ResourceId Id, Session Session, string Why) : LogCommand;

/// <summary>Records the node's report that the guest runs.</summary>
/// <param name="Id">The resource.</param>
/// <param name="Session">The session that reported it.</param>
/// <param name="Token">The token it was started with.</param>
internal sealed record ConfirmStart(ResourceId Id, Session Session, Token Token) : LogCommand
{
    /// <summary>Whether its recovery time runs on until a <see cref="ConfirmHealthy"/>.</summary>
    public bool AwaitsHealth { get; init; }

    /// <summary>When the CRM received the report, on its wall clock; null if irrelevant.</summary>
    public DateTimeOffset? At { get; init; }
}

/// <summary>Orders the owner to stop a resource, with this entry's token.</summary>
/// <param name="Id">The resource.</param>
internal sealed record OrderStop(ResourceId Id) : LogCommand
{
    /// <summary>Whether the guest was already stopped by an order, and has been started there since.</summary>
    public bool IsAgain { get; init; }

    /// <summary>The guest that needs the room of this expendable one; otherwise null.</summary>
    internal ResourceId? YieldsTo { get; init; }
}

/// <summary>Why a guest no longer runs on a node.</summary>
internal enum ReleaseCause
{
    /// <summary>It was stopped as ordered.</summary>
    Stopped,

    /// <summary>Its start failed.</summary>
    StartFailed,

    /// <summary>It exited although it should run.</summary>
    Died,

    /// <summary>It migrated away completely, by order or manually.</summary>
    Departed,
}

/// <summary>
/// Removes a boot from may-run after its answer "not running, and I refuse every token up to <paramref name="UpTo"/>".
/// </summary>
/// <param name="Id">The resource.</param>
/// <param name="Session">The session that answered; it must be the node's newest committed one.</param>
/// <param name="UpTo">The highest token that it refuses; not below the newest committed order.</param>
/// <param name="Cause">Why the guest no longer runs there.</param>
/// <param name="Reason">The reason that the node reported, if any.</param>
internal sealed record ReleaseGuest(ResourceId Id, Session Session, Token UpTo, ReleaseCause Cause, string? Reason)
    : LogCommand
{
    /// <summary>The cause of a failed start.</summary>
    public FailureCause Failure { get; init; }

    /// <summary>
    /// Whether the cause of its exit is unknown, so it may have been migrated manually. All online nodes are then asked
    /// before a restart.
    /// </summary>
    public bool MayLiveOn { get; init; }

    /// <summary>
    /// Whether the boot stays in may-run until a search has shown that its kernel holds no writes of the guest.
    /// </summary>
    internal bool AwaitsWrites { get; init; }

    /// <summary>Whether its node had doubted that this start would succeed.</summary>
    internal bool WasDoubted { get; init; }

    /// <summary>Whether it exited so soon after its start that the start counts as failed.</summary>
    public bool IsEarly { get; init; }

    /// <summary>
    /// Whether it exited at an unknown earlier time, for example while in error. It then counts as long down.
    /// </summary>
    public bool IsUntimed { get; init; }

    /// <summary>Whether it was migrated away manually.</summary>
    public bool IsMovedByHand { get; init; }

    /// <summary>The recently lost boots. It may have been migrated to one while that was still reachable.</summary>
    public ImmutableArray<Boot> LostLately { get; init; } = [];

    /// <summary>When the CRM received the answer, on its wall clock; null if no delay is counted from it.</summary>
    public DateTimeOffset? At { get; init; }
}

/// <summary>Removes unheard boots from may-run, after they have answered that the guest does not run there.</summary>
/// <param name="Id">The resource.</param>
/// <param name="Sessions">The sessions that answered; each must be its node's newest committed one.</param>
/// <param name="AsOf">The log index that all the answers are newer than.</param>
internal sealed record ReleaseUnheard(ResourceId Id, ImmutableArray<Session> Sessions, long AsOf) : LogCommand
{
    /// <summary>
    /// Whether all online nodes are asked again. Other nodes answered earlier, and a copy that was found here may have
    /// migrated there since.
    /// </summary>
    public bool MayLiveOn { get; init; }
}

/// <summary>Adopts a guest that a node reports as running, if no other copy can be alive.</summary>
/// <param name="Id">The resource.</param>
/// <param name="Session">The session that runs it.</param>
/// <param name="Token">The token that the session knows for it.</param>
internal sealed record AdoptGuest(ResourceId Id, Session Session, Token Token) : LogCommand;

/// <summary>Puts a resource into error: HA leaves it alone until an operator acts.</summary>
/// <param name="Id">The resource.</param>
/// <param name="Reason">Why, as a sentence.</param>
internal sealed record ParkResource(ResourceId Id, string Reason) : LogCommand
{
    /// <summary>When it is tried again; null if only an operator can clear the error.</summary>
    public DateTimeOffset? RetryAt { get; init; }
}

/// <summary>Retries a resource whose error may have been transient.</summary>
/// <param name="Id">The resource.</param>
/// <param name="Due">The scheduled time of the retry, which identifies the error.</param>
internal sealed record RetryError(ResourceId Id, DateTimeOffset Due) : LogCommand;

/// <summary>Ends an expired request.</summary>
/// <param name="Id">The resource.</param>
/// <param name="Until">The expiry time, which identifies the request.</param>
internal sealed record EndRequest(ResourceId Id, DateTimeOffset Until) : LogCommand;

/// <summary>Records that a resource begins to wait for others to be ready, or for its start delay.</summary>
/// <param name="Id">The resource.</param>
/// <param name="At">The CRM's wall clock.</param>
internal sealed record BeginWait(ResourceId Id, DateTimeOffset At) : LogCommand;

/// <summary>
/// Before a late start, makes the resource wait until the silent hosts that may be on confirm that it was not started
/// there manually.
/// </summary>
internal sealed record SeekGuest(ResourceId Id) : LogCommand
{
    /// <summary>
    /// Whether its <see cref="ResourceRecord.AwaitedHosts"/> are asked too. False in entries of earlier versions.
    /// </summary>
    public bool AsksAwaited { get; init; } = true;
}

/// <summary>
/// Records a node's report that an unmanaged process writes a disk of a resource that waits to start.
/// </summary>
internal sealed record NoteDiskWriter(ResourceId Id, Session Session) : LogCommand;

/// <summary>
/// Records that a manual migration has paused the owner's copy, or that the copy runs again. While it is paused, the
/// guest may run elsewhere, and the owner's death does not rule that out.
/// </summary>
/// <param name="Id">The resource.</param>
/// <param name="Session">Its owner.</param>
/// <param name="IsPaused">Whether it is paused from now on.</param>
internal sealed record MarkPausedSource(ResourceId Id, Session Session, bool IsPaused) : LogCommand;

/// <summary>
/// Adds a session that reports a copy besides the owner's, as during a manual migration, to may-run. The log then still
/// knows of the copy if that node is lost.
/// </summary>
internal sealed record NoteCopy(ResourceId Id, Session Session) : LogCommand
{
    /// <summary>Whether the node's start guard has asked before the copy exists. The guest may have no owner.</summary>
    public bool IsPermit { get; init; }

    /// <summary>Sets <see cref="ResourceRecord.HasStartPermit"/>.</summary>
    internal bool AwaitsRun { get; init; }
}

/// <summary>
/// Records a node's report that a guest was manually migrated away although the log does not place it there, for
/// example after a manual start while HA ignored it.
/// </summary>
internal sealed record NoteDeparture(ResourceId Id, Session Session) : LogCommand;
