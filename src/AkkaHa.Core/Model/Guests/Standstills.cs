namespace AkkaHa.Core.Model;

/// <summary>What people are told of a guest that stands still.</summary>
internal static class Standstills
{
    /// <summary>
    /// Whether a guest that stands still for good may live on elsewhere. One that arrived by a migration still tells that this is complete, whatever has ended it since.
    /// </summary>
    public static bool MayHaveLeft(Standstill standstill) => standstill is not (Standstill.Panicked or Standstill.SwitchedOff or Standstill.Broken);

    /// <summary>Whether a guest stands still for no migration, and goes on where it is when it is resumed.</summary>
    public static bool GoesOn(Standstill standstill) => standstill is Standstill.Paused or Standstill.Asleep or Standstill.DiskError or Standstill.Watchdog;

    /// <summary>Of one that can go on: what has stopped it, and what lets it go on.</summary>
    public static string Text(Standstill standstill, NodeName node) => standstill switch
    {
        Standstill.Paused => $"it is paused on {node}: it was suspended manually; resume it there",
        Standstill.Asleep => $"it is asleep on {node}: it suspended itself to RAM and resumes when woken",
        Standstill.DiskError =>
            $"it is paused on {node} by a disk error: check the storage and its free space, then resume it there",
        Standstill.Watchdog => $"it is paused on {node} by its own watchdog: inspect it, then resume or reset it",
        Standstill.Leaving =>
            $"a manual migration paused it on {node}. If it has run on the other host, destroy this copy; "
            + "resume it only if it never has",
        Standstill.PlatformTask => $"a reboot, backup, rollback or migration is in progress on {node}",
        _ => $"it is paused on {node}",
    };

    /// <summary>Of one that never goes on by itself: what became of it.</summary>
    public static string Ended(Standstill standstill) => standstill switch
    {
        Standstill.Panicked => "panicked",
        Standstill.SwitchedOff => "powered itself off",
        Standstill.MovedAway => "was migrated away manually",
        Standstill.Broken => "hit an internal hypervisor error",
        _ => "was paused",
    };
}
