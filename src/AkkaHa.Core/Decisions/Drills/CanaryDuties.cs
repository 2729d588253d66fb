using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Drills;

/// <summary>Canaries count on their disks, and notice when somebody else does: read before a fault and after it, they prove that nothing ran twice.</summary>
internal static class CanaryDuties
{
    // A storage that hangs tells nothing.
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(15);

    /// <summary>The canaries whose disks are to be read now; none where there is nothing to read.</summary>
    public static ImmutableList<ResourceDefinition> ToBeRead(ClusterState committed, Observations seen) =>
        committed.OpenDrill is { Phase: DrillPhase.Preparing or DrillPhase.Returning } drill && !IsCounted(drill, seen)
            ? [.. Canaries(committed).Select(r => r.Definition)]
            : [];

    /// <summary>What their disks have told, for the phase of the drill in which they were to be read.</summary>
    /// <param name="drill">The drill as it was then.</param>
    /// <param name="conflicts">How often somebody else wrote there; null where that could not be read.</param>
    /// <param name="problem">Why not; empty where it could.</param>
    public static CanaryCount Count(Drill drill, long? conflicts, string problem) => new(drill.Index, drill.StruckAt is not null, conflicts, problem);

    /// <summary>The canaries that run again, and count as recovered once they are seen to write.</summary>
    internal static IEnumerable<ResourceRecord> AwaitedWriters(ClusterState state, Drill drill, Observations seen) =>
        from guest in drill is { StruckAt: not null, Interrupted: null } ? drill.Guests : []
        where seen.CanaryWrites is not null && guest.RunsAt is null && FirstWrite(drill, guest.Id, seen) is null
        join canary in Canaries(state) on guest.Id equals canary.Id
        where DrillSights.HasRecovered(canary, drill)
        select canary;

    internal static CanaryWrite? FirstWrite(Drill drill, ResourceId canary, Observations seen) =>
        seen.CanaryWrites?.Find(write => write.Drill == drill.Index && write.Canary == canary);

    /// <summary>Adds a write, and forgets those of earlier drills.</summary>
    internal static Observations WithWrite(Observations seen, CanaryWrite write) =>
        seen with { CanaryWrites = seen.CanaryWrites?.RemoveAll(old => old.Drill < write.Drill).Add(write) };

    internal static IEnumerable<ResourceRecord> Canaries(ClusterState state) => state.Resources.Values.Where(r => r.IsWanted && r.Definition.IsCanary);

    /// <summary>Whether nothing more is to be learnt from them in this phase.</summary>
    internal static bool IsRead(ClusterState state, Drill drill, Observations seen) =>
        !Canaries(state).Any() || IsCounted(drill, seen) || seen.Clock - drill.PhaseSince > Limit;

    internal static long? Conflicts(Drill drill, Observations seen) => IsCounted(drill, seen) ? seen.Canaries!.Conflicts : null;

    internal static IEnumerable<string> Issues(ClusterState state, Drill drill, Observations seen)
    {
        if (drill.StruckAt is null || !Canaries(state).Any())
            yield break;
        if (Conflicts(drill, seen) is not { } now || drill.ConflictsBefore is not { } before)
            yield return $"the disks of canaries could not be read, so nobody can say whether one ran twice{(seen.Canaries is { Problem.Length: > 0 and var problem } ? $": {problem}" : "")}";
        else if (now > before)
            yield return FormattableString.Invariant($"canaries found {now - before} times that somebody else had written on their disks: two copies ran at once");
    }

    private static bool IsCounted(Drill drill, Observations seen) =>
        seen.Canaries is { } canaries && canaries.Drill == drill.Index && canaries.IsOver == drill.StruckAt is not null;
}
