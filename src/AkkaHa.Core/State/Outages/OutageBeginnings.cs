using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State.Resources;

namespace AkkaHa.Core.State.Outages;

/// <summary>Recognizes the entries that begin an outage.</summary>
internal static class OutageBeginnings
{
    public static Outage? Of(LogEntry entry, ClusterState before, ClusterState after, DateTimeOffset now)
    {
        Outage? OfNode(OutageCause cause, NodeName name, string reason, DateTimeOffset? since = null)
        {
            if (before.Nodes[name] is not { Condition: NodeCondition.Online, Admitted: { } boot })
                return null;
            var drill = after.OpenDrill is { TakesNodeDown: true } open
                && open.PerHost().Any(host => host.StruckSession?.Boot == boot) ? open : null;
            var began = drill?.StruckAt ?? since;
            return new(entry.Index, cause, name, began < now ? began.Value : now)
            {
                DetectedAt = now,
                Boot = boot,
                Reason = reason,
                Drill = drill?.Index,
                IsQuiet = cause == OutageCause.PoweredOff && drill is null,
                Guests = Waiting(before.Resources.Values.Where(guest => guest.Owner?.Boot == boot), before),
            };
        }

        Outage? OfGuest(OutageCause cause, ResourceId id, string? reason, bool isQuiet)
        {
            var guest = before.Resources[id];
            if (guest.Owner is not { } owner || OutageTransitions.Runs(after, after.Resources.GetValueOrDefault(id))
                || Waiting([guest], before) is not { IsEmpty: false } waiting)
                return null;
            var isDrill = cause == OutageCause.Storage
                && after.OpenDrill is { Kind: DrillKind.Storage, StruckAt: not null } open && open.Node == owner.Node;
            return new(entry.Index, cause, owner.Node, now)
            {
                Boot = owner.Boot,
                Reason = reason ?? "",
                Drill = isDrill ? after.OpenDrill!.Index : null,
                IsQuiet = isQuiet,
                Guests = waiting,
            };
        }

        return entry.Command switch
        {
            LoseNode c => OfNode(OutageCause.Lost, c.Boot.Node, c.Reason, c.HeardAt ?? c.Since),
            AdmitBoot c when IsUnexpectedReboot(before, c) => OfNode(
                OutageCause.Rebooted, c.Report.Session.Node, "it rebooted unexpectedly (power, kernel or watchdog)"),
            SwitchPower { On: false } c => OfNode(OutageCause.PoweredOff, c.Node, c.Why),
            StepDrill when before.OpenDrill is { Zone.IsEmpty: true, Node: var node }
                && after.Nodes[node].Condition == NodeCondition.Lost =>
                OfNode(OutageCause.PoweredOff, node, "a drill has switched it off"),
            ReleaseGuest { Cause: ReleaseCause.Died, IsMovedByHand: false } c
                when before.Resources[c.Id].Owner?.Boot == c.Session.Boot =>
                OfGuest(OutageCause.Crashed, c.Id, c.Reason, HasOtherAlert(after, c, now)),
            LeaveStorage c => OfGuest(OutageCause.Storage, c.Id, after.Resources[c.Id].Reason, isQuiet: false),
            _ => null,
        };
    }

    /// <summary>Whether a host was reset while running guests, and is back before it was declared lost.</summary>
    public static bool IsUnexpectedReboot(ClusterState before, AdmitBoot admission) =>
        before.Nodes.GetValueOrDefault(admission.Report.Session.Node) is { IsOnline: true, Leaving: null } node
        && before.Shutdown is null && node.Admitted != admission.Report.Session.Boot
        && node.Admitted?.Id.Value != admission.Report.LastShutDownBoot
        && before.Resources.Values.Any(guest => guest.Owner?.Boot == node.Admitted);

    // A node reports its own kills, and a crash loop is one problem.
    private static bool HasOtherAlert(ClusterState after, ReleaseGuest exit, DateTimeOffset now) =>
        exit.Failure == FailureCause.SelfFence
        || (after.Resources.GetValueOrDefault(exit.Id) is { } guest && StartFailures.IsCrashLoop(guest, now));

    private static ImmutableSortedDictionary<ResourceId, OutageGuest> Waiting(
        IEnumerable<ResourceRecord> guests, ClusterState before)
    {
        var open = before.Outages.FindAll(outage => outage.IsOpen);
        var waiting = ImmutableSortedDictionary.CreateBuilder<ResourceId, OutageGuest>();
        foreach (var guest in guests.Where(guest => guest is { IsWanted: true, Actual: not ActualState.Error }))
        {
            if (!open.Exists(outage => outage.Awaits(guest.Id)))
                waiting.Add(guest.Id, new(guest.Id, guest.Definition.Name));
        }

        return waiting.ToImmutable();
    }
}
