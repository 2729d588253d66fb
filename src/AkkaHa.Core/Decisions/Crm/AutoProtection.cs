using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Crm;

/// <summary>Why automatic protection has not added a running guest.</summary>
internal enum SkipKind { Waiting, Exempt, Unsuitable }

internal sealed record SkippedGuest(string Name, NodeName Node, SkipKind Kind, string Reason);

/// <summary>
/// Chooses the unmanaged guests that are added automatically. It remembers how long they have been running, and a new
/// CRM counts from zero.
/// </summary>
internal sealed class AutoProtection
{
    // Someone who has set a tag is waiting for its effect.
    private const int TagScanSeconds = 15;

    // An attempt changes the guest's autostart or hookscript, and then changes it back.
    private static readonly TimeSpan RetryPause = TimeSpan.FromMinutes(10);

    // Longer than most installations. After that, someone has probably forgotten the CD.
    private static readonly TimeSpan InstallationTime = TimeSpan.FromHours(2);

    private sealed record Entry(NodeName Node, FoundGuest Guest, TimeSpan Since)
    {
        public (SkipKind Kind, string Reason) Status { get; init; } =
            (SkipKind.Waiting, "It has not run long enough yet.");

        public TimeSpan RetryAt { get; init; }

        public bool IsExempt { get; init; }

        public TimeSpan? InstallingSince { get; init; }

        // Names are not unique on a platform that numbers its guests.
        private bool IsNumbered => Guest.Definition.Driver is { IsShared: true };

        public string Subject => IsNumbered ? $"{Guest.Definition.Id}" : Guest.Name;

        public string Title => IsNumbered ? GuestTitles.Of(Guest.Definition) : Guest.Name;
    }

    private SortedDictionary<Guid, Entry> _running = [];

    public IEnumerable<SkippedGuest> Skipped =>
        _running.Values.Select(each => new SkippedGuest(each.Title, each.Node, each.Status.Kind, each.Status.Reason));

    public IEnumerable<Problem> Problems =>
        from entry in _running.Values
        where entry.Status.Kind == SkipKind.Unsuitable
        let text = $"{entry.Title} on {entry.Node} cannot be protected. {entry.Status.Reason}"
        select new Problem(ProblemKinds.GuestUnprotected, entry.Subject, text) { Node = entry.Node };

    public static bool IsActive(ClusterState state) => state is { IsArmed: true, Shutdown: null };

    /// <summary>Null if neither the option nor a tag can add a guest.</summary>
    public static TimeSpan? ScanInterval(ClusterOptions options, Observations seen)
    {
        var hasTags = seen.Reports.Values.Any(
            report => report.Drivers.Exists(driver => DriverCapabilities.Of(new(driver)).HasTags));
        var longest = hasTags ? TagScanSeconds : 60;
        return options.AutoProtect
            ? TimeSpan.FromSeconds(Math.Clamp(options.AutoProtectAfter.TotalSeconds / 5, 5, longest))
            : hasTags ? TimeSpan.FromSeconds(TagScanSeconds) : null;
    }

    /// <summary>Takes the result of a scan, and returns the guests that the other nodes should check now.</summary>
    public ImmutableList<AddResource> Scanned(
        ClusterState state, IReadOnlyList<(NodeName Node, FoundGuest Guest)> found, TimeSpan now)
    {
        var managed =
            state.Resources.Values.Where(guest => !guest.Removed).Select(guest => guest.Definition.Uuid).ToHashSet();
        var (before, due) = (_running, new List<Entry>());
        _running = [];
        var running = found.Where(each => !each.Guest.IsOff && (state.Options.AutoProtect || each.Guest.IsTagged))
            .GroupBy(each => each.Guest.Definition.Uuid);
        foreach (var copies in running.Where(copies => !managed.Contains(copies.Key)))
        {
            var (node, guest) = copies.First();
            var entry = before.TryGetValue(copies.Key, out var known) && !known.IsExempt
                ? known with { Node = node, Guest = guest }
                : new Entry(node, guest, now);
            var isDue = (guest.IsTagged || now - entry.Since >= state.Options.AutoProtectAfter) && now >= entry.RetryAt;
            var isInstalling = guest.IsInstaller && !WasRemoved(state, guest);
            if (Exemption(state, guest) is { } exemption)
                entry = Exempted(entry, exemption, isInstalling ? known?.InstallingSince ?? now : null, now);
            else if (isDue && Obstacle(guest, copies.Count()) is { } obstacle)
                entry = entry with { Status = (SkipKind.Unsuitable, obstacle) };
            else if (isDue)
                due.Add(entry);
            _running[copies.Key] = entry;
        }

        return Additions(state, due, found.Select(each => each.Guest));
    }

