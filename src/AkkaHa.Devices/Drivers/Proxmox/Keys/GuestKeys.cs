using System.Collections.Frozen;
using System.Text.RegularExpressions;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Drivers.Proxmox.Keys;

/// <summary>
/// What each key of a Proxmox guest means for its failover. A key that is not listed here makes the verdict unknown,
/// because a new Proxmox may have added something that only one host has.
/// </summary>
internal static partial class GuestKeys
{
    // A name stands for all its numbers, such as net0. One that ends with a dot stands for all that begin with it.
    private static readonly FrozenSet<string> _ofVm = SetOf(
        // Judged.
        "affinity amd-sev arch args cdrom cicustom cores cpu efidisk hookscript hostpci hugepages ide intel-tdx kvm",
        "lock machine memory net numa parallel rng sata scsi serial smp sockets startup template tpmstate usb vcpus",
        "vga virtio virtiofs",
        // Emulated by QEMU, or installed with Proxmox, on every host.
        "acpi agent audio balloon bios boot bootdisk freeze hotplug ivshmem keyboard localtime ostype reboot scsihw",
        "smbios spice_enhancements startdate tablet tdf vmgenid watchdog",
        // Written into the cloud-init image at each start.
        "cipassword citype ciupgrade ciuser ipconfig nameserver searchdomain sshkeys",
        // Limits and weights that every host accepts.
        "allow-ksm cpulimit cpuunits keephugepages migrate_downtime migrate_speed shares",
        // Not read by a cold start.
        "autostart description meta name onboot parent protection snaptime tags unused vmstatestorage",
        // Only a hibernated guest has these, and it is not running.
        "running-nets-host-mtu runningcpu runningmachine vmstate");

    private static readonly FrozenSet<string> _ofContainer = SetOf(
        // Judged.
        "dev hookscript lock memory mp net rootfs startup template",
        "lxc.apparmor.profile lxc.cgroup.cpuset.cpus lxc.cgroup2.cpuset.cpus lxc.console.logfile lxc.hook. lxc.idmap",
        "lxc.log.file lxc.mount.entry lxc.net. lxc.rootfs.mount lxc.seccomp.profile",
        // They take effect inside the container.
        "arch cmode console entrypoint env features hostname nameserver ostype searchdomain timezone tty unprivileged",
        "lxc.apparmor.allow_incomplete lxc.apparmor.allow_nesting lxc.apparmor.raw lxc.arch lxc.autodev lxc.cap.",
        "lxc.console.path lxc.devtty.dir lxc.environment lxc.environment. lxc.init. lxc.kmsg lxc.mount.auto",
        "lxc.pty.max lxc.signal. lxc.sysctl. lxc.tty.max lxc.uts.name",
        // Limits and permissions that every host accepts. Proxmox gives a container no more cores than there are.
        "cores cpulimit cpuunits swap lxc.cgroup.devices. lxc.cgroup2.cpu. lxc.cgroup2.devices. lxc.cgroup2.memory.",
        "lxc.cgroup2.pids. lxc.prlimit.",
        // Not read by a start.
        "debug description meta onboot parent protection snaptime tags unused lxc.group lxc.log.level lxc.start.");

    public static bool IsKnown(ResourceKind kind, string key)
    {
        var known = kind == ResourceKind.Vm ? _ofVm : _ofContainer;
        var prefixes = Dot().Matches(key).Select(dot => key[..(dot.Index + 1)]);
        return known.Contains(NameOf(key)) || prefixes.Any(known.Contains);
    }

    /// <summary>A key without its number.</summary>
    public static string NameOf(string key) => key.TrimEnd("0123456789".ToCharArray());

    /// <summary>The settings of which nobody can tell whether another host could honor them.</summary>
    public static IEnumerable<string> Unjudged(ProxmoxConfig config) =>
        config.Keys.Keys.Where(key => !IsKnown(config.Id.Kind, key))
            .Concat(new RawLxc(config).Unjudged).Concat(new RawArguments(config).Unjudged);

    private static FrozenSet<string> SetOf(params string[] lines) => [.. lines.SelectMany(line => line.Split(' '))];

    [GeneratedRegex(@"\.")]
    private static partial Regex Dot();
}
