using System.Collections.Immutable;

namespace AkkaHa.Core.Model;

/// <summary>What an affinity rule asks for.</summary>
internal enum AffinityKind
{
    /// <summary>Its resources run on one node.</summary>
    Together,

    /// <summary>No two of its resources run on one node.</summary>
    Apart,
}

/// <summary>Resources that belong on one node, or on different ones.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Kind">What it asks for.</param>
/// <param name="Strict">Whether it holds even if a resource then cannot run. A soft rule only ranks nodes.</param>
/// <param name="Resources">At least two resources.</param>
internal sealed record AffinityRule(
    RuleName Name, AffinityKind Kind, bool Strict, ImmutableSortedSet<ResourceId> Resources)
{
    /// <summary>Whether it keeps its resources in different zones, and not only on different nodes.</summary>
    public bool ByZone { get; init; }

    /// <summary>Compares by value.</summary>
    public bool IsSameAs(AffinityRule other) =>
        (Name, Kind, Strict, ByZone) == (other.Name, other.Kind, other.Strict, other.ByZone)
        && Resources.SetEquals(other.Resources);

    /// <summary>The rule as operators write it: <c>strict apart vm:100 vm:101</c>.</summary>
    public string Describe() =>
        $"{(Strict ? "strict" : "soft")} {(Kind == AffinityKind.Together ? "together" : "apart")} "
        + $"{(ByZone ? "by zone " : "")}{string.Join(' ', Resources)}";
}
