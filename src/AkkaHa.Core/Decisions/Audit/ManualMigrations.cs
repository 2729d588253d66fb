using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Audit;

/// <summary>
/// Tracks manual migrations whose source has not exited, or was not the guest's owner. A source may stay paused for
/// hours while the guest runs elsewhere, and either node may be lost meanwhile.
/// </summary>
internal static class ManualMigrations
{
    /// <summary>The commands that log what the two nodes report.</summary>
    internal static IEnumerable<LogCommand> Decide(ClusterState state, Observations seen)
    {
        foreach (var report in seen.OnlineReports(state))
        {
            foreach (var id in report.MovedByHand.Where(
                id => seen.OnlineReports(state).All(other => other.Of(id) is not { IsReleased: false })))
                yield return new NoteDeparture(id, report.Session);
            foreach (var (id, guest) in report.Guests)
            {
                if (guest.State is not (GuestState.Running or GuestState.Incoming)
                    || !state.Resources.TryGetValue(id, out var resource))
                    continue;
                if (resource.Owner == report.Session)
                {
                    if (resource.IsMovedByHand ? guest.IsSeenRunning : guest.Standstill == Standstill.Leaving)
                        yield return new MarkPausedSource(id, report.Session, !resource.IsMovedByHand);
                }
                else if (resource is { IsWanted: true, IsHeldByOwner: true } && !resource.MayRun.Contains(report.Session.Boot))
                {
                    yield return new NoteCopy(id, report.Session);
                }
            }
        }
    }

    /// <summary>
    /// A message for each paused source. Resuming one whose guest runs elsewhere creates two writers.
    /// </summary>
    public static IEnumerable<Problem> Problems(ClusterState state, Observations seen) =>
        from report in seen.OnlineReports(state)
        from guest in report.Guests.Values
        where guest.IsStill && !PauseReasons.IsResumable(guest.Standstill) && guest.Standstill != Standstill.PlatformTask
        where state.Resources.GetValueOrDefault(guest.Id) is { Migration: null, Removed: false } resource
            && resource.Owner == report.Session
        let source = report.Session.Node
        let target = seen.OnlineReports(state)
            .FirstOrDefault(other => other.Of(guest.Id) is { State: GuestState.Running, IsStill: false })
        where target is not null || guest.Standstill == Standstill.Leaving
        let text = target is not null
            ? $"{guest.Id} was migrated manually and runs on {target.Session.Node}. "
                + $"Do not resume its paused copy on {source}. Destroy that copy, and HA adopts the running guest"
            : $"a manual migration paused {guest.Id} on {source}, and no node reports it as running. "
                + "Resume it only if it never ran on the target host"
        select new Problem(ProblemKinds.PausedSource, $"{guest.Id}", text) { Node = source };
}
