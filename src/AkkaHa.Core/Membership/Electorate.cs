using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Membership;

/// <summary>The part of a <see cref="Configuration"/> that is needed to count votes.</summary>
/// <param name="Version">
/// The configuration's version; <see cref="ConfigurationVersion.None"/> before genesis, when the voters come from the
/// settings.
/// </param>
/// <param name="Voters">The nodes with a vote, present or not.</param>
internal sealed record Electorate(ConfigurationVersion Version, ImmutableSortedSet<NodeName> Voters)
{
    /// <summary>The size of a majority.</summary>
    public int Majority => Majorities.Of(Voters.Count);

    /// <summary>The electorate of a configuration in the log, or of the settings where the log has none yet.</summary>
    public static Electorate Of(Configuration? configuration, ImmutableSortedSet<NodeName> configured) => configuration is null
        ? new Electorate(ConfigurationVersion.None, configured)
        : new Electorate(configuration.Version, [.. configuration.Voters.Keys]);

    /// <summary>How many of these nodes have a vote.</summary>
    public int VotesOf(IEnumerable<NodeName> nodes) => nodes.Distinct().Count(Voters.Contains);

    /// <summary>Whether these nodes hold a majority of the expected votes.</summary>
    public bool IsMajority(IEnumerable<NodeName> nodes) => VotesOf(nodes) >= Majority;

    /// <inheritdoc />
    public bool Equals(Electorate? other) => other is not null && Version == other.Version && Voters.SetEquals(other.Voters);

    /// <inheritdoc />
    public override int GetHashCode() => HashCode.Combine(Version, Voters.Count);
}
