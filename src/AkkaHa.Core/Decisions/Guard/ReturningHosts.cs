namespace AkkaHa.Core.Decisions.Guard;

/// <summary>
/// What a start guard does before its boot has received the list. A guest may have been added while the host was off,
/// and the host may still have a definition of it.
/// </summary>
internal static class ReturningHosts
{
    /// <summary>Whether a start has to wait for the list. Only a shared disk can get a second writer.</summary>
    /// <param name="isListCurrent">Whether this boot has received the list.</param>
    /// <param name="mayShareDisks">Whether another host may reach a disk that the guest writes.</param>
    public static bool MustAwaitList(bool isListCurrent, Func<bool> mayShareDisks) => !isListCurrent && mayShareDisks();

    /// <summary>Whether a delayed start is dropped, because the cluster decides where that guest runs.</summary>
    /// <param name="reply">A reply with a list.</param>
    /// <param name="guest">The delayed guest.</param>
    public static bool IsManaged(GuardReply reply, Guid guest) =>
        reply.Unlisted.Contains(guest) || reply.List!.Exists(entry => entry.Uuid == guest);
}
