using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Inventory.Qmp;

/// <summary>
/// The files of one guest in the node's run directory. Their names are fixed, and the guest's process keeps the pidfile
/// locked, so a second start fails before it touches anything.
/// </summary>
internal sealed record GuestFiles(string RunDirectory, string Name)
{
    // sockaddr_un holds 108 bytes, including the terminating zero.
    private const int SocketPathLimit = 107;

    private const int MaxLogBytes = 4 * 1024 * 1024;

    /// <summary>Locked by the guest's process.</summary>
    public string PidFile => Path.Combine(RunDirectory, Name + ".pid");

    public string Socket => Path.Combine(RunDirectory, Name + ".qmp");

    /// <summary>A second socket, for operators and tools: a QMP socket serves one client at a time.</summary>
    public string SecondSocket => Path.Combine(RunDirectory, Name + ".ops");

    public string Agent => Path.Combine(RunDirectory, Name + ".qga");

    public string Console => Path.Combine(RunDirectory, Name + ".tty");

    /// <summary>The VNC socket of a guest that has a display.</summary>
    public string Vnc => Path.Combine(RunDirectory, Name + ".vnc");

    /// <summary>
    /// Exists from before an incoming migration until the guest is resumed. Without it, a later daemon could not
    /// distinguish the guest from an ordinary paused one.
    /// </summary>
    public string Arrival => Path.Combine(RunDirectory, Name + ".arrival");

    /// <summary>The output of the guest's process.</summary>
    public string Log => Path.Combine(RunDirectory, Name + ".log");

    /// <summary>What the guest writes to its serial port.</summary>
    public string Serial => Path.Combine(RunDirectory, Name + ".serial");

    /// <summary>
    /// Truncates both logs once they are too long. The run directory is usually in memory, and no guest can start on
    /// the node while it is full. Both logs are opened for appending, so writers continue at the new end.
    /// </summary>
    public void TruncateLogs()
    {
        foreach (var path in new[] { Serial, Log })
        {
            // If this fails, the next poll retries.
            if (new FileInfo(path) is { Exists: true, Length: > MaxLogBytes })
                BestEffort.Try(() => File.WriteAllText(path, ""));
        }
    }

    public string? Problem =>
        System.Text.Encoding.UTF8.GetByteCount(Socket) > SocketPathLimit
            ? $"the path {Socket} is longer than the {SocketPathLimit} bytes a Unix socket allows; configure a shorter run directory"
            : null;
}
