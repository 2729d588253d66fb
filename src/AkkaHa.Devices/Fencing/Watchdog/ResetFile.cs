using System.Globalization;
using System.Text;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Fencing.Watchdog;

/// <summary>
/// Measures a host's reset with a flushed counter on the local disk, and reads that after the boot. A halved timeout
/// is measured in a second file, so that the reason for it stays in the first.
/// </summary>
/// <param name="path">The file.</param>
/// <param name="identity">The name that the watchdog's driver reports.</param>
/// <param name="timeout">The timeout that it reports.</param>
/// <param name="sysfs">The directory that has the versions of the host's firmware.</param>
internal sealed class ResetFile(string path, string identity, TimeSpan timeout, string sysfs = "/sys")
{
    public const string Name = "watchdog-reset";

    // The first line. It is shorter than a sector, so that a reset cannot tear a write.
    private const int Length = 64;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(25);

    private static readonly string[] _firmware =
    [
        "class/dmi/id/product_uuid", "class/dmi/id/board_name", "class/dmi/id/bios_version", "class/dmi/id/bios_date",
        "class/dmi/id/bios_release", "class/dmi/id/ec_firmware_release",
    ];

    /// <summary>Whether the timeout is half of one with which the chip has counted twice.</summary>
    public bool IsHalved => Derived() is not null;

    private string HalvedPath => path + "-halved";

    private WatchdogDriver Driver => WatchdogDriver.Of(identity);

    public ResetTime Read() => Derived() is { } derived ? Read(HalvedPath, derived) : Read(path, derived: null);

    /// <summary>The timeout to set instead of this one; null unless the chip counts twice.</summary>
    public TimeSpan? HalvedTimeout()
    {
        var half = ResetTime.Half(timeout);
        var countsTwice = Read(path, derived: null).CountsTwice(Driver, timeout);
        return countsTwice && half < timeout && !With(half).Read().CountsOnce(half) ? half : null;
    }

    /// <summary>Counts until the reset, or until the keepalives are no longer withheld.</summary>
    /// <param name="lastKeepalive">The time of the last keepalive, on CLOCK_BOOTTIME.</param>
    /// <param name="isWithheld">Whether the drill continues.</param>
    /// <param name="wait">Blocks for that long.</param>
    /// <exception cref="IOException">The file cannot be written.</exception>
    public void Count(Func<TimeSpan> lastKeepalive, Func<bool> isWithheld, Action<TimeSpan> wait)
    {
        var earlier = Read() is (var value, ResetBasis.Measured) ? value : TimeSpan.Zero;
        var count = new ResetCount(TimeSpan.Zero, TimeSpan.Zero, HasSurvived: false, earlier);
        var board = Board();
        var target = IsHalved ? HalvedPath : path;
        // It would rest on the measurement that is replaced now.
        if (target == path)
            File.Delete(HalvedPath);
        AtomicFile.Write(target, Line(count, board) + board, FileStyle.Durable);
        using var file = File.OpenHandle(target, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        for (var previous = HostClock.BootTime(); !count.HasSurvived; wait(Interval))
        {
            var (keepalive, now) = (lastKeepalive(), HostClock.BootTime());
            var gap = now - previous > count.LongestGap ? now - previous : count.LongestGap;
            count = isWithheld()
                ? count with { Lasted = now - keepalive, LongestGap = gap }
                : count with { HasSurvived = true };
            RandomAccess.Write(file, Encoding.ASCII.GetBytes(Line(count, board)), 0);
            RandomAccess.FlushToDisk(file);
            previous = now;
        }
    }

    private ResetFile With(TimeSpan other) => new(path, identity, other, sysfs);

    private ResetTime? Derived()
    {
        var second = TimeSpan.FromSeconds(1);
        // Two timeouts have the same half.
        foreach (var full in (TimeSpan[])[2 * (timeout - second), (2 * timeout) - second])
        {
            if (full > timeout && With(full).Read(path, derived: null) is var reset && reset.CountsTwice(Driver, full))
                return reset.Halved(full);
        }

        return null;
    }

    private ResetTime Read(string file, ResetTime? derived)
    {
        var text = Text(file);
        var counted = ResetTime.Of(Driver, timeout, Parse(text), derived);
        var assumed = ResetTime.Of(Driver, timeout, null, derived);
        // A damaged count must not shorten the wait. But it may be the only record of a reset that comes late.
        return IsIntact(text) || counted.Value > assumed.Value ? counted : assumed;
    }

    private static string Line(ResetCount count, string board) => Line(
        string.Create(
            CultureInfo.InvariantCulture,
            $"{count.Lasted.TotalSeconds:0.000} {count.LongestGap.TotalSeconds:0.000} "
            + $"{(count.HasSurvived ? "survived" : "counting")} {count.Earlier.TotalSeconds:0.000}"),
        board);

    private static string Line(string count, string board) =>
        $"{count} {Checksum.Of(count + board):x8}".PadRight(Length) + "\n";

    private static bool IsIntact(string text) =>
        text.Split('\n', 2) is [var line, var board]
        && line + "\n" == Line(string.Join(' ', line.Split(' ').Take(4)), board);

    private ResetCount? Parse(string text) =>
        text.Split('\n', 2) is [var line, var board] && (board == Board() || !IsIntact(text))
        && line.Split(' ') is [var lasted, var gap, var state, var earlier, ..]
        && (Seconds(lasted), Seconds(gap), Seconds(earlier)) is ({ } time, { } longestGap, { } before)
            ? new(time, longestGap, state != "counting", before)
            : null;

    private static TimeSpan? Seconds(string text) =>
        double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var seconds)
        && seconds is >= 0 and < int.MaxValue
            ? TimeSpan.FromSeconds(seconds)
            : null;

    // Another driver, timeout or firmware voids a measurement.
    private string Board()
    {
        var files = Driver == WatchdogDriver.Ipmi
            ? _firmware.Append("class/ipmi/ipmi0/device/bmc/firmware_revision")
            : _firmware;
        var versions = files.Select(file => $"{Path.GetFileName(file)}: {Text(Path.Combine(sysfs, file)).Trim()}\n");
        return $"driver: {identity}\ntimeout: {timeout:c}\n{string.Concat(versions)}";
    }

    private static string Text(string file) => BestEffort.ReadText(file) ?? "";
}
