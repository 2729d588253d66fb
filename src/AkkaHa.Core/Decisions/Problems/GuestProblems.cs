using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Resources;

namespace AkkaHa.Core.Decisions.Problems;

/// <summary>Finds guests that have a process, and still do not serve.</summary>
internal static class GuestProblems
{
    public static IEnumerable<Problem> Of(ClusterState state, Observations seen)
    {
        foreach (var guest in state.Resources.Values.Where(guest => guest.IsWanted))
        {
            if (Suspects.ProblemOf(guest, seen.Clock) is { } suspect)
                yield return suspect;
            if (WithoutDevice(guest, seen) is { } lack)
                yield return lack;
            if (StartFailures.IsCrashLoop(guest, seen.Clock))
                yield return Crashing(guest, seen.CrashCauses.GetValueOrDefault(guest.Id));
            if (guest is { Actual: ActualState.Started or ActualState.Migrating, Owner.Node: var node }
                && Halted(guest, node, state, seen) is var (kind, text))
                yield return new(kind, $"{guest.Id}", $"{GuestTitles.Of(guest.Definition)}: {text}") { Node = node };
        }
    }

    /// <summary>The next value of <see cref="Observations.LastPauses"/>.</summary>
    public static ImmutableDictionary<(ResourceId, NodeName), Standstill> Pauses(Observations seen) => (
        from host in seen.Reports.Values
        from guest in host.Guests.Values
        let pause = PauseOf(guest, host.Session.Node, seen)
        where PauseReasons.IsResumable(pause) || pause == Standstill.PlatformTask
        select KeyValuePair.Create((guest.Id, host.Session.Node), pause)).ToImmutableDictionary();

    /// <summary>Why a guest is paused. An order or an unresponsive hypervisor erases that from its report.</summary>
    public static Standstill PauseOf(GuestReport report, NodeName node, Observations seen) =>
        report is { IsStill: false, IsSeenRunning: false, IsReleased: false, KnowsNoCopy: false }
            ? seen.LastPauses.GetValueOrDefault((report.Id, node), Standstill.None)
            : report.Standstill;

    /// <summary>The problem of a paused guest, and its text; null if it is not paused.</summary>
    public static (ProblemKind Kind, string Text)? Pause(GuestReport report, NodeName node, Observations seen) =>
        (PauseOf(report, node, seen), report.Operation) switch
        {
            (Standstill.PlatformTask, { } operation) =>
                (operation.Rule.WhileHalted, $"it waits on {node} for {operation.Text}"),
            (Standstill.None, _) => null,
            var (pause, _) => (KindOf(pause), PauseReasons.Text(pause, node)),
        };

    private static Problem? WithoutDevice(ResourceRecord guest, Observations seen) =>
        guest is { Actual: ActualState.Started, Owner.Node: var node }
        && seen.Reports.GetValueOrDefault(node)?.Standby.Lacks.GetValueOrDefault(guest.Id) is { } device
            ? new(
                ProblemKinds.DeviceMissing,
                $"{guest.Id}",
                $"{GuestTitles.Of(guest.Definition)} runs on {node} without {device}. Plug it in there, or relocate "
                + "the guest to the host that has it")
            {
                Node = node,
            }
            : null;

    private static Problem Crashing(ResourceRecord guest, string? cause) => new(
        ProblemKinds.GuestCrashing,
        $"{guest.Id}",
        $"{GuestTitles.Of(guest.Definition)} keeps crashing{(cause is null ? "" : $"; the last time on {cause}")}")
    {
        Remedy = new($"akkaha events {guest.Id}", "show each crash"),
    };

    private static (ProblemKind, string)? Halted(
        ResourceRecord guest, NodeName node, ClusterState state, Observations seen)
    {
        var host = state.Nodes.GetValueOrDefault(node) is { } record ? seen.ReportOf(record) : null;
        if (host is null && seen.Reached.Contains(node))
            return (ProblemKinds.GuestUnresponsive, $"{node} is reachable, but has not reported on it yet");
        if (host?.Of(guest.Id) is not { } report)
            return null;
        if (Pause(report, node, seen) is { } pause)
            return pause;
        if (guest.Migration is not null)
        {
            return report.State is GuestState.Running or GuestState.Sending
                ? null
                : (ProblemKinds.GuestPaused, $"its migration has stalled, and it is paused on {node}");
        }

        // An armed cluster is about to commit the exit. A disarmed one leaves the guest in the state 'started'.
        if (report.IsReleased)
        {
            var kind = state.IsArmed ? ProblemKinds.GuestUnresponsive : ProblemKinds.GuestExited;
            return (kind, $"it no longer runs on {node}");
        }

        // A large guest can take long to exit after a kill, and a new session adopts it meanwhile.
        if (report is { State: GuestState.Running, KnowsNoCopy: true, IsSeenRunning: false })
            return (ProblemKinds.GuestExiting, $"it is exiting on {node}");
        return report.IsSeenRunning || host.IsHypervisorDown
            ? null
            : (ProblemKinds.GuestUnresponsive, $"its hypervisor on {node} does not confirm that it runs");
    }

    private static ProblemKind KindOf(Standstill pause) => pause switch
    {
        Standstill.DiskError => ProblemKinds.GuestDiskError,
        Standstill.PlatformTask => ProblemKinds.GuestInTask,
        _ => ProblemKinds.GuestPaused,
    };
}
