using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Inventory.Proxmox;

/// <summary>Finds and kills guests by pidfile and cgroup. Unlike qm and pct, that works without pmxcfs.</summary>
internal sealed class ProxmoxProcesses(ProxmoxHost host)
{
    public IEnumerable<ResourceId> Managed(TraitFile known) =>
        from guest in File.Exists(host.Tool("qm")) && known.WrittenAt is not null ? known.Read() : []
        where guest is { Driver: DriverDefinition.Proxmox, IsRemoved: false }
        select guest.Id;

    public bool AnyManaged(TraitFile known, IReadOnlySet<int>? except = null) => Managed(known).Any(id =>
        Find(id) is { } process ? except?.Contains(process.Id) != true : host.IsUnitActive(id));

    /// <summary>Null for a VM, and for a container without a process.</summary>
    public HostContainer? Container(ResourceId id) => id.Kind == ResourceKind.Ct && Find(id) is { } monitor
        ? new(id, monitor, Array.Find(Hierarchies(Cgroup(id)), Directory.Exists) ?? Hierarchies(Cgroup(id))[0])
        : null;

    /// <summary>The containers that run on this node.</summary>
    public IEnumerable<ResourceId> Containers(HashSet<ResourceId> except) =>
        from directory in Hierarchies("lxc").Where(Directory.Exists).SelectMany(Directory.GetDirectories)
        let id = ResourceId.TryParse($"ct:{Path.GetFileName(directory)}", out var parsed) ? parsed : (ResourceId?)null
        where id is not null && !except.Contains(id.Value) && Below(directory).Count > 0
        select id.Value;

    /// <summary>A VM's QEMU, or the oldest process of a container.</summary>
    public ProcessStat? Find(ResourceId id) => id.Kind == ResourceKind.Vm
        ? Alive(host.RunFile(id, "pid")).Concat(Members(Cgroup(id)))
            .FirstOrDefault(process => Platforms.IsProxmoxVm(new HostProcess(process), id))
        : Members(MonitorCgroup(id)).Concat(Members(Cgroup(id))).MinBy(process => process.StartTicks);

    /// <summary>With <paramref name="sparesMonitor"/>, a container's monitor survives to unmount its volumes.</summary>
    public void Kill(ResourceId id, bool sparesMonitor)
    {
        if (id.Kind == ResourceKind.Vm && Find(id) is { } qemu)
            LibC.Kill(qemu.Id, LibC.SigKill);
        // A container that is starting runs its hooks in the unit's cgroup, and then moves to the other two.
        var starting = Members($@"system.slice/system-pve\x2dcontainer.slice/{ProxmoxHost.UnitOf(id)}");
        var monitor = sparesMonitor ? [] : Members(MonitorCgroup(id));
        foreach (var process in starting.Concat(Members(Cgroup(id))).Concat(monitor))
            LibC.Kill(process.Id, LibC.SigKill);
    }

    /// <summary>Whether <c>qmeventd</c> runs <c>qm cleanup</c> for a VM, as it does after each exit.</summary>
    public bool IsCleaningUp(ResourceId id) => Members("system.slice/qmeventd.service").Any(process =>
        new HostProcess(process).CommandLine.Arguments.SkipWhile(word => word != "cleanup").ElementAtOrDefault(1)
            == ProxmoxHost.Vmid(id));

    public bool IsOfUnit(ProcessStat process, string unit) =>
        Members($"system.slice/{unit}").Any(member => member.Id == process.Id);

    private static string Cgroup(ResourceId id) =>
        id.Kind == ResourceKind.Vm ? $"qemu.slice/{ProxmoxHost.Vmid(id)}.scope" : $"lxc/{ProxmoxHost.Vmid(id)}";

    private static string MonitorCgroup(ResourceId id) => $"lxc.monitor/{ProxmoxHost.Vmid(id)}";

    private IEnumerable<ProcessStat> Members(string cgroup) => Hierarchies(cgroup).SelectMany(Below);

    private string[] Hierarchies(string cgroup) =>
        [$"{host.Root}/sys/fs/cgroup/{cgroup}", $"{host.Root}/sys/fs/cgroup/unified/{cgroup}"];

    /// <summary>The living processes in and below a cgroup.</summary>
    public static List<ProcessStat> Below(string directory)
    {
        try
        {
            // A threaded cgroup cannot list processes. Its parent lists them.
            return !Directory.Exists(directory) || ProxmoxHost.Lines(directory + "/cgroup.type") is ["threaded"]
                ? []
                : [.. Alive(directory + "/cgroup.procs"), .. Directory.GetDirectories(directory).SelectMany(Below)];
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
    }

    private static IEnumerable<ProcessStat> Alive(string file) => ProxmoxHost.Lines(file)
        .Select(line => int.TryParse(line, CultureInfo.InvariantCulture, out var pid) ? ProcessStat.Read(pid) : null)
        .OfType<ProcessStat>().Where(process => !process.IsDead);
}
