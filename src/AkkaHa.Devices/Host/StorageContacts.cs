using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Inventory;

namespace AkkaHa.Devices.Host;

/// <summary>Follows the guests' own connections to their storages, for as long as a probe of this node fails.</summary>
internal sealed class StorageContacts(TimeProvider time, IHostDisks host)
{
    // Clients ping every 5 s.
    private static readonly TimeSpan Recent = TimeSpan.FromSeconds(15);

    // Listings follow each other closely while guests are killed, and a QEMU may have a connection to every OSD.
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(2);

    private sealed record Check(long At, TimeSpan Silence, StorageContact Contact);

    private readonly Lock _lock = new();
    private readonly Dictionary<int, Check> _checks = [];
    private TimeSpan? _tolerance;

    /// <inheritdoc cref="Hypervisors.IStorageContacts.FollowStorageContacts" />
    public void Follow(TimeSpan? tolerance)
    {
        lock (_lock)
        {
            _tolerance = tolerance;
            if (tolerance is null)
                _checks.Clear();
        }
    }

    /// <summary>Adds its <see cref="StorageContact"/> to each guest of a listing. It touches no storage.</summary>
    public IReadOnlyList<RunningGuest> AddTo(IReadOnlyList<RunningGuest> guests, IReadOnlyList<GuestCopy> copies)
    {
        lock (_lock)
        {
            if (_tolerance is not { } tolerance)
                return guests;
            // A driver may know a guest by the process of a script, or by an earlier one.
            var qemus = copies.ToLookup(copy => (ResourceId?)copy.Guest.Id, copy => copy.Process);
            return [.. guests.Select(guest => guest with
            {
                StorageContact = ContactOf(qemus[guest.Id].FirstOrDefault(guest.ProcessId), guest, tolerance),
            })];
        }
    }

    private StorageContact ContactOf(int pid, RunningGuest guest, TimeSpan tolerance)
    {
        var last = _checks.GetValueOrDefault(pid);
        var elapsed = last is null ? TimeSpan.Zero : time.GetElapsedTime(last.At);
        if (last is not null && elapsed < CheckInterval)
            return last.Contact;
        if (host.StorageSilence(pid) is not { } measured)
            return StorageContact.Unknown;

        // Only the time under observation counts: a client that reconnects has no connection that could tell its age,
        // and a held guest has not asked.
        var observed = guest.Standstill == Standstill.Held ? TimeSpan.Zero : (last?.Silence ?? TimeSpan.Zero) + elapsed;
        var silence = measured < observed ? measured : observed;
        var contact = StorageContact.Answered;
        if (measured >= Recent)
            contact = silence < tolerance ? StorageContact.Waiting : StorageContact.CutOff;
        _checks[pid] = new Check(time.GetTimestamp(), silence, contact);
        return contact;
    }
}
