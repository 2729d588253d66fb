namespace AkkaHa.Devices.Linux.Processes;

/// <summary>A process with all its descendants, including those in other process groups.</summary>
internal static class ProcessTree
{
    private const int Rounds = 20;

    /// <summary>The live members of a tree, starting with the root if it is alive.</summary>
    public static IReadOnlyList<ProcessStat> Of(int root) => Of(root, ProcessStat.ReadAll());

    internal static IReadOnlyList<ProcessStat> Of(int root, IReadOnlyList<ProcessStat> all)
    {
        var members = new List<ProcessStat>();
        // The session id finds orphans, and the parent ids find processes that left the session.
        var inSession = all.Where(process => process.Id == root || process.SessionId == root).ToList();
        var known = new HashSet<int>(inSession.Select(process => process.Id));
        var queue = new Queue<ProcessStat>(inSession);
        var children = all.ToLookup(process => process.ParentId);
        while (queue.TryDequeue(out var process))
        {
            if (!process.IsDead)
                members.Add(process);
            foreach (var child in children[process.Id].Where(child => known.Add(child.Id)))
                queue.Enqueue(child);
        }
        return members;
    }

    /// <summary>
    /// Kills the tree, except the members that <paramref name="spares"/> selects. Members are first suspended until no
    /// new ones appear, so that none can fork between being found and being killed.
    /// </summary>
    /// <returns>The processes that were signalled. They may not have exited yet.</returns>
    public static IReadOnlyCollection<int> Kill(int root, Predicate<ProcessStat>? spares = null)
    {
        HashSet<int> found = [];
        List<ProcessStat> Targets() => [.. Of(root).Where(member => spares?.Invoke(member) != true)];
        for (var round = 0; round < Rounds && Targets() is { Count: > 0 } members; round++)
        {
            var newMembers = members.Where(member => found.Add(member.Id)).ToList();
            var isComplete = newMembers.Count == 0 || round >= Rounds / 2;
            foreach (var member in isComplete ? members : newMembers)
                LibC.Kill(member.Id, isComplete ? LibC.SigKill : LibC.SigStop);
        }

        // A suspended process is no longer in the tree if its parent exited just before.
        foreach (var process in found)
            LibC.Kill(process, LibC.SigKill);
        return found;
    }
}
