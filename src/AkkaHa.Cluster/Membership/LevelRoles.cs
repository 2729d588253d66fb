using System.Globalization;
using Akka.Cluster;
using AkkaHa.Core.Model;

namespace AkkaHa.Cluster.Membership;

/// <summary>The Akka.NET roles by which a node announces its feature level.</summary>
internal static class LevelRoles
{
    /// <summary>One role for each level up to this one, because an older node looks only for those it knows.</summary>
    public static IEnumerable<string> Of(FeatureLevel level) => UpTo(level).Select(RoleOf);

    /// <summary>The highest level among these roles that this version knows; 0 if it knows none.</summary>
    public static FeatureLevel Read(IReadOnlySet<string> roles) =>
        UpTo(FeatureLevel.Current).LastOrDefault(level => roles.Contains(RoleOf(level)));

    /// <summary>
    /// Whether a member is too old to share a cluster with this node. Tests can give this node an old level too.
    /// </summary>
    public static bool IsOutdated(Member member, Akka.Cluster.Cluster cluster) =>
        Read(member.Roles) < FeatureLevel.Oldest && Read(cluster.SelfRoles) >= FeatureLevel.Oldest;

    private static IEnumerable<FeatureLevel> UpTo(FeatureLevel last) =>
        Enum.GetValues<FeatureLevel>().Distinct().Where(level => level <= last);

    private static string RoleOf(FeatureLevel level) =>
        string.Create(CultureInfo.InvariantCulture, $"level-{(int)level}");
}
