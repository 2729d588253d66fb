using System.Globalization;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Fencing.Hold;

/// <summary>
/// A frozen cgroup with one guest. Unlike SIGSTOP, no signal and no command to its monitor undoes it, and SIGKILL works
/// without a thaw.
/// </summary>
internal sealed class FrozenGroup
{
    private static readonly string[] Roots = ["/sys/fs/cgroup", "/sys/fs/cgroup/unified"];

    private readonly int _pid;
    private readonly string _group;

    // Where the process came from, if it shared that group with others.
    private readonly string? _home;

    /// <summary>Chooses the group, and changes nothing yet.</summary>
    /// <exception cref="IOException">The process is in no cgroup of version 2.</exception>
    public FrozenGroup(int pid)
    {
        var group = PathOf(pid) ?? throw new IOException($"The process {pid} is in no cgroup of version 2.");
        // libvirt spreads a guest's threads over several groups below the guest's own.
        while (Read(group, "cgroup.type") == "threaded")
            group = Path.GetDirectoryName(group)!;
        _pid = pid;
        var isOwn = Read(group, "cgroup.type") == "domain threaded" || Read(group, "cgroup.procs") == Pid;
        (_group, _home) = isOwn ? (group, null) : (Path.Combine(group, $"akkaha-hold-{HostClock.BoottimeNanos()}"), group);
    }

    /// <summary>
    /// Whether the process can execute no instruction. <c>cgroup.events</c> is not asked: it does not show a group as
    /// frozen while a thread waits for a storage, although that thread will never return from the kernel.
    /// </summary>
    public bool IsFrozen =>
        Read(_group, "cgroup.freeze") == "1" && PathOf(_pid) is { } now
        && (now + "/").StartsWith(_group + "/", StringComparison.Ordinal);

    private string Pid => _pid.ToString(CultureInfo.InvariantCulture);

    /// <summary>The directory of a process's cgroup of version 2; null if it has none.</summary>
    public static string? PathOf(int pid)
    {
        const string Version2 = "0::";
        var root = Array.Find(Roots, root => File.Exists(Path.Combine(root, "cgroup.controllers")));
        var line = ProcFs.OrDefault(() => File.ReadAllLines(ProcFs.PathOf(pid, "cgroup")))
            ?.FirstOrDefault(line => line.StartsWith(Version2, StringComparison.Ordinal));
        return root is null || line is null || line.Contains("/..", StringComparison.Ordinal)
            ? null
            : root + line[Version2.Length..].TrimEnd('/');
    }

    /// <exception cref="IOException">The kernel refuses.</exception>
    public void Freeze()
    {
        if (_home is not null)
            Directory.CreateDirectory(_group);
        File.WriteAllText(Path.Combine(_group, "cgroup.freeze"), "1");
        if (_home is not null)
            File.WriteAllText(Path.Combine(_group, "cgroup.procs"), Pid);
    }

    /// <summary>Also after the process has exited: the next guest of its name may get the same group.</summary>
    /// <exception cref="IOException">The kernel refuses.</exception>
    public void Thaw()
    {
        if (!Directory.Exists(_group))
            return;
        File.WriteAllText(Path.Combine(_group, "cgroup.freeze"), "0");
        try
        {
            if (_home is null)
                return;
            if (Read(_group, "cgroup.procs") == Pid)
                File.WriteAllText(Path.Combine(_home, "cgroup.procs"), Pid);
            Directory.Delete(_group);
        }
        catch (IOException)
        {
            // The process is exiting. A thawed group that is left over does no harm.
        }
    }

    private static string? Read(string group, string file) =>
        ProcFs.OrDefault(() => File.ReadAllText(Path.Combine(group, file)))?.Trim();
}
