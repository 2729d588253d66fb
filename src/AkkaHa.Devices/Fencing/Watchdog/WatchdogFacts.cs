using System.Globalization;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Fencing.Watchdog;

/// <summary>The properties of a watchdog that decide whether time can prove its node dead.</summary>
/// <param name="Identity">The name that its driver reports.</param>
/// <param name="NoWayOut">Whether it cannot be stopped once armed; null if the kernel does not report that.</param>
/// <param name="StopsWhenClosed">Whether it stops when its device is closed, as happens if the holder dies.</param>
internal sealed record WatchdogFacts(string Identity, bool? NoWayOut, bool StopsWhenClosed)
{
    /// <summary>See Documentation/ABI/testing/sysfs-class-watchdog.</summary>
    public const string SysfsDirectory = "/sys/class/watchdog";

    private const uint HasMagicClose = 0x0100;
    private const uint RaisesOnlyAlarms = 0x0400;

    /// <summary>Whether it is a timer in the same kernel that it guards.</summary>
    public bool IsSoftware => WatchdogDriver.Of(Identity) == WatchdogDriver.Softdog;

    /// <summary>Whether its expiry only notifies somebody, as that of <c>mei_wdt</c> does.</summary>
    public bool IsAlarmOnly { get; init; }

    /// <summary>The timeout with which it is running; null if it is stopped, or the kernel does not say.</summary>
    public TimeSpan? RunningTimeout { get; init; }

    /// <summary>Why time cannot prove the node dead; null if it can.</summary>
    /// <param name="trustsSoftware">Whether the administrator accepts a software watchdog.</param>
    public string? Warning(bool trustsSoftware) =>
        IsAlarmOnly ? WatchdogAction.AlarmOnly(Identity)
        : IsSoftware && !trustsSoftware
            ? $"its watchdog ({Identity}) is a kernel timer, which does not fire if the kernel hangs; "
                + "load a hardware watchdog driver, or accept the risk with akkaha.watchdog.proves-with-softdog"
        : StopsWhenClosed
            ? $"its watchdog ({Identity}) stops when its feeder dies; load its driver with nowayout=1"
        : null;

    /// <summary>Reads a device's properties from sysfs, without opening or arming it; null if it is unknown.</summary>
    public static WatchdogFacts? Read(string device, string? identity = null, string sysfsDirectory = SysfsDirectory)
    {
        var directory = Path.Combine(sysfsDirectory, NameOf(device));
        var ipmi = Path.GetFullPath(Path.Combine(sysfsDirectory, "../../module/ipmi_watchdog/parameters"));
        var misc = Path.GetFullPath(Path.Combine(sysfsDirectory, "../misc/watchdog"));
        // The IPMI driver registers the first device by itself, outside the watchdog class.
        var mayBeIpmi = Target(device) == WatchdogDevices.Default && Path.Exists(ipmi) && Path.Exists(misc);
        identity ??= Watchdogs.IsEmulated(device)
            ? EmulatedWatchdog.Name
            : Text(directory, "identity") ?? (mayBeIpmi ? WatchdogDriver.Ipmi.Identity : null);
        if (identity == WatchdogDriver.Ipmi.Identity)
            return new(identity, Text(ipmi, "nowayout") is { } set ? set != "N" : null, StopsWhenClosed: false);
        var options = Text(directory, "options")?.Replace("0x", "", StringComparison.Ordinal) is { } hex
            && uint.TryParse(hex, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var bits)
            ? bits
            : HasMagicClose;
        bool? noWayOut = Text(directory, "nowayout") is { } flag ? flag != "0" : null;
        var stopsWhenClosed = noWayOut != true && (options & HasMagicClose) == 0;
        if (identity is null)
            return null;
        return new(identity, noWayOut, stopsWhenClosed)
        {
            IsAlarmOnly = (options & RaisesOnlyAlarms) != 0,
            RunningTimeout = RunningTimeoutIn(directory),
        };
    }

    /// <summary>
    /// The process that holds a watchdog and so blocks its use, such as systemd or Proxmox's <c>watchdog-mux</c>; null
    /// if none is visible. Does not open or arm the device.
    /// </summary>
    public static string? HolderOf(string device) =>
        HoldersOf(WatchdogDevices.OfThisHost.Resolve(device))
            .Where(id => !DeviceKeeper.IsKeeper(id))
            .Select(id => FormattableString.Invariant($"{ProcessStat.Read(id)?.Name.Trim()}, process {id}"))
            .FirstOrDefault();

    /// <summary>All processes that have this very device open, keepers included.</summary>
    public static List<int> HoldersOf(string path)
    {
        var target = ResolveAlias(Target(path));
        return [.. OpenDisks.WritersOf(open => ResolveAlias(open) == target)];
    }

    private static TimeSpan? RunningTimeoutIn(string directory) =>
        Text(directory, "state") == "active"
        && int.TryParse(Text(directory, "timeout"), CultureInfo.InvariantCulture, out var seconds)
            ? TimeSpan.FromSeconds(seconds)
            : null;

    private static string ResolveAlias(string device) => device == "/dev/watchdog" ? "/dev/watchdog0" : device;

    // /dev/watchdog is an alias of the first watchdog. A path outside /dev has no sysfs entry.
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

    private static string? Text(string directory, string file)
    {
        try
        {
            return File.ReadAllText(Path.Combine(directory, file)).Trim();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
