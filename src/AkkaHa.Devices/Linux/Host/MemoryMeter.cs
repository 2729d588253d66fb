using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Linux.Host;

/// <summary>Measures how much memory a host has left, and how much its guests use.</summary>
/// <param name="root">Where <c>proc</c> and <c>sys</c> are; empty for this host.</param>
internal sealed class MemoryMeter(string root = "")
{
    private const long KibPerMib = 1024;
    private const long BytesPerMib = 1024 * 1024;

    private string Groups => root + "/sys/fs/cgroup";

    /// <summary>Null if the kernel does not say.</summary>
    /// <param name="guests">Each guest with its process.</param>
    public MemoryUse? Measure(IEnumerable<(ResourceId Id, int ProcessId)> guests)
    {
        var used = ImmutableSortedDictionary.CreateBuilder<ResourceId, int>();
        foreach (var (id, process) in guests)
        {
            if ((id.Kind == ResourceKind.Ct ? OfContainer(id) : OfVm(process)) is { } mib)
                used[id] = (int)Math.Max(mib, 1);
        }

        // Last, so that a guest that has grown meanwhile counts twice rather than not at all.
        return Table("/proc/meminfo").TryGetValue("MemAvailable:", out var kib)
            ? new(GroupHeadrooms().Append((kib / KibPerMib) + ShrinkableZfsCache()).Min(), used.ToImmutable())
            : null;
    }

    // A script's process says nothing about its guest, and huge pages may come from a pool.
    private long? OfVm(int process)
    {
        var path = FormattableString.Invariant($"/proc/{process}");
        var isQemu = BestEffort.ReadText($"{root}{path}/comm") is { } name
            && (name.StartsWith("qemu", StringComparison.Ordinal) || name == "kvm\n");
        var status = isQemu ? Table(path + "/status") : [];
        return status.GetValueOrDefault("HugetlbPages:") == 0 && status.TryGetValue("VmRSS:", out var kib)
            ? kib / KibPerMib
            : null;
    }

    // Its page cache is given up under pressure.
    private long? OfContainer(ResourceId id)
    {
        var stat = Table(FormattableString.Invariant($"/sys/fs/cgroup/lxc/{id.Number}/memory.stat"));
        return stat.TryGetValue("anon", out var anonymous)
            ? (anonymous + stat.GetValueOrDefault("shmem") + stat.GetValueOrDefault("slab_unreclaimable")) / BytesPerMib
            : null;
    }

    // The kernel does not count ZFS's cache as available, and by default that takes up to half of the memory.
    private long ShrinkableZfsCache()
    {
        var arc = Table("/proc/spl/kstat/zfs/arcstats", column: 2);
        return Math.Max(0, arc.GetValueOrDefault("size") - arc.GetValueOrDefault("c_min")) / BytesPerMib;
    }

    /// <summary>What is left below the limits of the cgroups that hold the whole host, or all its guests.</summary>
    private IEnumerable<long> GroupHeadrooms()
    {
        foreach (var line in BestEffort.ReadLines(root + "/proc/self/cgroup"))
        {
            if (line.Split(':', 3) is not [_, ("" or "memory") and var controller, var own])
                continue;
            // A limit on the daemon's own unit does not bind the guests.
            var groups = own.Split('/').TakeWhile(name => name != "system.slice").ToList();
            var paths = Enumerable.Range(1, groups.Count).Select(count => string.Join('/', groups[..count]));
            foreach (var path in paths.Concat(["/machine.slice", "/qemu.slice"]))
            {
                var headroom = controller == ""
                    ? Headroom(path, "memory.max", "memory.current", "")
                    : Headroom("/memory" + path, "memory.limit_in_bytes", "memory.usage_in_bytes", "total_");
                if (headroom is { } mib)
                    yield return mib;
            }
        }
    }

    private long? Headroom(string group, string limitFile, string usageFile, string statPrefix)
    {
        if (Number(BestEffort.ReadText($"{Groups}{group}/{limitFile}")) is not { } limit
            || Number(BestEffort.ReadText($"{Groups}{group}/{usageFile}")) is not { } usage)
            return null;
        var stat = Table($"/sys/fs/cgroup{group}/memory.stat");
        var cache = stat.GetValueOrDefault(statPrefix + "active_file")
            + stat.GetValueOrDefault(statPrefix + "inactive_file");
        return Math.Max(0, limit - Math.Max(0, usage - cache)) / BytesPerMib;
    }

    private Dictionary<string, long> Table(string path, int column = 1)
    {
        Dictionary<string, long> table = [];
        foreach (var line in BestEffort.ReadLines(root + path))
        {
            var fields = line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);
            if (Number(fields.ElementAtOrDefault(column)) is { } value)
                table[fields[0]] = value;
        }

        return table;
    }

    private static long? Number(string? text) =>
        long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;
}
