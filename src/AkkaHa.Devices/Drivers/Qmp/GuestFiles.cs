namespace AkkaHa.Devices.Hypervisors.Qmp;

/// <summary>
/// The files of one guest in the node's run directory. The names are fixed per guest: the pidfile is locked for the life of the guest's
/// process, so that a second start fails before it touches anything.
/// </summary>
/// <param name="RunDirectory">The node's run directory.</param>
/// <param name="Name">The guest's name, <c>vm-101</c>.</param>
internal sealed record GuestFiles(string RunDirectory, string Name)
{
    // sockaddr_un has 108 bytes with the closing zero.
    private const int SocketPathLimit = 107;

    private const int LongestText = 4 * 1024 * 1024;

    /// <summary>Locked by the guest's process.</summary>
    public string PidFile => Path.Combine(RunDirectory, Name + ".pid");

    /// <summary>The socket the daemon holds.</summary>
    public string Socket => Path.Combine(RunDirectory, Name + ".qmp");

    /// <summary>A second socket, for people and tools: a QMP socket serves one client at a time.</summary>
    public string SecondSocket => Path.Combine(RunDirectory, Name + ".ops");

    /// <summary>The channel to the agent inside the guest, where it has one.</summary>
    public string Agent => Path.Combine(RunDirectory, Name + ".qga");

    /// <summary>The socket of the serial console.</summary>
    public string Console => Path.Combine(RunDirectory, Name + ".tty");

    /// <summary>The VNC socket of a guest that has a display.</summary>
    public string Vnc => Path.Combine(RunDirectory, Name + ".vnc");

    /// <summary>There from before a guest can arrive by a migration until it is let run: a later daemon could not tell it from one that is paused.</summary>
    public string Arrival => Path.Combine(RunDirectory, Name + ".arrival");

    /// <summary>What the guest's process itself says.</summary>
    public string Log => Path.Combine(RunDirectory, Name + ".log");

    /// <summary>What the guest writes to its serial port.</summary>
    public string Serial => Path.Combine(RunDirectory, Name + ".serial");

    /// <summary>
    /// Empties what the guest and its process write, once it is long. The run directory is in memory as a rule, and where it is full no guest of the node starts any
    /// more. Both are written at their end, wherever that is.
    /// </summary>
    public void KeepShort()
    {
        foreach (var path in new[] { Serial, Log })
        {
            try
            {
                if (new FileInfo(path) is { Exists: true, Length: > LongestText })
                    File.WriteAllText(path, "");
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // The next look tries it again.
            }
        }
    }

    /// <summary>Null if the directory can be used, else why not.</summary>
    public string? Problem =>
        System.Text.Encoding.UTF8.GetByteCount(Socket) > SocketPathLimit
            ? $"the path {Socket} is longer than the {SocketPathLimit} bytes a Unix socket allows; configure a shorter run directory"
            : null;
}
