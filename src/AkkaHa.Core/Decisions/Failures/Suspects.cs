using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Resources;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>Decides which failures of hosts count against their guests (<see cref="Suspicion"/>).</summary>
internal static class Suspects
{
    public static readonly TimeSpan LongestPause = TimeSpan.FromDays(1);

    private static readonly TimeSpan FirstPause = TimeSpan.FromMinutes(10);

    /// <summary>Whether a guest may have caused the end of an online node's boot.</summary>
    /// <param name="state">The state.</param>
    /// <param name="node">The node.</param>
    /// <param name="seen">The observations.</param>
    /// <param name="settings">Without a flap limit, repeated failures are expected, as in a test.</param>
    /// <param name="wasWatched">Whether this CRM saw it go silent, which rules out a power cut of the site.</param>
    public static bool MayBeToBlame(
        ClusterState state, NodeRecord node, Observations seen, ManagerSettings settings, bool wasWatched)
    {
        var isPlanned = node.Leaving is not null || node.MayBeStopped || state.Shutdown is not null
            || state.OpenDrill is not null || !state.IsArmed;
        if (state.FeatureLevel < FeatureLevel.Release06 || settings.FlapLimit == 0 || !node.IsOnline || isPlanned)
            return false;
        // A guest takes down one host, and not a whole zone at once.
        var zone = state.Zones.Around(node.Name).Where(state.Nodes.ContainsKey).ToList();
        if (zone.Count(host => state.Nodes[host].Condition != NodeCondition.Offline) > 1
            && !seen.Reached.Overlaps(zone.Where(host => host != node.Name)))
            return false;
        var lastOrder = state.Resources.Values.Where(guest => guest.Owner?.Node == node.Name)
            .Max(guest => (long?)guest.Token.Index);
        return lastOrder is { } index && (wasWatched || state.Nodes.Values.Any(other => HasStayedUp(other, index)));

        bool HasStayedUp(NodeRecord other, long since) => other.Name != node.Name && other.AdmittedIndex < since
            && seen.Reports.GetValueOrDefault(other.Name) is { } report && report.Session.Boot == other.Admitted;
    }

    /// <summary>The hosts may have failed for another reason, so the guest is tried again, each time later.</summary>
    public static ParkResource HoldBack(ClusterState state, ResourceRecord guest, DateTimeOffset now)
    {
        var pause = FirstPause * Math.Pow(4, Math.Min(guest.Suspicion!.Pauses, 5));
        var retryAt = now + (pause < LongestPause ? pause : LongestPause);
        var isRetried = state.FeatureLevel >= FeatureLevel.Release07;
        var text = $"{guest.Id} is held back{(isRetried ? $" until {retryAt:u}" : "")}, because it may crash its "
            + $"hosts: {Row(guest)}. Read their kernel logs, then start it with: akkaha clear {guest.Id}";
        return new(guest.Id, text) { RetryAt = isRetried ? retryAt : null };
    }

    /// <summary>The problem of a running guest that one more failure would hold back; null for any other.</summary>
    public static Problem? ProblemOf(ResourceRecord guest, DateTimeOffset now) =>
        guest is { Suspicion: { RecoveredAt: { } at } suspicion, Owner.Node: var node } && suspicion.IsSuspect(now)
            ? new(
                ProblemKinds.NoFailover,
                $"{guest.Id}",
                $"{GuestTitles.Of(guest.Definition)} may crash its hosts: {Row(guest)}. It is held back if another "
                + $"one fails under it before {at + Suspicion.Window:u}")
            {
                Node = node,
                Remedy = new($"akkaha clear {guest.Id}", "if the failures had another cause"),
            }
            : null;

    private static string Row(ResourceRecord guest) =>
        $"{string.Join(", ", guest.Suspicion!.Hosts)} failed in a row while they ran it";
}
