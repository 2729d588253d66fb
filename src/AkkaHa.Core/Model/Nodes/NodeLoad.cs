using System.Collections.Immutable;

namespace AkkaHa.Core.Model;

/// <summary>An amount of CPU and memory.</summary>
/// <param name="Cpus">In cores.</param>
/// <param name="MemoryMib">In MiB.</param>
internal readonly record struct Usage(double Cpus, double MemoryMib)
{
    internal Usage Plus(Usage other, double times = 1) =>
        new(Cpus + (other.Cpus * times), MemoryMib + (other.MemoryMib * times));
}

/// <summary>A measurement of what a host and its guests use.</summary>
/// <param name="Node">The host.</param>
/// <param name="Capacity">What it has.</param>
/// <param name="Used">What it uses in all.</param>
/// <param name="Guests">The guests that could be measured.</param>
internal sealed record NodeLoad(
    NodeName Node, Usage Capacity, Usage Used, ImmutableSortedDictionary<ResourceId, Usage> Guests);
