using System.Collections.Frozen;
using AkkaHa.Devices.Inventory.Records;

namespace AkkaHa.Devices.Inventory;

/// <summary>Detects live guests without a driver, which may be reconfigured, hung or gone by now.</summary>
internal static class LiveGuests
{
    /// <summary>
    /// Whether a guest of any driver may be alive, judging by a run directory and by the driver types known to use it.
    /// Read errors are thrown.
    /// </summary>
    public static bool AnyIn(string runDirectory, params string[] drivers) =>
        AnyProcessIn(runDirectory, FrozenSet<int>.Empty, drivers) || GuestRecords.HasAny(runDirectory);

    /// <summary>The same, apart from some processes and from the guests that only a record shows.</summary>
    public static bool AnyProcessIn(string runDirectory, IReadOnlySet<int> except, string[] drivers) =>
        new PendingStarts(runDirectory).List().Count > 0
        || HostInventory.GuestsIn(runDirectory, except).Count > 0
        || Platforms.AnyGuestIn(runDirectory, drivers, except);

    /// <summary>
    /// Whether no write of an exited guest can still reach a disk. Drops pending writes where possible.
    /// </summary>
    internal static bool AreWritesOver(IReadOnlyList<GuestTraits> guests) =>
        UnsentWrites.Drop(guests) && !guests.Any(QueuedWrites.AnyOf) && ShareWrites.AreOver(guests);
}
