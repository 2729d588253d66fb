using System.Collections.Immutable;

namespace AkkaHa.Core.Model;

/// <summary>What a node sees behind the names of files and devices: links, mounts, the numbers of devices, backing files, the addresses of servers.</summary>
/// <param name="Real">For each <see cref="DiskIdentity.Place"/> what it really is; one that is not there, or did not answer, is missing.</param>
public sealed record DiskSights(ImmutableDictionary<string, ImmutableArray<DiskIdentity>> Real)
{
    /// <summary>Nobody has looked, or nobody could: disks are judged by their names alone.</summary>
    public static DiskSights None { get; } = new(ImmutableDictionary<string, ImmutableArray<DiskIdentity>>.Empty);

    /// <summary>What is behind a guest's disk.</summary>
    public IEnumerable<DiskIdentity> Behind(DiskUse use) =>
        use.Identity.Place is { } place && Real.TryGetValue(place, out var real)
            ? use.Identity.IsBelow ? real.Select(identity => identity with { IsBelow = true }) : real
            : [];
}
