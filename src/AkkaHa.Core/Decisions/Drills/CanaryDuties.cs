using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Drills;

/// <summary>
/// A canary keeps a counter on its disk and detects a second writer. Readings before and after a fault prove that
/// nothing ran twice.
/// </summary>
internal static class CanaryDuties
{
    // A hung storage never answers.
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(15);

    public static ImmutableList<ResourceDefinition> ToBeRead(ClusterState committed, Observations seen) =>
        committed.OpenDrill is { Phase: DrillPhase.Preparing or DrillPhase.Returning } drill && !IsCounted(drill, seen)
            ? [.. Readable(committed).Select(r => r.Definition)]
            : [];

    /// <summary>
    /// The result of a reading, tied to the drill phase that requested it. <paramref name="conflicts"/> counts the
    /// writes by others. It is null if the disks were unreadable, and <paramref name="problem"/> then says why.
    /// </summary>
    public static CanaryCount Count(Drill drill, long? conflicts, string problem) =>
        new(drill.Index, drill.StruckAt is not null, conflicts, problem);

    /// <summary>The canaries that run again, but count as recovered only after their first write.</summary>
    internal static IEnumerable<ResourceRecord> AwaitedWriters(ClusterState state, Drill drill, Observations seen) =>
        from guest in drill is { StruckAt: not null, Interrupted: null } ? drill.Guests : []
        where seen.CanaryWrites is not null && guest.RunsAt is null && FirstWrite(drill, guest.Id, seen) is null
        join canary in Readable(state) on guest.Id equals canary.Id
        where DrillProgress.HasRecovered(canary, drill)
        select canary;

    internal static CanaryWrite? FirstWrite(Drill drill, ResourceId canary, Observations seen) =>
        seen.CanaryWrites?.Find(write => write.Drill == drill.Index && write.Canary == canary);

    /// <summary>Adds a write, and forgets those of earlier drills.</summary>
    internal static Observations WithWrite(Observations seen, CanaryWrite write) =>
        seen with { CanaryWrites = seen.CanaryWrites?.RemoveAll(old => old.Drill < write.Drill).Add(write) };

    internal static IEnumerable<ResourceRecord> Canaries(ClusterState state) =>
        state.Resources.Values.Where(r => r.IsWanted && r.Definition.IsCanary);

    /// <summary>Whether this phase's reading is done, unnecessary or timed out.</summary>
    internal static bool IsRead(ClusterState state, Drill drill, Observations seen) =>
        !Readable(state).Any() || IsCounted(drill, seen) || seen.Clock - drill.PhaseSince > Limit;

    internal static long? Conflicts(Drill drill, Observations seen) => IsCounted(drill, seen) ? seen.Canaries!.Conflicts : null;

    internal static IEnumerable<string> Issues(ClusterState state, Drill drill, Observations seen)
    {
        if (drill.StruckAt is null || !Readable(state).Any())
            yield break;
        if (Conflicts(drill, seen) is not { } now || drill.ConflictsBefore is not { } before)
            yield return "the disks of canaries could not be read, so nobody can say whether one ran twice"
                + (seen.Canaries?.Problem is { Length: > 0 } problem ? $": {problem}" : "");
        else if (now > before)
            yield return FormattableString.Invariant(
                $"canaries found {now - before} times that somebody else had written on their disks: two copies ran at once");
    }

    // With replicated disks, each node has its own copy, on which a second writer would leave no trace.
    private static IEnumerable<ResourceRecord> Readable(ClusterState state) =>
        Canaries(state).Where(canary => canary.Definition.Driver is not { AcceptsDataLoss: true });

    private static bool IsCounted(Drill drill, Observations seen) =>
        seen.Canaries is { } canaries && canaries.Drill == drill.Index && canaries.IsOver == drill.StruckAt is not null;
}
