using System.Collections.Concurrent;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors.ByHand;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors;

// Where the guests' disks were written from here: those writes may outlive their process.
public sealed partial class VmHost
{
    /// <summary>A disk was moved under a guest: the paths that the guest has closed, the files that it wrote then, and the TCP ports that it has called since.</summary>
    private sealed record DiskMove(IReadOnlyList<string> Closed, IReadOnlyList<string> Files, IReadOnlyList<int> Ports)
    {
        public static DiskMove None { get; } = new([], [], []);
    }

    // Of each guest's last copy here. Its unsent writes outlive it.
    private readonly ConcurrentDictionary<ResourceId, DiskMove> _moves = new();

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
        // A copy that waits for its guest writes nothing.
        var living = guests.Where(guest => guest.State != RunState.Incoming).Select(guest => guest.Id).ToHashSet();
        var seen = copies.Select(copy => copy.Guest.Id).ToHashSet();
        lock (_knowing)
        {
            // Nothing tells what a guest has closed that is no QEMU.
            Shares.Note(
                from guest in Traits()
                where living.Contains(guest.Id)
                let move = _moves.GetValueOrDefault(guest.Id, DiskMove.None)
                from file in guest.Disks.Concat(guest.Aliases).Except(move.Closed).Concat(move.Files).Concat(seen.Contains(guest.Id) ? [] : guest.WrittenOnShares)
                select (guest.Id, file));
            return [.. guests.Select(guest => guest.Id is { } id && _moves.ContainsKey(id) ? guest with { HasMovedDisk = true } : guest)];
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
        var isNewPort = false;
        foreach (var guest in copies.GroupBy(copy => copy.Guest, copy => copy.Process))
        {
            var closed = OpenDisks.Closed(guest.Key, [.. guest], _aliases.Complete);
            if (closed is [])
                _moves.TryRemove(guest.Key.Id, out _);
            if (closed is null or [])
                continue;
            var known = _moves.GetValueOrDefault(guest.Key.Id, DiskMove.None);
            List<string> written = [.. guest.SelectMany(OpenDisks.WrittenBy)];
            // What it opens later without closing anything is no disk of it, but the target of a backup.
            var files = known.Closed.SequenceEqual(closed) && known.Files.Count > 0 && known.Files.All(written.Contains) ? known.Files : written;
            var move = _moves[guest.Key.Id] = new DiskMove(closed, files, [.. known.Ports.Union(guest.SelectMany(ProcessSockets.CalledPorts))]);
            isNewPort |= move.Ports.Count > known.Ports.Count;
        }

        Shares.Note(OpenDisks.WrittenOnShares(Traits()));
        if (isNewPort)
            TellTraits();
    }

    private void RecallWrites(IReadOnlyList<GuestTraits> guests)
    {
        Shares.Recall(guests);
        foreach (var guest in guests.Where(guest => guest.MovedToPorts.Count > 0))
            _moves[guest.Id] = DiskMove.None with { Ports = guest.MovedToPorts };
    }

    private string HeldWrites() => "the kernel still holds writes of a guest for its storage."
        + (Traits().SelectMany(guest => guest.WrittenOnShares).Distinct().ToList() is { Count: > 0 } files
            ? $" These files count as written until their share is mounted from the same server and answers, or the host has started anew: {string.Join(", ", files)}."
            : "");

    private void NoteWriter(VmDefinition definition)
    {
        var guest = _aliases.Complete(GuestTraits.Of(definition));
        Shares.Note(guest.Disks.Concat(guest.Aliases).Select(file => (guest.Id, file)));
    }
}
