using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Linux.Host;

/// <summary>This process's mounts. Each access to a share needs them, so they are parsed only after a change.</summary>
internal sealed class MountTable
{
    private static readonly Lock _reading = new();
    private static int _watched = -1;
    private static MountTable? _known;

    private MountTable(List<MountEntry> entries) =>
        (Entries, Types) = (entries, entries.ToLookup(entry => entry.Device, entry => entry.Mount.Type));

    public IReadOnlyList<MountEntry> Entries { get; }

    /// <summary>Each mount's file system type by device number.</summary>
    public ILookup<string, string> Types { get; }

    public static MountTable Current()
    {
        lock (_reading)
        {
            if (HasChanged())
                _known = null;
            return _known ??= new(Mounts.Of("self"));
        }
    }

    // The kernel reports each change once to an open mount table; see proc_pid_mounts(5).
    private static bool HasChanged()
    {
        if (_watched >= 0)
        {
            var request = new LibC.PollRequest(_watched, LibC.PollPriority);
            return LibC.Poll(ref request, count: 1, timeout: 0) != 0;
        }

        _watched = LibC.Open("/proc/self/mountinfo", LibC.OReadOnly | LibC.OCloseOnExec, 0);
        return true;
    }
}
