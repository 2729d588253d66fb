using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>
/// Handles a failed stop under <c>on-stop-failure = fence</c>: the node gets no new guests, is evacuated, and is then
/// declared lost and fenced. The guest starts elsewhere only after the proof.
/// </summary>
internal static class StopFailures
{
    /// <summary>
    /// How long the evacuation may take. The remaining guests go down with the node and are recovered.
    /// </summary>
    public static readonly TimeSpan EvacuationTimeout = TimeSpan.FromMinutes(2);

    /// <summary>The next steps. Nodes are declared lost one at a time, since each costs a vote.</summary>
    public static IEnumerable<LogCommand> Decide(ClusterState state, Observations seen, ManagerSettings settings)
    {
        var hasDeclaredLoss = false;
        foreach (var node in state.Nodes.Values)
        {
            if (!node.IsOnline)
                continue;
            if (node.Condemned is null)
            {
                if (FirstStuck(state, node, seen) is var (resource, guest) && CanBeFenced(state, node, seen, settings))
                    yield return new CondemnNode(resource.Id, node.Session!.Value, guest.Reason ?? "no reason given", seen.Clock);
            }
            else if (!IsStuck(state, node, node.Condemned.Id, seen))
            {
                yield return new PardonNode(node.Name);
            }
            else if (!hasDeclaredLoss && IsTime(state, node, node.Condemned, seen) && CanBeFenced(state, node, seen, settings))
            {
                hasDeclaredLoss = true;
                yield return new LoseNode(
                    node.Admitted!.Value,
                    $"{node.Condemned.Id} could not be stopped on {node.Name} ({node.Condemned.Reason}), and its on-stop-failure is fence")
                {
                    At = seen.Clock,
                    Fences = IsFenceable(node, settings),
                };
            }
        }
    }

    /// <summary>Whether a guest whose stop failed waits for its node's fence instead of an operator.</summary>
    public static bool AwaitsFence(ResourceRecord resource, NodeRecord node) =>
        resource.Definition.OnStopFailure == StopFailurePolicy.Fence && node.Condemned is not null;

    private static (ResourceRecord Resource, GuestReport Guest)? FirstStuck(ClusterState state, NodeRecord node, Observations seen)
    {
        if (seen.ReportOf(node) is not { } report)
            return null;
        foreach (var (_, guest) in report.Guests)
        {
            if (guest.State == GuestState.StopFailed && IsStuck(state, node, guest.Id, seen))
                return (state.Resources[guest.Id], guest);
        }

        return null;
    }

    private static bool IsStuck(ClusterState state, NodeRecord node, ResourceId id, Observations seen) =>
        state.Resources.TryGetValue(id, out var resource) && resource.Definition.OnStopFailure == StopFailurePolicy.Fence
        && resource.Actual is ActualState.Stopping or ActualState.Relocating && resource.Owner == node.Session
        // Without a current report the failure stands. Only a new answer clears it.
        && (seen.ReportOf(node)?.Of(id) is not { } guest
            || (guest.State == GuestState.StopFailed && guest.Token >= resource.Token));

    private static bool IsTime(ClusterState state, NodeRecord node, Condemnation condemned, Observations seen) =>
        seen.Clock - condemned.Since >= EvacuationTimeout || seen.Clock < condemned.Since
        || Evacuations.Left(state, node).All(id => id == condemned.Id || IsStuck(state, node, id, seen));

    // If the fence would cost quorum or could never be proven, the resource goes into error instead.
    private static bool CanBeFenced(ClusterState state, NodeRecord node, Observations seen, ManagerSettings settings) =>
        (settings.CanSwitch(node.Name) || LostNodes.EndsByTime(node))
        && RemainingVotes.AreMajority(state, seen, node.Name);

    private static bool IsFenceable(NodeRecord node, ManagerSettings settings) => settings.Fenceable?.Contains(node.Name) != false;
}
