namespace AkkaHa.Devices.Fencing.Hold;

/// <summary>
/// Lets the kernel take NFSv4 locks again that a server has dropped during a hold. By default it fails all further I/O
/// on such a file, since another host may have written it. The lease that releases a hold rules that out.
/// </summary>
/// <remarks>The option applies to the whole host, so it is on only while the NFS client recovers.</remarks>
/// <param name="time">The clock.</param>
/// <param name="option">The kernel's option in sysfs.</param>
internal sealed class NfsLockRecovery(
    TimeProvider time, string option = "/sys/module/nfs/parameters/recover_lost_locks") : IDisposable
{
    /// <summary>The server's port may come up after the others, or the server may be booting.</summary>
    public static readonly TimeSpan Duration = TimeSpan.FromMinutes(10);

    private readonly Lock _lock = new();
    private ITimer? _ending;

    /// <summary>Turns the option on for <see cref="Duration"/>, unless the administrator has it on.</summary>
    public void Allow()
    {
        lock (_lock)
        {
            if (_ending is null && TryChange(from: "N", to: "Y"))
                _ending = time.CreateTimer(_ => Dispose(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            _ending?.Change(Duration, Timeout.InfiniteTimeSpan);
        }
    }

    /// <summary>Restores the option.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            if (_ending is null)
                return;
            _ending.Dispose();
            _ending = null;
            TryChange(from: "Y", to: "N");
        }
    }

    private bool TryChange(string from, string to)
    {
        try
        {
            if (File.ReadAllText(option).Trim() != from)
                return false;
            File.WriteAllText(option, to);
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The guests continue anyway: the server may have kept their locks.
            return false;
        }
    }
}
