using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Maintenance;

namespace AkkaHa.Core.Decisions.Maintenance;

/// <summary>Follows a cluster shutdown, and ends it when the power has returned. The nodes stop the guests.</summary>
internal static class ShutdownSteps
{
    public static IEnumerable<LogCommand> Decide(ClusterState state, Observations seen, ManagerSettings settings)
    {
        if (state.Shutdown is not { } shutdown
            || MemberBoots(seen).Except(shutdown.Boots).ToList() is not [_, ..] rebooted)
            return [];

        // The clock that timed the shutdown's beginning may have been ahead. The time since a host has rebooted is a
        // lower limit for the elapsed time that depends on no wall clock.
        var longestBack = rebooted.Max(boot => seen.Now - seen.ReachedSince.GetValueOrDefault(boot.Node, seen.Now));
        var isOverdue = shutdown.Elapsed(seen.Clock) >= shutdown.Within || longestBack >= shutdown.Within;
        // A host that has crashed and returned while others still stop their guests goes down with them.
        if (!isOverdue && seen.Reports.Values.Any(report => IsStoppingGuests(shutdown, report)))
            return [shutdown with { Boots = shutdown.Boots.Union(rebooted) }];

        var stayedUp = state.Nodes.Values.Count(node =>
            node is { IsOnline: true, Admitted: { } boot } && seen.Members.Contains(node.Name)
                && shutdown.Boots.Contains(boot));
        var isPowerBack = stayedUp == 0 || (isOverdue && stayedUp <= rebooted.Count);

        // Hosts take different times to boot, and the first ones should not get all guests.
        var areAllBack = state.Nodes.Values.All(node => seen.ReportOf(node) is not null);
        var hasWaited = longestBack >= settings.ReturnGrace;
        return isPowerBack && (areAllBack || hasWaited) ? [new EndShutdown(IsCancelled: false)] : [];
    }

    /// <summary>The number of stages, from the first one on, whose guests have all stopped.</summary>
    public static int FinishedStages(ClusterState state, BeginShutdown shutdown, Observations seen) =>
        shutdown.Stages.TakeWhile(stage => !stage.Guests.Keys.Any(
            id => state.Resources.TryGetValue(id, out var guest) && MayBeRunning(state, guest, seen))).Count();

    /// <summary>Guests must not start on hosts that have the order to go down.</summary>
    public static string? CancelRefusal(ClusterState state, Observations seen)
    {
        if (state.Shutdown is not { PowersOff: true } shutdown || !shutdown.Boots.Overlaps(MemberBoots(seen)))
            return null;
        var elapsed = shutdown.Elapsed(seen.Clock);
        var isOrdered =
            elapsed >= shutdown.HostDeadline || FinishedStages(state, shutdown, seen) == shutdown.Stages.Count;
        return isOrdered && elapsed < shutdown.Within
            ? "The hosts are already powering off. The guests start when they are back. "
                + $"If the hosts stay on, cancel again after {shutdown.At + shutdown.Within:u}."
            : null;
    }

    /// <summary>
    /// Hosts are expected to disappear, and one that is cut off stops its guests by itself. Only one that has died
    /// with guests is fenced, because its BMC may not return with the power.
    /// </summary>
    public static bool Allows(ClusterState state, LogCommand command, Observations seen) => command switch
    {
        LoseNode loss => seen.WithoutPower.Contains(loss.Boot.Node)
            && state.Resources.Values.Any(guest => guest.Occupies(loss.Boot.Node)),
        _ => command is not (SwitchPower or RecordIncident),
    };

    public static IEnumerable<Problem> Problems(ClusterState state)
    {
        if (state.Shutdown is not { } shutdown)
            yield break;
        var text = $"a cluster shutdown began at {shutdown.At:u}: guests stay off until the hosts have rebooted";
        yield return new(ProblemKinds.ClusterShutdown, Problem.WholeCluster, text)
        {
            Remedy = new("akkaha cluster shutdown --cancel", "start the guests again"),
        };
    }

    /// <summary>
    /// An exit counts once it is in the log, so that the next start needs no proof from a host that stays dead.
    /// </summary>
    public static bool MayBeRunning(ClusterState state, ResourceRecord guest, Observations seen)
    {
        var isExitLogged = state.IsArmed && guest.Actual != ActualState.Error;
        return seen.Reports.Values.Any(report => report.Of(guest.Id) is { IsReleased: false })
            || guest.MayRun.Any(boot => seen.Reports.ContainsKey(boot.Node) ? isExitLogged : guest.Occupies(boot.Node));
    }

    public static IEnumerable<Boot> MemberBoots(Observations seen) =>
        seen.Reports.Values.Select(report => report.Session.Boot);

    private static bool IsStoppingGuests(BeginShutdown shutdown, NodeReport report) =>
        shutdown.Boots.Contains(report.Session.Boot)
        && shutdown.Stages.SelectMany(stage => stage.Guests.Keys).Any(id => report.Of(id) is { IsReleased: false });
}
