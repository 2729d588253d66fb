using System.Collections.Immutable;
using AkkaHa.Core.Model.Guests;

namespace AkkaHa.Core.Model;

/// <summary>A running guest that its node does not know as a resource.</summary>
/// <param name="Uuid">The UUID that it would have as a resource; empty if it has none.</param>
/// <param name="MemoryMib">Its configured memory.</param>
/// <param name="Cpus">Its vCPUs.</param>
internal sealed record ForeignGuest(Guid Uuid, int MemoryMib, int Cpus)
{
    public ClaimSet Claims { get; init; } = ClaimSet.None;
}

/// <summary>The resources used by a node's unmanaged guests.</summary>
/// <param name="Guests">How many are running.</param>
/// <param name="MemoryMib">Their memory, as far as it is known.</param>
/// <param name="Cpus">Their vCPUs, as far as they are known.</param>
internal sealed record ForeignLoad(int Guests, int MemoryMib, int Cpus)
{
    /// <summary>No such guest runs.</summary>
    public static ForeignLoad None { get; } = new(0, 0, 0);

    /// <summary>Those whose size is known, so that one which is being added is not counted twice.</summary>
    public ImmutableList<ForeignGuest> Sized { get; init; } = [];

    /// <param name="sized">The guests whose size is known.</param>
    /// <param name="others">How many more there are.</param>
    public static ForeignLoad Of(IReadOnlyCollection<ForeignGuest> sized, int others = 0)
    {
        int Sum(Func<ForeignGuest, long> size) => (int)Math.Min(int.MaxValue, sized.Sum(size));
        var (memoryMib, cpus) = (Sum(guest => guest.MemoryMib), Sum(guest => guest.Cpus));
        return new(sized.Count + others, memoryMib, cpus) { Sized = [.. sized] };
    }

    /// <summary>Compares by value, including the contents of lists.</summary>
    public bool Equals(ForeignLoad? other) => other is not null
        && (Guests, MemoryMib, Cpus) == (other.Guests, other.MemoryMib, other.Cpus) && Sized.SequenceEqual(other.Sized);

    /// <inheritdoc />
    public override int GetHashCode() => HashCode.Combine(Guests, MemoryMib, Cpus);
}
