using System.Text.Json.Nodes;
using AkkaHa.Core.Model.Guests;

namespace AkkaHa.Devices.Host.Hypervisors;

/// <summary>
/// Follows the I/O counters of one QEMU process. They show what no probe of the storage can: a stale file handle, a
/// lost NFS lock or a blocklisted Ceph client. A request that pauses the guest is not counted as failed.
/// </summary>
internal sealed class FailedWrites
{
    public const string Query = "query-blockstats";

    private sealed record Disk(long Writes, long Reads, long FailedWrites, long FailedReads)
    {
        public WriteFailure State { get; init; }

        public bool IsUnreadable { get; init; }
    }

    private static readonly Disk Unused = new(0, 0, 0, 0);

    private readonly Lock _lock = new();
    private Dictionary<string, Disk>? _disks;
    private volatile bool _hasNewError;
    private volatile WriteFailure _state;

    public WriteFailure State => _state;

    /// <summary>Whether the counters are worth a query. A healthy guest costs none.</summary>
    public bool IsSuspected => _hasNewError || _state != WriteFailure.None;

    /// <summary>QEMU has announced an I/O error.</summary>
    public void OnError() => _hasNewError = true;

    /// <summary>Takes the answer to <see cref="Query"/>; null if there was none.</summary>
    public void Note(JsonNode? answer)
    {
        if (answer is not JsonArray devices)
            return;
        lock (_lock)
        {
            // Without an announcement, the failures in the first answer may be months old.
            var isBaseline = _disks is null && !_hasNewError;
            _hasNewError = false;
            Dictionary<string, Disk> disks = [];
            foreach (var device in devices)
            {
                var (name, now) = ($"{device?["qdev"] ?? device?["device"]}", Read(device?["stats"]));
                var before = isBaseline ? now : _disks?.GetValueOrDefault(name) ?? Unused;
                disks[name] = now with { State = Next(before, now), IsUnreadable = FailsEveryRead(before, now) };
            }

            _disks = disks;
            _state = disks.Values.Any(disk => disk.IsUnreadable)
                ? WriteFailure.Persistent
                : disks.Values.Select(disk => disk.State).DefaultIfEmpty().Max();
        }
    }

    private static WriteFailure Next(Disk before, Disk now)
    {
        var hasWritten = now.Writes != before.Writes;
        if (now.FailedWrites <= before.FailedWrites)
            return hasWritten ? WriteFailure.None : before.State;

        // A restart would not help a disk that has never taken a write from this process.
        return hasWritten || now.Writes == 0 ? WriteFailure.Seen : WriteFailure.Persistent;
    }

    // A guest that has gone read-only, or reads before it writes, has only failed reads. Any good request clears this,
    // so that a bad block kills nothing. Unchanged counters do not, because two polls may come at the same moment.
    private static bool FailsEveryRead(Disk before, Disk now) =>
        (before.IsUnreadable || now.FailedReads > before.FailedReads)
        && now.Writes > 0 && (now.Writes, now.Reads) == (before.Writes, before.Reads);

    private static Disk Read(JsonNode? stats)
    {
        long Count(string name) => (long?)stats?[$"{name}_operations"] ?? 0;
        return new(Count("wr"), Count("rd"), Count("failed_wr") + Count("failed_flush"), Count("failed_rd"));
    }
}
