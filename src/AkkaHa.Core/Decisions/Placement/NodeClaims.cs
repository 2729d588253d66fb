using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;

namespace AkkaHa.Core.Decisions.Placement;

/// <summary>A claim that a node cannot satisfy.</summary>
/// <param name="Wanted">The claim.</param>
/// <param name="Holder">The guest that has it; null for an unmanaged one, or if the claim is counted.</param>
/// <param name="Left">What is left of a counted claim's supply.</param>
internal sealed record ClaimConflict(Claim Wanted, ResourceId? Holder, long Left)
{
    public string Text => Wanted.IsCounted
        ? FormattableString.Invariant(
            $"it has {Math.Max(Left, 0)} {Wanted.Name} left and the guest needs {Wanted.Amount}")
        : $"{Holder?.ToString() ?? "an unmanaged guest"} needs the {Wanted.Name} there too";
}

/// <summary>The ports, devices and huge pages that the guests on a node have taken.</summary>
/// <param name="Left">What is left of each supply.</param>
/// <param name="Held">The claims that are not counted, each with its guest.</param>
internal sealed record NodeClaims(
    ImmutableSortedDictionary<string, long> Left, ImmutableList<(ResourceId? Holder, Claim Claim)> Held)
{
    public static NodeClaims None { get; } = new(StandbyStatus.None.Supplies, []);

    /// <param name="supplies">What the node reports.</param>
    /// <param name="unmanaged">Its unmanaged guests.</param>
    /// <param name="added">The resources that it still takes for unmanaged. Its supplies lack their share.</param>
    /// <param name="memoryOvercommit">The factor for memory.</param>
    public static NodeClaims Of(
        ImmutableSortedDictionary<string, long> supplies, IEnumerable<ForeignGuest> unmanaged,
        IEnumerable<ResourceDefinition> added, double memoryOvercommit)
    {
        var left = supplies;
        if (left.TryGetValue(Claim.SmallPages, out var memory))
            left = left.SetItem(Claim.SmallPages, (long)(memory * memoryOvercommit));
        var ofAdded = added.SelectMany(guest => ClaimSet.Of(guest).All);
        foreach (var claim in ofAdded.Where(each => left.ContainsKey(each.Name)))
            left = left.SetItem(claim.Name, left[claim.Name] + claim.Amount);
        var held = unmanaged.SelectMany(guest => guest.Claims.All);
        return new(left, [.. held.Select(claim => ((ResourceId?)null, claim))]);
    }

    /// <summary>After a guest has arrived, or with -1 after it has left.</summary>
    public NodeClaims With(ResourceDefinition guest, int times = 1)
    {
        var next = times < 0 && !Held.IsEmpty
            ? this with { Held = Held.RemoveAll(held => held.Holder == guest.Id) }
            : this;
        foreach (var claim in ClaimsOf(guest))
        {
            if (claim.IsCounted && next.Left.TryGetValue(claim.Name, out var left))
                next = next with { Left = next.Left.SetItem(claim.Name, left - (times * claim.Amount)) };
            else if (!claim.IsCounted && times > 0)
                next = next with { Held = next.Held.Add((guest.Id, claim)) };
        }

        return next;
    }

    public ClaimConflict? ConflictOf(ResourceDefinition guest)
    {
        if (Left.IsEmpty && Held.IsEmpty)
            return null;
        foreach (var claim in ClaimsOf(guest))
        {
            if (claim.IsCounted && Left.TryGetValue(claim.Name, out var left) && left < claim.Amount)
                return new(claim, null, left);
            if (Held.Find(held => held.Holder != guest.Id && claim.Excludes(held.Claim)) is { Claim: not null } taken)
                return new(claim, taken.Holder, 0);
        }

        return null;
    }

    private ImmutableArray<Claim> ClaimsOf(ResourceDefinition guest)
    {
        var own = ClaimSet.Of(guest).All;
        var takesSmallPages = Left.ContainsKey(Claim.SmallPages) && !own.Any(claim => claim.IsOfHugePages);
        return takesSmallPages ? own.Add(new(Claim.SmallPages, guest.MemoryMib)) : own;
    }
}
