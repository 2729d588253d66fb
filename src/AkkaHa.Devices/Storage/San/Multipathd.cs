using System.Globalization;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Storage.San;

/// <summary>What a multipath device does with I/O while it has no path.</summary>
internal enum Queueing
{
    /// <summary>It fails the I/O at once.</summary>
    Off,

    /// <summary>It queues for a number of path checks.</summary>
    Limited,

    /// <summary>It has no path now, and is still queueing.</summary>
    CountingDown,

    Forever,
}

/// <summary>A multipath device. <c>Checks</c> is its <c>no_path_retry</c>, if its queueing is limited.</summary>
internal sealed record MultipathMap(string KernelName, string Name, int ActivePaths, Queueing Queueing, int Checks = 0)
{
    /// <summary>Reads a row of <see cref="Multipathd.Format"/>; null if it is none.</summary>
    public static MultipathMap? Parse(string[] row)
    {
        if (row is not [var kernelName, var name, var paths, var queueing] || Number(paths) is not { } active)
            return null;
        return queueing.Split(' ') switch
        {
            ["on"] => new(kernelName, name, active, Queueing.Forever),
            [_, "sec"] => new(kernelName, name, active, Queueing.CountingDown),
            [var checks, "chk"] => new(kernelName, name, active, Queueing.Limited, Number(checks) ?? 0),
            _ => new(kernelName, name, active, Queueing.Off),
        };
    }

    private static int? Number(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}

/// <summary>The commands of multipath's daemon.</summary>
internal sealed class Multipathd(IToolRunner tools)
{
    public const string Format = "%d|%n|%N|%Q";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    /// <summary>The state of these devices, as far as the daemon answers.</summary>
    public async Task<List<MultipathMap>> MapsAsync(IEnumerable<BlockDevice> devices, CancellationToken stop = default)
    {
        var names = devices.Select(device => device.KernelName).ToHashSet();
        var answer = await AskAsync(["show", "maps", "raw", "format", Format], stop).ConfigureAwait(false);
        var maps = answer.Rows.Select(MultipathMap.Parse).OfType<MultipathMap>();
        return [.. maps.Where(map => names.Contains(map.KernelName))];
    }

    /// <summary>The time between two checks of a failed path; null if the daemon does not answer.</summary>
    public async Task<TimeSpan?> PollingIntervalAsync()
    {
        var config = await AskAsync(["show", "config"], CancellationToken.None).ConfigureAwait(false);
        return config.Rows.Select(row => row[0].Split(' ')).FirstOrDefault(words => words is ["polling_interval", _])
            is [_, var text] && int.TryParse(text, CultureInfo.InvariantCulture, out var seconds)
                ? TimeSpan.FromSeconds(seconds)
                : null;
    }

    public Task ResizeAsync(BlockDevice map) => AskAsync(["resize", "map", map.MapName], CancellationToken.None);

    private Task<ToolAnswer> AskAsync(string[] arguments, CancellationToken stop) =>
        tools.AskAsync("multipathd", arguments, Timeout, stop);
}
