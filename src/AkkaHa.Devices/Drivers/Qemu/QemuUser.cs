using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Devices.Drivers.Qemu;

/// <summary>The account that QEMU switches to once it has opened a guest's disks and sockets.</summary>
internal static class QemuUser
{
    /// <summary>Selects the package's account, or <c>nobody</c> on a host without it.</summary>
    public const string Auto = "auto";

    // These open what they need at the start. Any other option may open files or run programs later.
    private static readonly string[] _harmlessOptions =
    [
        "append", "bios", "boot", "cdrom", "cpu", "device", "fw_cfg", "global", "initrd", "k", "kernel", "M", "machine",
        "no-hpet", "no-reboot", "rtc", "smbios", "smp", "usb", "vga", "vnc", "watchdog-action",
    ];

    private static readonly string[] _hostDevices = ["vfio", "usb-host", "vhost"];

    // After an outage these reconnect from a privileged port.
    private static readonly string[] _privilegedProtocols = ["nfs:", "gluster"];

    /// <summary>Why QEMU cannot switch to the configured user; null if it can.</summary>
    public static string? Problem(string setting) => Account(setting) switch
    {
        null => $"this host has no user '{setting}'. Create it, or change akkaha.hypervisor.qemu.user",
        var user when !Privileges.CanSupervise(user) =>
            $"the daemon may not run processes as '{user.Name}'. It needs root with CAP_SETUID and CAP_SYS_PTRACE",
        _ => null,
    };

    /// <summary>The disk or extra argument that makes a guest keep the daemon's privileges; null for none.</summary>
    public static string? Exemption(IEnumerable<string> disks, IEnumerable<string> extraArguments) =>
        disks.FirstOrDefault(disk => _privilegedProtocols.Any(p => disk.StartsWith(p, StringComparison.Ordinal)))
        ?? extraArguments.FirstOrDefault(argument => argument.StartsWith('-')
            ? !_harmlessOptions.Contains(argument.TrimStart('-'))
            : _hostDevices.Any(device => argument.Contains(device, StringComparison.Ordinal)));

    internal static UserAccount? Account(string setting) =>
        setting == Auto ? UserAccount.Find("akkaha-qemu") ?? UserAccount.Find("nobody") : UserAccount.Find(setting);
}
