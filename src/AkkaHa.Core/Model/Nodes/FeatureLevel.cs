namespace AkkaHa.Core.Model;

/// <summary>
/// The log commands, stored fields and messages that a node understands.
/// Each level includes the lower ones. The log stores the numbers.
/// </summary>
internal enum FeatureLevel
{
    /// <summary>The lowest level that a member may have. Old logs also hold lower numbers.</summary>
    Oldest = 5,
    Release06 = 6,
    Release07 = 7,
    Current = Release07,
}

internal static class FeatureLevelText
{
    /// <summary>The first version that has the level.</summary>
    public static string Version(this FeatureLevel level) => FormattableString.Invariant($"0.{(int)level}.0");
}
