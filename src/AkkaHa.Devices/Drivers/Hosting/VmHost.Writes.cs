using System.Collections.Concurrent;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors.ByHand;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors;

// Where the guests' disks were written from here: those writes may outlive their process.
public sealed partial class VmHost
{
    // Of each guest's last copy here. Its unsent writes outlive it.
    private readonly ConcurrentDictionary<ResourceId, DiskMove> _moves = new();
    private volatile int[] _incomingProcesses = [];

    private ShareWrites Shares => LazyInitializer.EnsureInitialized(ref field, () => new ShareWrites(time, TellTraits));

    private async Task<IReadOnlyList<RunningGuest>> ListAsync(IReadOnlyList<(int Process, GuestTraits Guest)> copies, CancellationToken cancellationToken)
    {
        // Read first: a start that stops being pending has a process by then.
        var pending = PendingStarts?.List() ?? [];
        var found = _departures.Look();
        var guests = Strays.Join(await hypervisor.ListAsync(cancellationToken).ConfigureAwait(false), copies);
        await Strays.EndsToldAsync().ConfigureAwait(false);
        found(guests);
        guests = Sender is { } sender ? await sender.JudgeAsync(guests, cancellationToken).ConfigureAwait(false) : guests;
        if (pending.Count > 0)
            guests = [.. guests, .. pending.ExceptBy(guests.Select(guest => guest.Id), start => start.Id)];
        _incomingProcesses = [.. guests.Where(guest => guest.State == RunState.Incoming).Select(g => g.ProcessId)];
        if (guests.Count == 0)
            return guests;
        // A copy that waits for its guest writes nothing.
        var living = guests.Where(guest => guest.State != RunState.Incoming).Select(guest => guest.Id).ToHashSet();
        var qemus = copies.Select(copy => copy.Guest.Id).ToHashSet();
        // Nothing tells what a guest has closed that is no QEMU.
        IEnumerable<string> WrittenBy(GuestTraits guest) => MoveOf(guest.Id).WrittenBy(guest).Concat(qemus.Contains(guest.Id) ? [] : guest.WrittenOnShares);
        lock (_knowing)
        {
            Shares.Note(Traits().Where(guest => living.Contains(guest.Id)).SelectMany(WrittenBy, (guest, file) => (guest.Id, file)));
            return [.. guests.Select(guest => guest.Id is { } id && _moves.ContainsKey(id) ? guest with { HasMovedDisk = true } : guest)];
        }
    }

    private DiskMove MoveOf(ResourceId guest) => _moves.GetValueOrDefault(guest, DiskMove.None);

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
            var known = MoveOf(guest.Key.Id);
            var move = _moves[guest.Key.Id] = known.Seen(closed, [.. guest.SelectMany(OpenDisks.WrittenBy)], [.. guest.SelectMany(ProcessSockets.Calls)]);
            isNewPort |= move.Ports.Count > known.Ports.Count;
        }

        // A migration target has its disks open for writing while it waits. If it has arrived, the listing notes them.
        Shares.Note(OpenDisks.WrittenOnShares(Traits(), _incomingProcesses));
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
