using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors.ByHand;

namespace AkkaHa.Devices.Hypervisors;

// Which guests have lived here with files on a mounted share: their writes may outlive them.
public sealed partial class VmHost
{
    private ShareWrites Shares => LazyInitializer.EnsureInitialized(ref field, () => new ShareWrites(time, TellTraits));

    private async Task<IReadOnlyList<RunningGuest>> ListAsync(IReadOnlyList<(int Process, GuestTraits Guest)> copies, CancellationToken cancellationToken)
    {
        var found = _departures.Look();
        var guests = Strays.Join(await hypervisor.ListAsync(cancellationToken).ConfigureAwait(false), copies);
        await Strays.EndsToldAsync().ConfigureAwait(false);
        found(guests);
        guests = Sender is { } sender ? await sender.JudgeAsync(guests, cancellationToken).ConfigureAwait(false) : guests;
        if (guests.Count > 0)
        {
            var living = guests.Select(guest => guest.Id).ToHashSet();
            lock (_knowing)
                NoteWriters(_traits.Concat(RemovedTraits()).Where(guest => living.Contains(guest.Id)));
        }

        return guests;
    }

    private string HeldWrites() => "the kernel still holds writes of a guest for its storage."
        + (Traits().SelectMany(guest => guest.WrittenOnShares).Distinct().ToList() is { Count: > 0 } files
            ? $" These files count as written until their share is mounted and answers, or the host has started anew: {string.Join(", ", files)}."
            : "");

    private void NoteWriters(IEnumerable<GuestTraits> guests) => Shares.Note(guests.Select(_aliases.Complete));
}
