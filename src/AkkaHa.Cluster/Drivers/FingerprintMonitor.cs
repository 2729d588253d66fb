using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.State;
using AkkaHa.Devices.Storage.Fingerprints;

namespace AkkaHa.Cluster.Drivers;

/// <summary>Keeps the fingerprints for this node's reports.</summary>
internal sealed class FingerprintMonitor(DiskFingerprinter fingerprinter)
{
    private readonly Dictionary<ResourceId, Inputs> _settled = [];

    private sealed record Inputs(long ChangedIndex, bool HasPendingChange, GuestDisks Committed);

    /// <inheritdoc cref="NodeReport.Disks" />
    public ImmutableSortedDictionary<ResourceId, GuestDisks> Disks { get; private set; } =
        ImmutableSortedDictionary<ResourceId, GuestDisks>.Empty;

    public void Expire() => _settled.Clear();

    /// <summary>Reads the guests that have changed, and those whose result differs from the committed one.</summary>
    public async Task UpdateAsync(ImmutableList<ResourceRecord> guests)
    {
        var due = guests.FindAll(guest => _settled.GetValueOrDefault(guest.Id) != InputsOf(guest));
        var found = await fingerprinter.ReadAsync(due).ConfigureAwait(false);
        var next = Disks.RemoveRange(Disks.Keys.Except(guests.Select(guest => guest.Id)));

        // A guest without a result keeps its last fingerprints, since a dead node's lock can block reading its image.
        foreach (var guest in due.Where(guest => found.ContainsKey(guest.Id)))
        {
            var (disks, committed) = (found[guest.Id], guest.Data.Disks);
            var isReported = disks is not null && !(disks == GuestDisks.None && committed == GuestDisks.None);
            next = isReported ? next.SetItem(guest.Id, disks!) : next.Remove(guest.Id);
            if (disks is not null && disks.All.TrueForAll(disk => IsSettled(disk, committed.Find(disk.Name))))
                _settled[guest.Id] = InputsOf(guest);
        }

        Disks = next;
    }

    private static bool IsSettled(DiskFingerprint found, DiskFingerprint? committed) =>
        committed?.Matches(found) ?? found.Kind != FingerprintKind.Pending;

    private static Inputs InputsOf(ResourceRecord guest) =>
        new(guest.ChangedIndex, guest.StartedAs is not null, guest.Data.Disks);
}
