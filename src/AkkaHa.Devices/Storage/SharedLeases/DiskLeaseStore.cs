using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Storage.SharedLeases;

/// <summary>
/// Keeps each lease in a file in a shared directory. The file is replaced (write, flush, rename) only under the lock of
/// a second file. There is no common clock: a lease has expired when this contender has seen its record unchanged for
/// longer than its duration. The directory must contain the <see cref="Marker"/>. Otherwise a node on which the file
/// system is not mounted would get every lease from its own empty directory.
/// </summary>
internal sealed class DiskLeaseStore(string directory, string leaseName, TimeProvider time, TimeSpan operationTimeout)
    : ILeaseStore
{
    /// <summary>The file that the administrator creates in the shared directory.</summary>
    public const string Marker = "akkaha-leases";

    // A margin for an owner whose clock is slower. The owner began counting before its record was visible here.
    private const double WaitFactor = 1.1;

    private static readonly TimeSpan _pause = TimeSpan.FromMilliseconds(5);

    private readonly string _file = Path.Combine(directory, $"{Uri.EscapeDataString(leaseName)}.lease");
    private LeaseRecord? _seen;
    private long _seenSince;

    public void Observe() => NoteSeen(Read());

    public bool TryAcquire(string owner, long token, TimeSpan duration) => Exclusively(() =>
    {
        var record = Read();
        NoteSeen(record);
        var isHeld = record is not null && record.Owner != owner
            && time.GetElapsedTime(_seenSince) <= record.Duration * WaitFactor;
        if (isHeld)
            return false;
        AtomicFile.Write(_file, new LeaseRecord(owner, token, 1, duration).ToText(), FileStyle.Durable);
        return true;
    });

    public bool TryRenew(string owner, long token, TimeSpan duration) => Exclusively(() =>
    {
        if (Read() is not { } record || record.Owner != owner || record.Token != token)
            return false;
        var renewed = record with { Sequence = record.Sequence + 1, Duration = duration };
        AtomicFile.Write(_file, renewed.ToText(), FileStyle.Durable);
        return true;
    });

    public void Release(string owner, long token) => Exclusively(() =>
    {
        if (Read() is not { } record || record.Owner != owner || record.Token != token)
            return false;
        AtomicFile.DeleteDurably(_file);
        return true;
    });

    private bool Exclusively(Func<bool> change)
    {
        try
        {
            _ = File.GetAttributes(Path.Combine(directory, Marker));
        }
        catch (Exception missing) when (missing is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new IOException(
                $"The directory {directory} has no file '{Marker}', so no lease can be acquired there. "
                + "Mount the shared file system. On first use, create that file once, from one node, "
                + "while it is mounted.",
                missing);
        }

        var begun = time.GetTimestamp();
        while (true)
        {
            using var guard = LockFile.TryTake(_file + ".lock");
            if (guard is not null)
                return change();
            if (time.GetElapsedTime(begun) > operationTimeout)
                throw new TimeoutException($"The file {_file}.lock was locked by others for {operationTimeout}.");
            CancellationToken.None.WaitHandle.WaitOne(_pause);
        }
    }

    private void NoteSeen(LeaseRecord? record)
    {
        if (record == _seen)
            return;
        _seen = record;
        _seenSince = time.GetTimestamp();
    }

    private LeaseRecord? Read()
    {
        try
        {
            return LeaseRecord.Parse(File.ReadAllText(_file), _file);
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }
}
