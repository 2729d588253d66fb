using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Fencing.Watchdog;

/// <summary>Finds a host's best watchdog, and loads its driver.</summary>
/// <param name="sysfs">The directory of the kernel's watchdog class.</param>
/// <param name="devices">The directory of the device nodes.</param>
internal sealed class WatchdogDevices(string sysfs = WatchdogFacts.SysfsDirectory, string devices = "/dev")
{
    /// <summary>In a configuration, this stands for the best one. Their numbers change from boot to boot.</summary>
    public const string Default = "/dev/watchdog";

    private const int MaxDevices = 32;

    private static readonly TimeSpan ModprobeTimeout = TimeSpan.FromSeconds(30);

    public static WatchdogDevices OfThisHost { get; } = new();

    private bool HasFirst => File.Exists(Path.Combine(devices, "watchdog"));

    private bool HasAny => HasFirst && Facts(Default) is not { IsAlarmOnly: true };

    private bool HasHardware => HasAny && Facts(Default) is not { IsSoftware: true };

    /// <summary>Whether the daemon can load a driver for a missing device when it starts.</summary>
    public static bool IsLoadable(string device) => device == Default && File.Exists("/proc/modules");

    /// <summary>The device to open: hardware before softdog, and either before one that only raises an alarm.</summary>
    public string Resolve(string device)
    {
        if (device != Default || WatchdogFacts.Read(Default, sysfsDirectory: sysfs) is not { } first)
            return device;
        return Numbered().Prepend((Path: Default, Facts: first))
            .MinBy(each => (each.Facts.IsAlarmOnly, each.Facts.IsSoftware)).Path;
    }

    /// <summary>The softdog to feed beside a hardware watchdog. One that cannot be disarmed is left alone.</summary>
    public string? SoftdogBeside(string device) => IsHardware(device)
        ? Numbered().FirstOrDefault(each => each.Facts is { IsSoftware: true, NoWayOut: not true }).Path
        : null;

    /// <summary>Loads softdog for <see cref="SoftdogBeside"/>, if the kernel has it.</summary>
    public async Task LoadSoftdogBesideAsync(string device, IToolRunner tools)
    {
        if (IsHardware(device) && !Numbered().Any(each => each.Facts.IsSoftware))
            _ = await LoadAsync(WatchdogDriver.Softdog, tools).ConfigureAwait(false);
    }

    /// <inheritdoc cref="WatchdogFacts.Read" />
    public WatchdogFacts? Facts(string device, string? identity = null) =>
        WatchdogFacts.Read(Resolve(device), identity, sysfs);

    /// <summary>
    /// Loads the board's driver, unless a hardware watchdog is there. Proxmox and Ubuntu blacklist these drivers, which
    /// keeps udev and <c>modules-load.d</c> from loading them, but not <c>modprobe</c>.
    /// </summary>
    public async Task LoadHardwareAsync(IToolRunner tools)
    {
        foreach (var driver in WatchdogDriver.OfBoards)
        {
            // The IPMI driver can only be the first watchdog.
            if (HasHardware || (driver == WatchdogDriver.Ipmi && HasFirst))
                return;
            _ = await LoadAsync(driver, tools).ConfigureAwait(false);
        }
    }

    /// <summary>Loads the board's driver, or else softdog, unless the default device resets the host.</summary>
    /// <returns>Why the host has no watchdog nevertheless; null if it has.</returns>
    public async Task<string?> ProvideAsync(string device, IToolRunner tools)
    {
        if (device != Default || HasAny)
            return null;
        await LoadHardwareAsync(tools).ConfigureAwait(false);
        return !HasAny && await LoadAsync(WatchdogDriver.Softdog, tools).ConfigureAwait(false) is { } error
            ? $"no driver of a hardware watchdog suits it, and 'modprobe softdog' failed: {error}"
            : null;
    }

    private bool IsHardware(string device) => !Watchdogs.IsEmulated(device) && Facts(device) is { IsSoftware: false };

    private IEnumerable<(string Path, WatchdogFacts Facts)> Numbered() =>
        from number in Enumerable.Range(0, MaxDevices)
        let path = FormattableString.Invariant($"{Default}{number}")
        let facts = WatchdogFacts.Read(path, sysfsDirectory: sysfs)
        where facts is not null
        select (path, facts);

    private static async Task<string?> LoadAsync(WatchdogDriver driver, IToolRunner tools)
    {
        try
        {
            foreach (var module in driver.Modules)
            {
                var result = await tools.RunAsync(new("modprobe", [module], ModprobeTimeout)).ConfigureAwait(false);
                if (!result.Succeeded)
                    return result.LastWords;
            }

            return null;
        }
        catch (ToolMissingException e)
        {
            return e.Message;
        }
    }
}
