using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;

namespace AkkaHa.Core.Node;

/// <summary>An action that the <see cref="LocalManager"/> requests.</summary>
internal abstract record LocalEffect
{
    public sealed record Report : LocalEffect;

    /// <summary>Request a fresh lease round, for which the order waits.</summary>
    public sealed record AskForLease(Order Order) : LocalEffect;

    /// <summary>Scan for running guests, at once or after a short pause.</summary>
    public sealed record Scan(bool IsSoon = false) : LocalEffect;

    /// <summary>Ask the hypervisor for one guest.</summary>
    /// <param name="Wanted">The guest.</param>
    /// <param name="IsPlaced">Whether HA has started it here, in which case any leftover of it is killed.</param>
    /// <param name="AsOf">The log index of the CRM's query.</param>
    /// <param name="Before">The guest's report when the search began.</param>
    /// <param name="Round">Identifies the query.</param>
    public sealed record Search(ResourceDefinition Wanted, bool IsPlaced, long AsOf, GuestReport? Before, long Round = -1)
        : LocalEffect;

    /// <summary>Search for unmanaged instances of all HA guests, which the hypervisor does not list.</summary>
    /// <param name="Before">The guests' reports when the search began.</param>
    /// <param name="IsLeaving">Whether the node leaves if none is found.</param>
    public sealed record FindUnmanaged(ImmutableSortedDictionary<ResourceId, GuestReport> Before, bool IsLeaving)
        : LocalEffect;

    /// <summary>Kill a second process that writes a running guest's disks.</summary>
    public sealed record KillSecondCopy(int ProcessId) : LocalEffect;

    /// <summary>End this boot's lease permanently, if nothing runs here.</summary>
    public sealed record Retire : LocalEffect;

    /// <summary>Keep reporting that the node leaves, until that is committed.</summary>
    public sealed record ReportLeave : LocalEffect;

    /// <summary>Report the result of the leave to the caller that stops the daemon.</summary>
    /// <param name="IsCommitted">Whether the leave is committed.</param>
    /// <param name="Warning">Why it is unknown whether a guest runs here; null if it is known.</param>
    public sealed record EndLeave(bool IsCommitted, string? Warning = null) : LocalEffect;

    public sealed record WriteLog(string Text, bool IsWarning = false) : LocalEffect;

    /// <summary>An input for one guest's <see cref="GuestDriver"/>.</summary>
    public abstract record ForGuest(ResourceId Id) : LocalEffect;

    /// <summary>Execute an order that has passed all checks.</summary>
    public sealed record CarryOut(Order Order) : ForGuest(Order.Id);

    /// <summary>The migration's source has handed the guest over.</summary>
    public sealed record Arrived(SourceLeft Notice) : ForGuest(Notice.Id);

    /// <summary>
    /// Write the ownership records of a running guest, which HA may not have started. If a restored log lacks the
    /// guest, only these records protect its disks.
    /// </summary>
    public sealed record Claim(ResourceDefinition Definition, Token Token) : LocalEffect;

    /// <summary>The guest was found in this state, which no order has caused.</summary>
    public sealed record Found(ResourceId Id, Guid Uuid, int? Process, GuestState State) : ForGuest(Id);

    /// <summary>
    /// A guest reported as running has stopped although its process exists, or is paused for no known reason.
    /// </summary>
    public sealed record Halted(ResourceId Id, RunningGuest Guest) : ForGuest(Id);

    /// <summary>A copy was spawned and never resumed, and no start is in progress.</summary>
    public sealed record LeftOver(ResourceId Id) : ForGuest(Id);

    public sealed record Exited(ResourceId Id, GuestExit Exit) : ForGuest(Id);
}
