using System.Collections.Immutable;

namespace AkkaHa.Core.Model;

/// <summary>
/// What disk names resolve to on one node, through links, mounts, device numbers, backing files and server addresses.
/// </summary>
/// <param name="Real">
/// The identities for each <see cref="DiskIdentity.Place"/>. A place that is missing or unresponsive has no entry.
/// </param>
internal sealed record DiskSights(IReadOnlyDictionary<string, ImmutableArray<DiskIdentity>> Real)
{
    /// <summary>Nothing is resolved, so disks are compared by name alone.</summary>
    public static DiskSights None { get; } = new(ImmutableDictionary<string, ImmutableArray<DiskIdentity>>.Empty);

    /// <summary>The paths that would bind a guest that writes them to one host, each with the reason.</summary>
    internal ImmutableDictionary<string, string> Bindings { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>The identities that a guest's disk resolves to.</summary>
    public IEnumerable<DiskIdentity> Behind(DiskUse use) =>
        use.Identity.Place is { } place && Real.TryGetValue(place, out var real)
            ? use.Identity.IsBelow ? real.Select(identity => identity with { IsBelow = true }) : real
            : [];
}
