using System.Globalization;
using System.Text.RegularExpressions;
using AkkaHa.Devices.Host.Hypervisors;

namespace AkkaHa.Devices.Drivers.Proxmox.Keys;

/// <summary>A line <c>lxc.mount.entry</c> whose source is a path on the host.</summary>
/// <param name="Source">That path.</param>
/// <param name="Options">Its mount options.</param>
internal sealed partial record LxcMount(string Source, string[] Options)
{
    /// <summary>Whether the container starts without it.</summary>
    public bool IsOptional => Options.Contains("optional");

    public bool IsDisk => Disk().IsMatch(Source);

    /// <summary>Whether it holds data, unlike the host's devices, kernel interfaces and read-only software.</summary>
    public bool IsData => !OfKernel().IsMatch(Source) && !(Options.Contains("ro") && OfSystem().IsMatch(Source));

    [GeneratedRegex(@"\A/dev/(disk/|mapper/|zvol/|(sd|vd|xvd)[a-z]|(nvme|md|dm-|zd|drbd|rbd|mmcblk)[0-9])")]
    private static partial Regex Disk();

    [GeneratedRegex(@"\A/(dev|proc|sys|run|var/run)(/|\z)")]
    private static partial Regex OfKernel();

    [GeneratedRegex(@"\A/(etc|usr|lib|boot)(/|\z)")]
    private static partial Regex OfSystem();
}

/// <summary>What the <c>lxc.*</c> lines of a container, which Proxmox passes on to LXC, need of a host.</summary>
internal sealed partial class RawLxc(ProxmoxConfig config)
{
    public const string MountEntry = "lxc.mount.entry";

    // The others run inside the container, or after it has ended.
    private static readonly string[] _hooksOfStart =
        ["lxc.hook.pre-start", "lxc.hook.pre-mount", "lxc.hook.mount", "lxc.hook.autodev"];

    public IEnumerable<LxcMount> Mounts =>
        from line in Lines(MountEntry)
        let fields = Words(line)
        where fields is [['/', ..], _, ..]
        let source = fields[0].Replace(@"\040", " ", StringComparison.Ordinal)
        select new LxcMount(source, fields.ElementAtOrDefault(3)?.Split(',') ?? []);

    /// <summary>Whether a program runs before the start, and may provide what is missing.</summary>
    public bool HasHook => Lines("lxc.hook.pre-start").Concat(Lines("lxc.hook.pre-mount")).Any();

    /// <summary>The host's bridges and NICs.</summary>
    public IEnumerable<string> Links => config.Keys.Keys.Where(key => Link().IsMatch(key)).SelectMany(Lines);

    public string? Cpus => Lines("lxc.cgroup2.cpuset.cpus").Concat(Lines("lxc.cgroup.cpuset.cpus")).LastOrDefault();

    public IEnumerable<NeededPath> Paths =>
    [
        .. Mounts.Where(mount => !mount.IsOptional).Select(mount => new NeededPath($"its {MountEntry}", mount.Source)),
        .. from key in _hooksOfStart
           from line in Lines(key)
           select new NeededPath($"its {key}", Words(line)[0], PathNeed.Program),
        .. from key in (string[])["lxc.seccomp.profile", "lxc.rootfs.mount", "lxc.include", "lxc.mount.fstab"]
           from line in Lines(key)
           select new NeededPath($"its {key}", line),
        .. from key in (string[])["lxc.log.file", "lxc.console.logfile"]
           from line in Lines(key)
           select new NeededPath($"its {key}", Path.GetDirectoryName(line)),
    ];

    /// <summary>A profile of the administrator's own must be loaded on each host.</summary>
    public IEnumerable<string> Unjudged =>
        from profile in Lines("lxc.apparmor.profile")
        where !StandardProfile().IsMatch(profile)
        select $"lxc.apparmor.profile {profile}";

    /// <summary>The first mapped range that the host does not grant to root; null if it grants all.</summary>
    /// <param name="linesOf">Reads a file of the host.</param>
    public string? MissingIds(Func<string, string[]> linesOf) => (
        from line in Lines("lxc.idmap")
        let map = Words(line)
        where map is ["u" or "g", _, _, _]
        let file = $"/etc/sub{map[0]}id"
        where !Grants(linesOf(file), Number(map[2]), Number(map[3]))
        select $"its lxc.idmap needs the line root:{map[2]}:{map[3]} in {file}").FirstOrDefault();

    // Adjacent ranges add up, and a user may always map their own id.
    private static bool Grants(string[] file, long first, long count)
    {
        var ranges = file.Select(line => line.Trim().Split(':')).Where(fields => fields is ["root" or "0", _, _])
            .Select(fields => (First: Number(fields[1]), Count: Number(fields[2]))).Append((First: 0, Count: 1));
        var end = ranges.Order().Aggregate(
            first, (reached, range) => range.First <= reached ? Math.Max(reached, range.First + range.Count) : reached);
        return end >= first + count;
    }

    private string[] Lines(string key) => config.Keys.GetValueOrDefault(key)?.Split('\n') ?? [];

    private static string[] Words(string line) => line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);

    private static long Number(string text) =>
        uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0;

    [GeneratedRegex(@"\Alxc\.net\.[0-9]+\.link\z")]
    private static partial Regex Link();

    [GeneratedRegex(@"\A(unconfined|unchanged|generated|lxc-container-default(-cgns|-with-(mounting|nesting))?)\z")]
    private static partial Regex StandardProfile();
}
