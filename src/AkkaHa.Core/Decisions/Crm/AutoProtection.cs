using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Protection;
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
    // Retries are rare, because each failed attempt changes the guest's autostart and changes it back.
    private static readonly TimeSpan RetryPause = TimeSpan.FromMinutes(10);

    // Longer than most installations. After that, someone has probably forgotten the CD.
    private static readonly TimeSpan InstallationTime = TimeSpan.FromHours(2);

    private sealed record Entry(FoundCopy Copy, TimeSpan Since)
    {
        public (SkipKind Kind, string Reason) Status { get; init; } =
            (SkipKind.Waiting, "It has not run long enough yet.");

        public TimeSpan RetryAt { get; init; }

        public bool IsExempt { get; init; }

        public TimeSpan? InstallingSince { get; init; }

        public string Title => Copy.IsNumbered ? GuestTitles.Of(Copy.Guest.Definition) : Copy.Title;
    }

    private SortedDictionary<Guid, Entry> _running = [];

    public IEnumerable<SkippedGuest> Skipped =>
        from entry in _running.Values
        select new SkippedGuest(entry.Title, entry.Copy.Node, entry.Status.Kind, entry.Status.Reason);

    public IEnumerable<Problem> Problems =>
        from entry in _running.Values
        where entry.Status.Kind == SkipKind.Unsuitable
        let text = $"{entry.Title} on {entry.Copy.Node} cannot be protected. {entry.Status.Reason}"
        select new Problem(ProblemKinds.GuestUnprotected, entry.Copy.Title, text) { Node = entry.Copy.Node };

    public static bool IsActive(ClusterState state) => state is { IsArmed: true, Shutdown: null };

    /// <summary>Null if the option is off.</summary>
    public static TimeSpan? ScanInterval(ClusterOptions options) =>
        options.AutoProtect ? TimeSpan.FromSeconds(Math.Clamp(options.AutoProtectAfter.TotalSeconds / 5, 5, 60)) : null;

    /// <summary>Takes the result of a scan, and returns the guests that the other nodes should check now.</summary>
    public ImmutableList<AddResource> Scanned(ClusterState state, GuestSelection found, TimeSpan now)
    {
        var (before, due) = (_running, new List<AddResource>());
        _running = [];
        foreach (var choice in found.ChooseAll())
        {
            var guest = choice.Copy.Guest;
            if (guest.IsOff || !state.Options.AutoProtect)
                continue;
            var entry = before.TryGetValue(guest.Definition.Uuid, out var known) && !known.IsExempt
                ? known with { Copy = choice.Copy }
                : new Entry(choice.Copy, now);
            var isDue = now - entry.Since >= state.Options.AutoProtectAfter && now >= entry.RetryAt;
            var isInstalling = guest.IsInstaller && !WasRemoved(state, guest);
            if (Exemption(state, guest) is { } exemption)
                entry = Exempted(entry, exemption, isInstalling ? known?.InstallingSince ?? now : null, now);
            else if (isDue && (choice.Why ?? Losses(guest)) is { } obstacle)
                entry = entry with { Status = (SkipKind.Unsuitable, obstacle) };
            else if (isDue)
                due.Add(found.Addition(choice.Copy));
            _running[guest.Definition.Uuid] = entry;
        }

        return [.. due];
    }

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

    private static string? Losses(FoundGuest guest) =>
        guest.Losses.IsEmpty ? null : $"At its next start it would lose: {string.Join(", ", guest.Losses)}.";
}
