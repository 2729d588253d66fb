using System.Globalization;
using AkkaHa.Devices.Hypervisors.ByHand;

namespace AkkaHa.Devices.Watchdog;

/// <summary>What is known of a watchdog beside its timeout: whether the passing of time proves a node dead that it guards.</summary>
/// <param name="Identity">What its driver calls itself.</param>
/// <param name="NoWayOut">Whether it cannot be stopped any more; null where the kernel does not tell.</param>
/// <param name="StopsWhenClosed">Whether it stops when its device is closed by whoever dies.</param>
internal sealed record WatchdogFacts(string Identity, bool? NoWayOut, bool StopsWhenClosed)
{
    /// <summary>Where the kernel tells of its watchdogs (Documentation/ABI/testing/sysfs-class-watchdog).</summary>
    public const string KernelFolder = "/sys/class/watchdog";

    private const string Softdog = "Software Watchdog";
    private const uint HasMagicClose = 0x0100;

    /// <summary>Whether it is a timer of the very kernel that it is to guard.</summary>
    public bool IsSoftware => Identity.Contains(Softdog, StringComparison.OrdinalIgnoreCase);

    /// <summary>Why no passing of time proves that the node is dead; null where it does.</summary>
    /// <param name="trustsSoftware">Whether the administrator takes a software watchdog for good enough.</param>
    public string? Doubt(bool trustsSoftware) =>
        IsSoftware && !trustsSoftware
            ? $"its watchdog ({Identity}) is a kernel timer, which does not fire if the kernel hangs; "
                + "load a hardware watchdog driver, or accept the risk with akkaha.watchdog.proves-with-softdog"
        : StopsWhenClosed
            ? $"its watchdog ({Identity}) stops when its feeder dies; load its driver with nowayout=1"
        : null;

    /// <summary>Reads what the kernel tells of a device; opens and arms nothing.</summary>
    /// <param name="device">The device, for example <c>/dev/watchdog</c>.</param>
    /// <param name="identity">What its driver calls itself, where that is known already.</param>
    /// <param name="kernelFolder">The kernel's folder.</param>
    /// <returns>Null where nothing is known of it.</returns>
    public static WatchdogFacts? Read(string device, string? identity = null, string kernelFolder = KernelFolder)
    {
        var folder = Path.Combine(kernelFolder, NameOf(device));
        identity ??= device.StartsWith(Watchdogs.EmulatedPrefix, StringComparison.Ordinal) ? Watchdogs.EmulatedPrefix : Text(folder, "identity");
        var options = Text(folder, "options") is { } text && uint.TryParse(text.Replace("0x", "", StringComparison.Ordinal), NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var bits)
            ? bits
            : HasMagicClose;
        bool? noWayOut = Text(folder, "nowayout") is { } flag ? flag != "0" : null;
        return identity is null ? null : new WatchdogFacts(identity, noWayOut, noWayOut != true && (options & HasMagicClose) == 0);
    }

    /// <summary>Who has a watchdog open, such as systemd or Proxmox's <c>watchdog-mux</c>: nobody else can use it then. Opens and arms nothing.</summary>
    /// <param name="device">The device.</param>
    /// <returns>The process; null where there is none that can be seen.</returns>
    public static string? HolderOf(string device)
    {
        var target = FirstDoor(Target(device));
        return Directory.GetDirectories("/proc").Select(folder => Path.GetFileName(folder)).Where(id => char.IsAsciiDigit(id[0]))
            .Where(id => TraitBook.WrittenBy(int.Parse(id, CultureInfo.InvariantCulture)).Any(open => FirstDoor(open) == target))
            .Select(id => $"{Text(Path.Combine("/proc", id), "comm")}, process {id}").FirstOrDefault();
    }

    private static string FirstDoor(string device) => device == "/dev/watchdog" ? "/dev/watchdog0" : device;

    // /dev/watchdog is another door to the first one. What does not stand there is none of the kernel's own, and nothing is told of it.
    private static string NameOf(string device) => Target(device) switch
    {
        "/dev/watchdog" => "watchdog0",
        var target when Path.GetDirectoryName(target) == "/dev" => Path.GetFileName(target),
        _ => "none",
    };

    private static string Target(string device)
    {
        try
        {
            return File.ResolveLinkTarget(device, returnFinalTarget: true)?.FullName ?? device;
        }
        catch (IOException)
        {
            return device;
        }
    }

    private static string? Text(string folder, string file)
    {
        try
        {
            return File.ReadAllText(Path.Combine(folder, file)).Trim();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
