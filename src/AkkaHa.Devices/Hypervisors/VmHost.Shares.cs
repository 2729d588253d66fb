using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors.ByHand;

namespace AkkaHa.Devices.Hypervisors;

// Which files of guests were written here on a mounted share: those writes may outlive their process.
public sealed partial class VmHost
{
    private ILookup<ResourceId, string> _leftDisks = Enumerable.Empty<string>().ToLookup(_ => default(ResourceId));

    private ShareWrites Shares => LazyInitializer.EnsureInitialized(ref field, () => new ShareWrites(time, TellTraits));

    private async Task<IReadOnlyList<RunningGuest>> ListAsync(IReadOnlyList<(int Process, GuestTraits Guest)> copies, CancellationToken cancellationToken)
    {
        var found = _departures.Look();
        var guests = Strays.Join(await hypervisor.ListAsync(cancellationToken).ConfigureAwait(false), copies);
        await Strays.EndsToldAsync().ConfigureAwait(false);
        found(guests);
        guests = Sender is { } sender ? await sender.JudgeAsync(guests, cancellationToken).ConfigureAwait(false) : guests;
        if (guests.Count == 0)
            return guests;
        var living = guests.Select(guest => guest.Id).ToHashSet();
        var seen = copies.Select(copy => copy.Guest.Id).ToHashSet();
        lock (_knowing)
        {
            // Nothing tells what a guest has closed that is no QEMU.
            Shares.Note(
                from guest in Traits()
                where living.Contains(guest.Id)
                from file in guest.Disks.Concat(guest.Aliases).Except(_leftDisks[guest.Id]).Concat(seen.Contains(guest.Id) ? [] : guest.WrittenOnShares)
                select (guest.Id, file));
            return [.. guests.Select(guest => guest.Id is { } id && _leftDisks.Contains(id) ? guest with { HasMovedDisk = true } : guest)];
        }
    }

    /// <summary>Looks at what is written here. Waits a moment for the last writes to all other files that count as written.</summary>
    /// <returns>The guests that live here.</returns>
    private Task<IReadOnlyList<RunningGuest>> SettleSharesAsync(IReadOnlyList<(int Process, GuestTraits Guest)> copies, CancellationToken cancellationToken) => Shares.SettleAsync(() =>
    {
        NoteOpenDisks(copies);
        return ListAsync(copies, cancellationToken);
    });

    private void NoteOpenDisks(IReadOnlyList<(int Process, GuestTraits Guest)> copies)
    {
        var left = copies.GroupBy(copy => copy.Guest, copy => copy.Process)
            .SelectMany(copy => OpenDisks.Left(copy.Key, copy, _aliases.Complete), (copy, disk) => (copy.Key.Id, Disk: disk)).ToLookup(disk => disk.Id, disk => disk.Disk);
        Shares.Note(OpenDisks.WrittenOnShares(Traits(), copies));
        lock (_knowing)
            _leftDisks = left;
    }

    private string HeldWrites() => "the kernel still holds writes of a guest for its storage."
        + (Traits().SelectMany(guest => guest.WrittenOnShares).Distinct().ToList() is { Count: > 0 } files
            ? $" These files count as written until their share is mounted and answers, or the host has started anew: {string.Join(", ", files)}."
            : "");

    private void NoteWriter(VmDefinition definition)
    {
        var guest = _aliases.Complete(GuestTraits.Of(definition));
        Shares.Note(guest.Disks.Concat(guest.Aliases).Select(file => (guest.Id, file)));
    }
}
