using System.Collections.Frozen;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Devices.Fencing.Watchdog;

/// <summary>
/// Tells the feeder whether any guest of this host may be alive, or may still have writes on their way. The guests
/// that the node's terms spare do not count.
/// </summary>
internal sealed class HostGuests(FeederSettings settings, KnownCopies copies, KnownRecords records, TimeProvider time)
{
    private readonly FreezeFile _freeze = new(settings.RunDirectory);

    /// <inheritdoc cref="KnownCopies.Guests" />
    public IReadOnlyList<GuestTraits> Known => copies.Guests;

    /// <summary>Whether a hold filters writes that cannot be listed. Only a lease or a reset settles those.</summary>
    public bool HasUnseenWrites { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public bool AreGone() =>
        !HasUnseenWrites && AreGone(FrozenSet<int>.Empty, (_, _) => false, FrozenSet<ResourceId>.Empty);

    /// <param name="held">The processes that do not count.</param>
    /// <param name="isFiltered">Whether the writes to a file, which went to an address, cannot leave the host.</param>
    /// <param name="behindSeal">The guests of which no write can leave the host.</param>
    public bool AreGone(
        IReadOnlySet<int> held, Func<string, string?, bool> isFiltered, IReadOnlySet<ResourceId> behindSeal)
    {
        try
        {
            var spared = _freeze.Load()?.State.Spared ?? [];
            var except = spared.IsEmpty ? held : held.Union(ProcessesOf(spared)).ToHashSet();
            var writers = Known.Where(guest => !spared.Contains(guest.Id) && !behindSeal.Contains(guest.Id));
            // Records come first: they must remember a guest that prevents feeding, because its directories may be
            // deleted before the next scan.
            return !records.MayAnyBeAlive(spared)
                && !LiveGuests.AnyProcessIn(
                    settings.RunDirectory, except, settings.LibvirtNode is null ? [] : ["libvirt"])
                && !GuestGroup.IsAnyAliveIn(settings.Cgroups, except)
                && !copies.MayAnyBeAlive(except)
                && !HostInventory.AnyUnidentifiedQemu(except)
                && LiveGuests.AreWritesOver([.. writers.Select(WithoutFiltered)]);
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

    private IEnumerable<int> ProcessesOf(IReadOnlySet<ResourceId> guests) =>
    [
        .. from vm in Platforms.VmsIn(settings.RunDirectory, settings.LibvirtUri, time)
           where guests.Contains(vm.Id)
           select vm.Process.Id,
        .. from container in Platforms.ContainersIn(settings.RunDirectory)
           where guests.Contains(container.Id)
           select container.Monitor.Id,
        .. from guest in Known
           where guests.Contains(guest.Id)
           from process in guest.Processes
           where process.Exists()
           select process.Id,
    ];
}