    /// <summary>False if the option that chose the guest was switched off since the scan.</summary>
    public bool IsWanted(ClusterState state, AddResource add) =>
        state.Options.AutoProtect || _running.GetValueOrDefault(add.Definition.Uuid) is { Guest.IsTagged: true };

    /// <summary>Why a guest cannot be added after all, given what each host has found that it cannot run.</summary>
    public static string? Refusal(
        ClusterState state, AddResource add, IEnumerable<(NodeName Node, string? Problem)> checks, Observations seen,
        PlacementSettings settings)
    {
        var others = checks.Where(check => check.Node != add.Node).ToList();
        if (others.TrueForAll(check => check.Problem is not null))
            return string.Join(
                "; ", others.Select(c => $"{c.Node}: {c.Problem}").Prepend("No other node can run it")) + ".";
        return AdmissionControl.Shortage(state, [add], seen, settings) is { } shortage
            ? $"Admission control refuses it: {shortage}."
            : null;
    }

    /// <summary>Notes the result of an attempt: null if the guest was added, or else the reason.</summary>
    public void Attempted(AddResource add, string? refusal, TimeSpan now)
    {
        if (_running.Remove(add.Definition.Uuid, out var entry) && refusal is not null)
            _running[add.Definition.Uuid] =
                entry with { Status = (SkipKind.Unsuitable, refusal), RetryAt = now + RetryPause };
    }

    private static ImmutableList<AddResource> Additions(
        ClusterState state, List<Entry> due, IEnumerable<FoundGuest> found)
    {
        var taken = found.Where(guest => guest.HasId).Select(guest => guest.Definition.Id).Concat(state.Resources.Keys)
            .Select(id => id.Number).ToHashSet();
        return
        [
            .. from entry in due
               let id = entry.Guest.HasId ? entry.Guest.Definition.Id : FoundGuest.TakeFreeId(taken)
               select new AddResource(
                   entry.Guest.Definition with { Id = id }, RequestedState.Started) { Node = entry.Node },
        ];
    }

    private static string? Exemption(ClusterState state, FoundGuest guest) =>
        WasRemoved(state, guest) ? "It was removed with 'akkaha remove'." : guest.Exemption;

    // Earlier versions kept only a tombstone.
    private static bool WasRemoved(ClusterState state, FoundGuest guest) =>
        state.OptedOut.Contains(guest.Definition.Uuid)
        || state.Resources.GetValueOrDefault(guest.Definition.Id)?.Definition.Uuid == guest.Definition.Uuid;

    private static Entry Exempted(Entry entry, string reason, TimeSpan? installingSince, TimeSpan now) => entry with
    {
        Status = (now - installingSince >= InstallationTime ? SkipKind.Unsuitable : SkipKind.Exempt, reason),
        IsExempt = true,
        InstallingSince = installingSince,
    };

    private static string? Obstacle(FoundGuest guest, int copies) => guest switch
    {
        _ when copies > 1 => "It runs on several nodes.",
        { Obstacle: { } obstacle } => obstacle,
        { Definition.Driver.AcceptsDataLoss: true } =>
            $"A failover would lose its latest writes. To accept that: akkaha add {guest.Definition.Id} --replicated",
        { Losses.IsEmpty: false } => $"At its next start it would lose: {string.Join(", ", guest.Losses)}.",
        _ => null,
    };
}
