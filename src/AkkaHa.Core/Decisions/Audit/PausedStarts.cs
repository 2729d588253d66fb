using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Audit;

/// <summary>Keeps the paused start of a stopped guest in may-run. A new session's first report leaves it out.</summary>
internal static class PausedStarts
{
    public static IEnumerable<NoteCopy> Decide(ClusterState state, Observations seen) =>
        from report in seen.OnlineReports(state)
        from guest in report.Guests.Values
        where guest is { State: GuestState.Incoming, Operation.Kind: OperationKind.PausedStart }
        where state.Resources.GetValueOrDefault(guest.Id) is { Requested: RequestedState.Stopped, Owner: null } resource
            && !resource.MayRun.Contains(report.Session.Boot)
        select new NoteCopy(guest.Id, report.Session) { IsPermit = true, AwaitsRun = true };
}
