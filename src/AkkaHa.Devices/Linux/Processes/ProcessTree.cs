namespace AkkaHa.Devices.Processes;

/// <summary>A process with everything that descends from it, also what has moved to a group of its own.</summary>
internal static class ProcessTree
{
    private const int Rounds = 20;

    /// <summary>The live members of a tree, the root first if it lives.</summary>
    public static IReadOnlyList<ProcessStat> Of(int root) => Of(root, ProcessStat.ReadAll());

    internal static IReadOnlyList<ProcessStat> Of(int root, IReadOnlyList<ProcessStat> all)
    {
        var members = new List<ProcessStat>();
        // The session finds what lost its parent; the parents find what left the session.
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
    /// Kills the tree. What is found is stopped first, so that nothing forks away between being found and being killed; repeated until
    /// nothing new is found.
    /// </summary>
    /// <param name="root">The root.</param>
    /// <param name="spares">Which members live on; none if it is null.</param>
    /// <returns>The processes that were sent the signal; they may not have ended yet.</returns>
    public static IReadOnlyCollection<int> Kill(int root, Predicate<ProcessStat>? spares = null)
    {
        HashSet<int> found = [];
        for (var round = 0; round < Rounds && Of(root).Where(member => spares?.Invoke(member) != true).ToList() is { Count: > 0 } members; round++)
        {
            var news = members.Where(member => found.Add(member.Id)).ToList();
            var isWhole = news.Count == 0 || round >= Rounds / 2;
            foreach (var member in isWhole ? members : news)
                LibC.Kill(member.Id, isWhole ? LibC.SigKill : LibC.SigStop);
        }

        // One that was stopped has left the tree if its parent ended just before.
        foreach (var process in found)
            LibC.Kill(process, LibC.SigKill);
        return found;
    }
}
