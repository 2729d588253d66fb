using System.Collections.Frozen;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Devices.Fencing.Watchdog;

/// <summary>Tells the feeder whether any guest of this host may be alive, or may still have writes on their way.</summary>
internal sealed class HostGuests(FeederSettings settings, KnownCopies copies, KnownRecords records)
{
    /// <inheritdoc cref="KnownCopies.Guests" />
    public IReadOnlyList<GuestTraits> Known => copies.Guests;

    /// <summary>Whether a hold filters writes that cannot be listed. Only a lease or a reset settles those.</summary>
    public bool HasUnseenWrites { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public bool AreGone() => !HasUnseenWrites && AreGone(FrozenSet<int>.Empty, (_, _) => false);

    /// <param name="held">The processes that do not count.</param>
    /// <param name="isFiltered">Whether the writes to a file, which went to an address, cannot leave the host.</param>
    public bool AreGone(IReadOnlySet<int> held, Func<string, string?, bool> isFiltered)
    {
        try
        {
            // Records come first: they must remember a guest that prevents feeding, because its directories may be
            // deleted before the next scan.
            return !records.MayAnyBeAlive()
                && !LiveGuests.AnyIn(settings.RunDirectory, held, settings.LibvirtNode is null ? [] : ["libvirt"])
                && !GuestGroup.IsAnyAliveIn(settings.Cgroups, held)
                && !copies.MayAnyBeAlive(held)
                && !HostInventory.AnyUnidentifiedQemu(held)
                && LiveGuests.AreWritesOver([.. Known.Select(WithoutFiltered)]);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // An unreadable directory may contain guests.
            return false;
        }

        GuestTraits WithoutFiltered(GuestTraits guest) => guest with
        {
            WrittenOnShares =
                [.. guest.WrittenOnShares.Where(file => !isFiltered(file, guest.ShareServers.GetValueOrDefault(file)))],
        };
    }
}
