using System.Globalization;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Fencing.Watchdog;

/// <summary>The feeder process of a node's watchdog.</summary>
/// <param name="Device">The watchdog device.</param>
/// <param name="Timeout">Its timeout, whole seconds.</param>
/// <param name="Folder">The directory for its lock and socket. A socket's path is limited to 107 bytes.</param>
/// <param name="RunDirectory">The guests' run directory, which shows the feeder whether any is alive.</param>
internal sealed record FeederSettings(string Device, TimeSpan Timeout, string Folder, string RunDirectory)
{
    /// <summary>
    /// The guests' control groups, one per hierarchy. Any process in or below them counts as a guest, whatever its
    /// name.
    /// </summary>
    public IReadOnlyList<string> Cgroups { get; init; } = [];

    /// <summary>A directory with copies of the guests' records; null if they are only in the run directory.</summary>
    public string? SecondDirectory { get; init; }

    /// <summary>Where a drill measures the reset; null if nowhere.</summary>
    public string? ResetFile { get; init; }

    /// <summary>The node's name, which identifies its libvirt guests; null if it does not use libvirt.</summary>
    public NodeName? LibvirtNode { get; init; }

    /// <summary>The node's libvirt, through which a hold pauses its guests; null if it uses none.</summary>
    internal string? LibvirtUri { get; init; }

    /// <summary>The node's name, for the tables of a hold's packet filter.</summary>
    internal string Name { get; init; } = "node";

    /// <summary>Whether it feeds unconditionally until the daemon resumes it. Only a lease-free boot may.</summary>
    internal bool StartsReleased { get; init; }

    /// <summary>
    /// Deadlines further ahead are refused, so that a faulty daemon cannot keep the watchdog fed forever.
    /// </summary>
    public TimeSpan LeaseLimit { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>The feeder's socket.</summary>
    public string Socket => Path.Combine(Folder, "feeder.sock");

    /// <summary>The file that the feeder locks while it runs.</summary>
    public string LockFile => Path.Combine(Folder, "feeder.lock");

    /// <summary>The feeder's log file.</summary>
    public string Log => Path.Combine(Folder, "feeder.log");

    /// <summary>How often the watchdog is fed.</summary>
    public TimeSpan FeedInterval => FeedIntervalOf(Timeout);

    /// <summary>The feed interval for a timeout. Several feeds fit into it, so a late one does no harm.</summary>
    /// <remarks>A host may stall for the timeout less one interval, so that is at most a second.</remarks>
    public static TimeSpan FeedIntervalOf(TimeSpan timeout) =>
        TimeSpan.FromTicks(Math.Min(timeout.Ticks / 5, TimeSpan.TicksPerSecond));

    /// <summary>The measurements of a watchdog with its present timeout; null if there is no such file.</summary>
    internal ResetFile? ResetFileOf(IWatchdog watchdog) =>
        ResetFile is { } path ? new(path, watchdog.Identity, watchdog.Timeout) : null;

    internal IReadOnlyList<string> ToArguments() =>
    [
        "--device", Device,
        "--timeout", Seconds(Timeout),
        "--folder", Folder,
        "--run-directory", RunDirectory,
        "--cgroup", string.Join(':', Cgroups),
        "--lease-limit", Seconds(LeaseLimit),
        "--second-directory", SecondDirectory ?? "",
        "--reset-file", ResetFile ?? "",
        "--libvirt-node", LibvirtNode?.Value ?? "",
        "--libvirt-uri", LibvirtUri ?? "",
        "--name", Name,
        "--released", StartsReleased ? "yes" : "no",
    ];

    internal static FeederSettings? FromArguments(IReadOnlyList<string> arguments)
    {
        var values = arguments.Chunk(2).Where(pair => pair.Length == 2)
            .ToDictionary(pair => pair[0], pair => pair[1], StringComparer.Ordinal);
        string Of(string name) => values.GetValueOrDefault(name, "");
        if (Of("--device").Length == 0 || Of("--folder").Length == 0
            || !double.TryParse(Of("--timeout"), CultureInfo.InvariantCulture, out var timeout) || timeout < 1
            || !double.TryParse(Of("--lease-limit"), CultureInfo.InvariantCulture, out var limit))
            return null;
        return new FeederSettings(Of("--device"), TimeSpan.FromSeconds(timeout), Of("--folder"), Of("--run-directory"))
        {
            Cgroups = Of("--cgroup").Split(':', StringSplitOptions.RemoveEmptyEntries),
            SecondDirectory = Of("--second-directory") is { Length: > 0 } second ? second : null,
            ResetFile = Of("--reset-file") is { Length: > 0 } file ? file : null,
            LibvirtNode = Of("--libvirt-node") is { Length: > 0 } node ? new NodeName(node) : null,
            LibvirtUri = Of("--libvirt-uri") is { Length: > 0 } uri ? uri : null,
            Name = NodeName.IsValid(Of("--name")) ? Of("--name") : "node",
            LeaseLimit = TimeSpan.FromSeconds(limit),
            StartsReleased = Of("--released") == "yes",
        };
    }

    private static string Seconds(TimeSpan time) => time.TotalSeconds.ToString(CultureInfo.InvariantCulture);
}
