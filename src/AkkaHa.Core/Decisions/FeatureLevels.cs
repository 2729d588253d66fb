using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions;

/// <summary>
/// Decides which features the cluster may use during an upgrade. A node has the level that it last announced. One that
/// this CRM has not seen has the committed level, which all nodes had reached.
/// </summary>
internal static class FeatureLevels
{
    /// <summary>Commits the level that all configured nodes have announced.</summary>
    public static IEnumerable<LogCommand> Raise(ClusterState state, Observations seen)
    {
        if (state.RecordedLevel >= FeatureLevel.Current)
            return [];
        var lowest = Configured(state, seen).Min(node => (FeatureLevel?)LevelOf(state, seen, node));
        return lowest > state.RecordedLevel ? [new RaiseFeatureLevel(lowest.Value)] : [];
    }

    /// <summary>
    /// Whether the CRM may propose a command of its own. It finishes what the committed level has begun, such as a
    /// cluster shutdown, even if an older node has joined since.
    /// </summary>
    public static bool Allows(ClusterState state, Observations seen, LogCommand command) =>
        RequiredLevels.Of(command) is var level && (level <= state.FeatureLevel || Below(state, seen, level).IsEmpty);

    /// <summary>Why an operator's command must wait for an upgrade; null if it need not.</summary>
    public static string? Refusal(ClusterState state, Observations seen, LogCommand command)
    {
        // A node below the oldest level is no member, so it holds back only what is newer.
        var level = RequiredLevels.Of(command);
        return level > FeatureLevel.Oldest && Below(state, seen, level) is { IsEmpty: false } older
            ? $"Nothing was changed: this needs AkkaHa {level.Version()} or later on all nodes, and "
                + $"{string.Join(", ", older)} did not join with it. Upgrade and start AkkaHa there, then try again."
            : null;
    }

    public static IEnumerable<Problem> Problems(ClusterState state, Observations seen)
    {
        foreach (var node in Below(state, seen, FeatureLevel.Current))
        {
            var version = seen.Levels[node]?.Version();
            var (kind, text) = version is null
                ? (ProblemKinds.UpgradePending,
                    $"{node} has not joined with AkkaHa {FeatureLevel.Current.Version()}. New features wait for it")
                : seen.Levels[node] < FeatureLevel.Oldest
                ? (ProblemKinds.NodeOutdated, OutdatedMembers.Refusal(node))
                : seen.Levels[node] < state.FeatureLevel
                ? (ProblemKinds.NodeOutdated,
                    $"{node} has AkkaHa {version}, but the cluster uses the features of "
                        + $"{state.FeatureLevel.Version()}. Upgrade it")
                : (ProblemKinds.UpgradePending, $"{node} has AkkaHa {version}. Newer features wait for its upgrade");
            yield return new Problem(kind, node.Value, text) { Node = node };
        }
    }

    private static ImmutableList<NodeName> Below(ClusterState state, Observations seen, FeatureLevel level) =>
        [.. Configured(state, seen).Where(node => LevelOf(state, seen, node) < level)];

    private static IEnumerable<NodeName> Configured(ClusterState state, Observations seen) =>
        seen.Levels.Keys.Where(node => !state.Roster.Removed.Contains(node));

    private static FeatureLevel LevelOf(ClusterState state, Observations seen, NodeName node) =>
        seen.Levels[node] ?? state.FeatureLevel;
}
