using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Problems;

/// <summary>
/// Turns verdicts into problems, so that "all is well" implies that each guest is protected. It leaves out the waived
/// verdicts, and those whose cause is listed already.
/// </summary>
internal static class VerdictProblems
{
    private const int MostNamed = 5;

    private static readonly ProblemKind[] _absences = [ProblemKinds.NodeDown, ProblemKinds.DaemonStopped];

    /// <summary>
    /// Verdicts are not checked while a node is away: that is a problem of its own, and the CRM is busy with its
    /// failover. Once that problem is muted, nothing else would tell of the guests that are unprotected.
    /// </summary>
    public static bool AreDue(ClusterState state, Observations seen) => state.IsArmed && state.Shutdown is null
        && state.Nodes.Values.All(node => IsPresent(node, seen) || IsAbsenceMuted(state, seen, node.Name.Value));

    public static IEnumerable<Problem> Of(
        ClusterState state, Observations seen, IEnumerable<GuestVerdict> verdicts, IEnumerable<Problem> listed)
    {
        var subjects = listed
            .Where(problem => !_absences.Contains(problem.Kind) || !IsAbsenceMuted(state, seen, problem.Subject))
            .ToLookup(problem => problem.Kind, problem => problem.Subject);
        var unfit = subjects[ProblemKinds.NoFailover].ToHashSet();
        bool IsKnownToLackTarget(ResourceRecord guest) =>
            unfit.Contains($"{guest.Id}") || IsStorageDown(guest, seen) || seen.HasReplacedDisk(state, guest);
        var open = verdicts.Where(verdict => verdict is { NeedsAttention: true, Host: not null }
            && (verdict.Shortage is null || !IsKnownToLackTarget(state.Resources[verdict.Id]))).ToList();
        var isPlanned = state.OpenDrill is not null || state.Nodes.Values.Any(node => node.IsEvacuated);
        var alertAfter = isPlanned ? AlertRule.Planned : AlertRule.Usual;
        bool IsReported(Answer answer) => answer.Reason.ReportedAs.Exists(subjects.Contains);

        var stranded =
            from verdict in open
            where verdict.Shortage is { Reason.State: ProtectionState.Unprotected } shortage && !IsReported(shortage)
            let guest = state.Resources[verdict.Id]
            let text = $"{GuestTitles.Of(guest.Definition)} would stay down if {verdict.Host} failed: "
                + verdict.Shortage!.Text
            select About(verdict.Host!.Value, ProblemKinds.NoRoom, $"{guest.Id}", text);
        var others =
            from verdict in open
            let objection = verdict.Objection!
            where objection.Reason is not { RefusesTarget: true, State: ProtectionState.Unprotected }
                && !IsReported(objection)
            group verdict by (Host: verdict.Host!.Value, objection.Reason.Name) into same
            select About(same.Key.Host, ProblemKinds.NotProtected, same.Key.Host.Value, Describe([.. same]));
        return stranded.Concat(others).Select(problem => problem with { AlertAfter = alertAfter });
    }

    private static bool IsPresent(NodeRecord node, Observations seen) =>
        node.IsOnline && !seen.Unreachable.Contains(node.Name) && seen.ReportOf(node) is not null;

    private static bool IsAbsenceMuted(ClusterState state, Observations seen, string node) => state.Mutes.Exists(
        mute => mute.Until > seen.Clock && _absences.Any(kind => mute.Covers(new(kind.Name, node))));

    private static Problem About(NodeName host, ProblemKind kind, string subject, string text) =>
        new(kind, subject, text)
        {
            Node = host,
            Remedy = new($"akkaha plan --fail {host}", "show what would stay down"),
        };

    private static string Describe(List<GuestVerdict> same)
    {
        var more = same.Count > MostNamed ? FormattableString.Invariant($" and {same.Count - MostNamed} more") : "";
        var outcome = same[0].State == ProtectionState.Unknown ? "might" : "would";
        return $"{string.Join(", ", same.Take(MostNamed).Select(verdict => verdict.Id))}{more} {outcome} stay down if "
            + $"{same[0].Host} failed: {same[0].Problem}";
    }

    private static bool IsStorageDown(ResourceRecord guest, Observations seen) => seen.Reports.Values.Any(
        report => guest.Running.Storages.Any(storage =>
            report.Storages.GetValueOrDefault(storage) is { HasFailed: true } or { IsFailing: true }));
}
