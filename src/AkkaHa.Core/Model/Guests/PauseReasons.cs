namespace AkkaHa.Core.Model.Guests;

/// <summary>Classifies and describes pause reasons.</summary>
internal static class PauseReasons
{
    /// <summary>
    /// Whether a guest that is paused for good may be running elsewhere. A guest that arrived by migration keeps
    /// reporting a completed migration, whatever has stopped it since.
    /// </summary>
    public static bool MayHaveMigratedAway(Standstill reason) =>
        reason is not (Standstill.Panicked or Standstill.SwitchedOff or Standstill.Broken);

    /// <summary>Whether the pause is unrelated to a migration, so the guest can resume in place.</summary>
    public static bool IsResumable(Standstill reason) =>
        reason
            is Standstill.Paused or Standstill.Asleep or Standstill.DiskError or Standstill.Watchdog or Standstill.Held;

    /// <summary>What paused a resumable guest, and how to resume it.</summary>
    public static string Text(Standstill reason, NodeName node) => reason switch
    {
        Standstill.Paused => $"it is paused on {node}: it was suspended manually; resume it there",
        Standstill.Asleep => $"it is asleep on {node}: it suspended itself to RAM and resumes when woken",
        Standstill.DiskError =>
            $"it is paused on {node} by a disk error: it resumes once its storage works and has free space",
        Standstill.Watchdog => $"it is paused on {node} by its own watchdog: inspect it, then resume or reset it",
        Standstill.Leaving =>
            $"a manual migration paused it on {node}. If it has run on the other host, destroy this copy; "
            + "resume it only if it never has",
        Standstill.PlatformTask => $"a reboot, backup, rollback or migration is in progress on {node}",
        Standstill.Held => $"it is held on {node}, and continues once that node has quorum and its storage again",
        _ => $"it is paused on {node}",
    };

    /// <summary>What happened to a guest that will not resume by itself.</summary>
    public static string FinalText(Standstill reason) => reason switch
    {
        Standstill.Panicked => "panicked",
        Standstill.SwitchedOff => "powered itself off",
        Standstill.MovedAway => "was migrated away manually",
        Standstill.Broken => "hit an internal hypervisor error",
        _ => "was paused",
    };
}
