using System.Globalization;
using AkkaHa.Core.Model;

namespace AkkaHa.Cluster.Membership;

/// <summary>The Akka.NET roles by which a node announces its feature level.</summary>
internal static class LevelRoles
{
    /// <summary>One role for each level up to this one, because an older node looks only for its own.</summary>
    public static IEnumerable<string> Of(FeatureLevel level) => AboveFirst(level).Select(RoleOf);

    /// <summary>The highest level among these roles that this version knows.</summary>
    public static FeatureLevel Read(IReadOnlySet<string> roles) =>
        AboveFirst(FeatureLevel.Current).LastOrDefault(level => roles.Contains(RoleOf(level)), FeatureLevel.Release01);

    private static IEnumerable<FeatureLevel> AboveFirst(FeatureLevel last) =>
        Enumerable.Range((int)FeatureLevel.Release02, last - FeatureLevel.Release01).Select(n => (FeatureLevel)n);

    private static string RoleOf(FeatureLevel level) => level switch
    {
        FeatureLevel.Release02 => MembershipView.LogRole,
        FeatureLevel.Release03 => "large-guests",
        _ => string.Create(CultureInfo.InvariantCulture, $"level-{(int)level}"),
    };
}
