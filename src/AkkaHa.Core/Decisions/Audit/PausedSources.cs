using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Audit;

/// <summary>Guests that a migration by hand has left paused on their node. Who resumes one that runs elsewhere has two writers, so people are told where it runs.</summary>
public static class PausedSources
{
    /// <summary>The log keeps what the owner says of it, since the owner may die.</summary>
    internal static IEnumerable<MarkPausedSource> Decide(ClusterState state, Observations seen)
    {
        foreach (var report in Reports(state, seen))
        {
            foreach (var (id, guest) in report.Guests)
            {
                if (guest is { State: GuestState.Running, Standstill: Standstill.Leaving or Standstill.None } && state.Resources.TryGetValue(id, out var resource)
                    && resource.IsMovedByHand != guest.IsStill && resource.Owner == report.Session)
                    yield return new MarkPausedSource(id, report.Session, guest.IsStill);
            }
        }
    }

    /// <summary>One sentence for each such guest, with what to do.</summary>
    public static IEnumerable<string> Problems(ClusterState state, Observations seen) =>
        from report in Reports(state, seen)
        from guest in report.Guests.Values
        where guest.Standstill == Standstill.Leaving && state.Resources.GetValueOrDefault(guest.Id) is { Migration: null, Removed: false } resource && resource.Owner == report.Session
        let source = report.Session.Node
        select Reports(state, seen).FirstOrDefault(other => other.Of(guest.Id) is { State: GuestState.Running, IsStill: false }) is { } target
            ? $"{guest.Id} was migrated by hand and runs on {target.Session.Node}. Do not resume its paused copy on {source}: destroy that, and HA adopts the guest where it runs"
            : $"a migration by hand has paused {guest.Id} on {source}, and no node says that it runs it. Look at the host that it was sent to before you resume it";

    private static IEnumerable<NodeReport> Reports(ClusterState state, Observations seen) =>
        state.Nodes.Values.Where(node => node.IsOnline).Select(seen.ReportOf).OfType<NodeReport>();
}
