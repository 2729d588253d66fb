using AkkaHa.Core.Decisions.Moves;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Maintenance;

/// <summary>The progress of an evacuation, for the status and for callers that wait to power the node off.</summary>
internal static class Evacuations
{
    /// <summary>The guests that may still run on the node; empty once it can go down.</summary>
    public static IReadOnlyList<ResourceId> Left(ClusterState state, NodeRecord node) =>
        [.. state.Resources.Values.Where(r => r.MayRun.Any(boot => boot == node.Admitted)).Select(r => r.Id)];

    /// <summary>
    /// The progress as text; null for a node in normal service. The report adds ignored guests, which the log does not
    /// track.
    /// </summary>
    public static string? Progress(ClusterState state, NodeRecord node, NodeReport? report)
    {
        var what = node.Condemned is { } condemned
            ? $"about to be fenced, since {condemned.Id} cannot be stopped there ({condemned.Reason})"
            : node.Leaving is { } leaving ? $"about to {leaving.Kind.Word()} (policy {leaving.Policy.Word()})"
            : node.Maintenance ? "in maintenance"
            : node.IsQuarantined
                ? $"quarantined after {node.Losses.Count} failures; "
                    + $"that ends an hour after the last, or with 'akkaha node release {node.Name}'"
            : null;
        if (what is null || !node.IsOnline || node is { Leaving: null, Maintenance: false, Condemned: null })
            return what;
        var left = Remaining(state, node, report).ToList();
        var named = left.Take(5).Select(id => Describe(id, report?.Of(id)));
        return left.Count == 0
            ? $"{what}; empty"
            : $"{what}; still there: {string.Join(", ", named)}{(left.Count > 5 ? $" and {left.Count - 5} more" : "")}";
    }

    public static IEnumerable<ResourceId> Remaining(ClusterState state, NodeRecord node, NodeReport? report) =>
        Left(state, node).Union(report?.Guests.Values.Where(guest => !guest.IsReleased).Select(guest => guest.Id) ?? []);

    private static string Describe(ResourceId id, GuestReport? guest) =>
        MigrationText.Progress(guest) is { } sent ? $"{id} ({sent})"
        : guest is { IsReleased: false, Operation: { } operation } ? $"{id} (waits for {operation.Text})"
        : id.ToString();
}
