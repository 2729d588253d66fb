using System.Collections.Immutable;

namespace AkkaHa.Core.Membership;

/// <summary>A member's conclusion from the state of all links.</summary>
/// <param name="Why">The reason, as a phrase for operators.</param>
internal abstract record Verdict(string Why)
{
    /// <summary>No member needs to be downed.</summary>
    public sealed record Keep() : Verdict("all members can reach each other");

    /// <summary>It is too early to decide, or no set has a majority.</summary>
    public sealed record Wait(string Why) : Verdict(Why);

    /// <summary>This member is the first of the set that stays, and proposes it.</summary>
    /// <param name="Set">The members that stay.</param>
    /// <param name="Others">The members to down.</param>
    /// <param name="Why">The reason.</param>
    public sealed record Propose(ImmutableSortedSet<Peer> Set, ImmutableSortedSet<Peer> Others, string Why) : Verdict(Why);

    /// <summary>Another member proposes the set that stays.</summary>
    public sealed record Follow(string Why) : Verdict(Why);

    /// <summary>No set that contains this member can have a majority, so it downs itself.</summary>
    public sealed record Leave(string Why) : Verdict(Why);
}
