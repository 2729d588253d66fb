using System.Globalization;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Watchdog;

/// <summary>The feeder process of a node's watchdog.</summary>
/// <param name="Device">The watchdog device.</param>
/// <param name="Timeout">Its timeout, whole seconds.</param>
/// <param name="Folder">Where its lock and its socket are. Kept short: a socket's path has at most 107 bytes.</param>
/// <param name="RunDirectory">The run directory of the node's guests: by it the feeder sees whether any lives.</param>
public sealed record FeederSettings(string Device, TimeSpan Timeout, string Folder, string RunDirectory)
{
    /// <summary>The control groups of the node's guests, one in each hierarchy: whatever lives in one of them or below is a guest, however it is called.</summary>
    public IReadOnlyList<string> Cgroups { get; init; } = [];

    /// <summary>Where the records of guests are kept as well; null where they are in the run directory alone.</summary>
    public string? SecondDirectory { get; init; }

    /// <summary>The node, if its guests are libvirt's: they are found by it.</summary>
    public NodeName? LibvirtNode { get; init; }

    /// <summary>No deadline further ahead is taken: a daemon gone wrong must not feed for ever.</summary>
    public TimeSpan LeaseLimit { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>The feeder's socket.</summary>
    public string Socket => Path.Combine(Folder, "feeder.sock");

    /// <summary>Locked by the feeder for its life.</summary>
    public string LockFile => Path.Combine(Folder, "feeder.lock");

    /// <summary>What the feeder itself says.</summary>
    public string Log => Path.Combine(Folder, "feeder.log");

    /// <summary>How often the watchdog is fed.</summary>
    public TimeSpan FeedInterval => FeedIntervalOf(Timeout);

    /// <summary>Several feedings fit into the timeout, so that one that is late does no harm.</summary>
    public static TimeSpan FeedIntervalOf(TimeSpan timeout) => timeout / 5;

    internal IReadOnlyList<string> ToArguments() =>
    [
        "--device", Device,
        "--timeout", Seconds(Timeout),
        "--folder", Folder,
        "--run-directory", RunDirectory,
        "--cgroup", string.Join(':', Cgroups),
        "--lease-limit", Seconds(LeaseLimit),
        "--second-directory", SecondDirectory ?? "",
        "--libvirt-node", LibvirtNode?.Value ?? "",
    ];

    internal static FeederSettings? FromArguments(IReadOnlyList<string> arguments)
    {
        var values = arguments.Chunk(2).Where(pair => pair.Length == 2).ToDictionary(pair => pair[0], pair => pair[1], StringComparer.Ordinal);
        string Of(string name) => values.GetValueOrDefault(name, "");
        if (Of("--device").Length == 0 || Of("--folder").Length == 0
            || !double.TryParse(Of("--timeout"), CultureInfo.InvariantCulture, out var timeout) || timeout < 1
            || !double.TryParse(Of("--lease-limit"), CultureInfo.InvariantCulture, out var limit))
            return null;
        return new FeederSettings(Of("--device"), TimeSpan.FromSeconds(timeout), Of("--folder"), Of("--run-directory"))
        {
            Cgroups = Of("--cgroup").Split(':', StringSplitOptions.RemoveEmptyEntries),
            SecondDirectory = Of("--second-directory") is { Length: > 0 } second ? second : null,
            LibvirtNode = Of("--libvirt-node") is { Length: > 0 } node ? new NodeName(node) : null,
            LeaseLimit = TimeSpan.FromSeconds(limit),
        };
    }

    private static string Seconds(TimeSpan time) => time.TotalSeconds.ToString(CultureInfo.InvariantCulture);
}
