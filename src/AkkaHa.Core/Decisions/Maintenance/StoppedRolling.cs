using AkkaHa.Core.Log;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Maintenance;

/// <summary>Rolling maintenance that has stopped leaves its node in maintenance, where it needs a person.</summary>
internal static class StoppedRolling
{
    public static IEnumerable<LogCommand> Decide(ClusterState state) =>
        state.Rolling is { HasLeftNodeBehind: true } run && !IsInMaintenance(state, run) ? [new DismissRolling()] : [];

    public static IEnumerable<Problem> Problems(ClusterState state)
    {
        if (state.Rolling is not { HasLeftNodeBehind: true } run || !IsInMaintenance(state, run))
            yield break;
        var text = $"rolling maintenance has stopped, and {run.Node} is still in maintenance: {run.Problem}";
        yield return new(ProblemKinds.RollingStopped, run.Node.Value, text)
        {
            Remedy = new($"akkaha maintenance {run.Node} --disable", "return it to service once it is healthy"),
        };
    }

    private static bool IsInMaintenance(ClusterState state, RollingRun run) =>
        state.Nodes.GetValueOrDefault(run.Node) is { Maintenance: true };
}
