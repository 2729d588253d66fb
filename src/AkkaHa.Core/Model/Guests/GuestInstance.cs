using System.Collections.Immutable;

namespace AkkaHa.Core.Model;

/// <summary>One run of a guest, which its storages can fence.</summary>
/// <param name="Id">The guest.</param>
/// <param name="Boot">Where it runs.</param>
/// <param name="Token">The newest order for it.</param>
/// <param name="Disks">All disks that it writes, by storage and path alone.</param>
internal sealed record GuestInstance(ResourceId Id, Boot Boot, Token Token, ImmutableList<DiskDefinition> Disks)
{
    /// <summary>Whether only its host's start guard keeps a second instance from starting there.</summary>
    internal bool NeedsGuard { get; init; }

    /// <inheritdoc />
    public bool Equals(GuestInstance? other) => other is not null
        && (Id, Boot, Token, NeedsGuard) == (other.Id, other.Boot, other.Token, other.NeedsGuard)
        && Disks.SequenceEqual(other.Disks);

    /// <inheritdoc />
    public override int GetHashCode() => Id.GetHashCode();
}
