using System.Globalization;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Host.Qemu;

/// <summary>
/// Limits each guest's memory and CPU time with a cgroup, so that it cannot starve the node or other guests. On a host
/// without writable controllers, guests run without limits.
/// </summary>
/// <param name="root">The cgroup mount point.</param>
/// <param name="name">The group of this node's guests, below the root of each hierarchy.</param>
/// <param name="memoryOverheadBytes">What the hypervisor may use in addition to the guest's memory.</param>
internal sealed class GuestCgroup(string root, string name, long memoryOverheadBytes)
{
    private const long BytesPerMib = 1024 * 1024;
    private const int PeriodMicroseconds = 100_000;

    public const string DefaultRoot = "/sys/fs/cgroup";

    private bool IsUnified => File.Exists(Path.Combine(root, "cgroup.controllers"));

    private IEnumerable<string> Hierarchies => IsUnified
        ? [root]
        : new[] { "memory", "cpu" }.Select(controller => Path.Combine(root, controller)).Where(Directory.Exists);

    /// <summary>Moves a guest's process into its own group, with the limits of its definition.</summary>
    /// <returns>Null on success. Otherwise the reason why the guest runs without limits.</returns>
    public string? Limit(VmDefinition definition, int processId)
    {
        // One extra CPU for the hypervisor's own work.
        var quota = (long)(definition.Cpus + 1) * PeriodMicroseconds;
        var memory = (definition.MemoryMib * BytesPerMib) + memoryOverheadBytes;
        try
        {
            if (!Hierarchies.Any())
                return $"{definition.Id} runs without resource limits: there are no control groups in {root}.";
            foreach (var hierarchy in Hierarchies)
            {
                var parent = Path.Combine(hierarchy, name);
                var group = Path.Combine(parent, definition.GuestName);
                Directory.CreateDirectory(parent);
                if (IsUnified)
                {
                    Write(Path.Combine(hierarchy, "cgroup.subtree_control"), "+memory +cpu");
                    Write(Path.Combine(parent, "cgroup.subtree_control"), "+memory +cpu");
                }

                Directory.CreateDirectory(group);
                foreach (var (file, value) in Values(group, memory, quota))
                    Write(Path.Combine(group, file), value);
                Write(Path.Combine(group, "cgroup.procs"), Number(processId));
            }

            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return $"{definition.Id} runs without resource limits: its control group cannot be created ({e.Message}).";
        }
    }

    /// <summary>Removes the group of a guest that has exited.</summary>
    public void Remove(string guestName)
    {
        foreach (var hierarchy in Hierarchies)
        {
            // A cgroup is removed with rmdir; its files cannot be deleted. That fails if it does not exist, or a
            // process in it is still exiting. The next guest of that name reuses it.
            BestEffort.Try(() => Directory.Delete(Path.Combine(hierarchy, name, guestName), recursive: false));
        }
    }

    private static IEnumerable<(string File, string Value)> Values(string group, long memory, long quota)
    {
        if (File.Exists(Path.Combine(group, "memory.max")))
            yield return ("memory.max", Number(memory));
        if (File.Exists(Path.Combine(group, "cpu.max")))
            yield return ("cpu.max", $"{Number(quota)} {Number(PeriodMicroseconds)}");
        if (File.Exists(Path.Combine(group, "memory.limit_in_bytes")))
            yield return ("memory.limit_in_bytes", Number(memory));
        if (File.Exists(Path.Combine(group, "cpu.cfs_quota_us")))
        {
            yield return ("cpu.cfs_period_us", Number(PeriodMicroseconds));
            yield return ("cpu.cfs_quota_us", Number(quota));
        }
    }

    // A control file needs the whole value in one write.
    private static void Write(string file, string value)
    {
        using var stream = new FileStream(file, FileMode.Open, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0);
        stream.Write(System.Text.Encoding.ASCII.GetBytes(value));
    }

    private static string Number(long value) => value.ToString(CultureInfo.InvariantCulture);
}
