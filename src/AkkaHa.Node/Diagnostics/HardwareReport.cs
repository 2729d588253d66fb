using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Diagnostics;

/// <summary>
/// The part of a bug report that says on which hardware its drills and holds ran. It has no serial number, and does
/// not open the watchdog, which would arm it.
/// </summary>
internal static class HardwareReport
{
    private const int FeederLogLines = 100;

    private static readonly string[] Model = ["sys_vendor", "product_name", "board_name", "bios_version"];

    public static IEnumerable<string> Lines(NodeSettings settings) =>
    [
        .. Model.Select(file => $"{file}: {BestEffort.ReadText($"/sys/class/dmi/id/{file}")?.Trim() ?? "unknown"}"),
        FormattableString.Invariant($"processes that use KVM: {OpenDisks.WritersOf(f => f == "/dev/kvm").Count()}"),
        .. settings.Watchdog.Device is { } device ? Watchdog(settings, device) : ["watchdog: none"],
    ];

    private static IEnumerable<string> Watchdog(NodeSettings settings, string device)
    {
        var (watchdog, reset) = (settings.Watchdog, settings.Watchdog.Reset());
        var identity = WatchdogDevices.OfThisHost.Facts(device, null)?.Identity ?? "unknown";
        var basis = reset.Basis switch
        {
            ResetBasis.Measured => "measured, at most",
            ResetBasis.NoReset => "none within",
            _ => "not measured, assumed within",
        };
        var log = BestEffort.ReadText(DeviceFactory.FeederOf(settings).Log) ?? "";
        return
        [
            FormattableString.Invariant($"watchdog: {identity}, timeout {watchdog.Timeout.TotalSeconds:0} s, ")
                + (watchdog.Doubt() is { } doubt ? $"not proving: {doubt}" : "proving"),
            FormattableString.Invariant($"watchdog reset: {basis} {reset.Value.TotalSeconds:0.0} s"),
            .. log.Split('\n', StringSplitOptions.RemoveEmptyEntries).TakeLast(FeederLogLines)
                .Select(line => $"feeder: {line}"),
        ];
    }
}
