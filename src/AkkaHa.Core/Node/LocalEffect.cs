using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Node;

/// <summary>What the local resource manager wants done.</summary>
internal abstract record LocalEffect
{
    /// <summary>Report everything to the CRM.</summary>
    public sealed record Report : LocalEffect;

    /// <summary>Ask the voters for a round of the lease that begins now: the order waits for it.</summary>
    public sealed record AskForLease(Order Order) : LocalEffect;

    /// <summary>Find out what runs here, at once or in a moment.</summary>
    public sealed record Look(bool IsSoon = false) : LocalEffect;

    /// <summary>Ask the hypervisor for one guest.</summary>
    /// <param name="Wanted">The guest.</param>
    /// <param name="IsPlaced">Whether HA has started it here; what may be left of it is ended then.</param>
    /// <param name="AsOf">The log index of the CRM's question.</param>
    /// <param name="Before">What was reported of it when the search began.</param>
    /// <param name="Round">The name of the question.</param>
    public sealed record Search(ResourceDefinition Wanted, bool IsPlaced, long AsOf, GuestReport? Before, long Round = -1) : LocalEffect;

    /// <summary>Ask the hypervisor for every guest of HA that it does not list.</summary>
    /// <param name="Before">What was known of each guest when the search began.</param>
    /// <param name="IsLeaving">Whether the node leaves if there is none.</param>
    public sealed record FindStrangers(ImmutableSortedDictionary<ResourceId, GuestReport> Before, bool IsLeaving) : LocalEffect;

    /// <summary>Kill a process that writes the disks of a guest beside the guest itself.</summary>
    public sealed record EndSecondCopy(int ProcessId) : LocalEffect;

    /// <summary>End the lease of this boot for good, if nothing runs here.</summary>
    public sealed record Retire : LocalEffect;

    /// <summary>Report that the node leaves until that is committed.</summary>
    public sealed record TellLeave : LocalEffect;

    /// <summary>Tell who stops the daemon what came of its leave.</summary>
    /// <param name="IsCommitted">Whether it is committed that the node has left.</param>
    /// <param name="Doubt">Why it cannot be told whether a guest runs here; null where it can.</param>
    public sealed record EndLeave(bool IsCommitted, string? Doubt = null) : LocalEffect;

    /// <summary>Write a sentence into the node's log.</summary>
    public sealed record Say(string Text, bool IsWarning = false) : LocalEffect;

    /// <summary>Something for the part that drives the one guest.</summary>
    public abstract record ForGuest(ResourceId Id) : LocalEffect;

    /// <summary>Carry out an order that passed all checks.</summary>
    public sealed record CarryOut(Order Order) : ForGuest(Order.Id);

    /// <summary>The source of the guest's migration has left it.</summary>
    public sealed record Arrived(SourceLeft Word) : ForGuest(Word.Id);

    /// <summary>Write the owner records of a guest that runs here, perhaps without a start of HA. A restored log may lack the guest, and then only they keep others from its disks.</summary>
    public sealed record Claim(ResourceDefinition Definition, Token Token) : LocalEffect;

    /// <summary>The guest stands so here, and nobody was ordered to bring that about.</summary>
    public sealed record Found(ResourceId Id, Guid Uuid, int? Process, GuestState Stand) : ForGuest(Id);

    /// <summary>The guest runs as far as anybody was told. It has stopped with its process still there, or stands still and nobody says why.</summary>
    public sealed record StandsStill(ResourceId Id, RunningGuest Guest) : ForGuest(Id);

    /// <summary>A copy was found that is spawned and was never let run, though no start is under way.</summary>
    public sealed record LeftOver(ResourceId Id) : ForGuest(Id);

    /// <summary>A process of the guest has ended.</summary>
    public sealed record Ended(ResourceId Id, GuestExit Exit) : ForGuest(Id);
}
