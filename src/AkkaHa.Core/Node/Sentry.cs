namespace AkkaHa.Core.Node;

/// <summary>A command in a mailbox on a shared disk. The values are those of the <c>sbd</c> tool.</summary>
internal enum SbdCommand : byte
{
    /// <summary>No command.</summary>
    Clear = 0,

    /// <summary>A test message, which is logged and cleared.</summary>
    Test = 1,

    /// <summary>Reset the host.</summary>
    Reset = 2,

    /// <summary>Power the host off.</summary>
    Off = 3,

    /// <summary>Stop the watcher.</summary>
    Exit = 4,

    /// <summary>Write a crash dump and reset.</summary>
    CrashDump = 5,
}

/// <summary>What a node does about a command in its own mailbox.</summary>
internal enum SentryAct
{
    /// <summary>The mailbox is empty.</summary>
    None,

    /// <summary>Clear the command silently. It was meant for an earlier boot, or for a daemon without guests.</summary>
    Forget,

    /// <summary>Log the command and clear it.</summary>
    Mention,

    /// <summary>
    /// Self-fence at once, and keep the command: a daemon that restarts in the meantime must find it.
    /// </summary>
    Obey,
}

/// <summary>
/// The rules for a node's mailboxes on shared disks (SBD). A command on any one disk is obeyed. Its sender must write
/// it to a strict majority of the disks and wait for <c>msgwait</c>, and even then has no proof.
/// </summary>
internal static class Sentry
{
    /// <summary>Whether the command resets the host or powers it off.</summary>
    public static bool IsDeadly(SbdCommand command) => command is SbdCommand.Reset or SbdCommand.Off or SbdCommand.CrashDump;

    /// <summary>How many disks are a strict majority.</summary>
    public static int Majority(int disks) => (disks / 2) + 1;

    /// <summary>
    /// Whether to report the disks' status: while one is unreadable, and when all are readable again.
    /// </summary>
    public static bool IsNews(bool wasSound, bool isSound) => !wasSound || !isSound;

    /// <summary>What to do about the content of the node's own mailbox.</summary>
    /// <param name="command">The command.</param>
    /// <param name="isFirstLook">Whether this is the daemon's first read, so the command may predate this boot.</param>
    /// <param name="guestsLive">
    /// Whether guests are alive here. If so, a fencing command is obeyed whatever its age.
    /// </param>
    public static SentryAct Judge(SbdCommand command, bool isFirstLook, bool guestsLive) =>
        command == SbdCommand.Clear ? SentryAct.None
        : !IsDeadly(command) ? (isFirstLook ? SentryAct.Forget : SentryAct.Mention)
        : isFirstLook && !guestsLive ? SentryAct.Forget
        : SentryAct.Obey;
}
