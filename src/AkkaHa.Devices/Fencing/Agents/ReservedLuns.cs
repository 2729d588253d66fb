using System.ComponentModel;
using System.Globalization;
using System.Text.RegularExpressions;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage.San;

namespace AkkaHa.Devices.Fencing.Agents;

/// <summary>
/// The persistent reservation commands of <c>mpathpersist</c> and <c>sg_persist</c>, for the LUNs of one device. A
/// failure, or output that is not understood, is an <see cref="IOException"/>.
/// </summary>
internal sealed partial class ReservedLuns(AgentSettings settings, IToolRunner tools, NodeName self)
{
    private const string WriteExclusiveRegistrantsOnly = "--prout-type=5";

    // The exit code of both tools. A LUN reports each change by another host once, instead of running a command.
    private const int UnitAttention = 6;
    private const int Attempts = 5;

    private readonly ReservationKeys _keys = new(settings, tools, self);

    public string Program => settings.IsFenceScsi
        ? settings.Parameter("sg_persist_path") ?? "sg_persist"
        : settings.Parameter("mpathpersist_path") ?? "mpathpersist";

    /// <summary>The paths of the LUNs; at least one.</summary>
    public async Task<IReadOnlyList<string>> ListAsync(CancellationToken stop)
    {
        var luns = (settings.Parameter("devices") ?? "").Split([',', ' ', '\t'], StringSplitOptions.RemoveEmptyEntries);
        // Without a list, fence_scsi takes the disks of the shared volume groups.
        if (luns.Length == 0 && settings.IsFenceScsi)
        {
            var groups = await new Lvm(tools).GroupsAsync(name: null, stop).ConfigureAwait(false);
            luns = [.. groups.Where(group => group.HasLocks).SelectMany(group => group.PhysicalVolumes)];
        }

        return luns.Length > 0 ? luns : throw new IOException("parameters.devices lists no LUN");
    }

    public async Task<ulong> KeyOfAsync(NodeName node, CancellationToken stop) =>
        (await _keys.ReadAsync(stop).ConfigureAwait(false)).TryGetValue(node, out var key)
            ? key
            : throw new IOException($"no plug is configured for {node}");

    public async Task<LunKeys> ReadAsync(string lun, CancellationToken stop)
    {
        var keys = await _keys.ReadAsync(stop).ConfigureAwait(false);
        // The keys come first. An array that lost everything between the two commands would otherwise look reserved
        // and without the key.
        var registered = ParseKeys(await InAsync(lun, "-k", stop).ConfigureAwait(false))
            ?? throw new IOException($"{Program} printed no complete list of the keys on {lun}");
        var writers = ParseReservation(await InAsync(lun, "-r", stop).ConfigureAwait(false))
            ?? throw new IOException($"{Program} printed no known reservation status for {lun}");
        return new LunKeys(lun, writers, [.. keys.Keys.Where(node => registered.Contains(keys[node]))])
        {
            UnknownKey = registered.Except(keys.Values).Cast<ulong?>().FirstOrDefault(),
        };
    }

    /// <summary>Registers this node's key for all its working paths to a LUN.</summary>
    public async Task RegisterAsync(string lun, CancellationToken stop)
    {
        string[] command =
        [
            "--register-ignore", $"--param-sark={await HexKeyAsync(self, stop).ConfigureAwait(false)}",
            .. settings.Flag("aptpl") ? ["--param-aptpl"] : Array.Empty<string>(),
        ];
        var results = PathsOf(lun).ConvertAll(Task (path) => OutAsync(path, command, stop));
        await Task.WhenAll(results).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!results.Exists(result => result.IsCompletedSuccessfully))
            await results[0].ConfigureAwait(false);
    }

    public async Task ReserveAsync(string lun, CancellationToken stop)
    {
        var own = await HexKeyAsync(self, stop).ConfigureAwait(false);
        await OutAsync(lun, ["--reserve", WriteExclusiveRegistrantsOnly, $"--param-rk={own}"], stop)
            .ConfigureAwait(false);
    }

    /// <summary>
    /// Removes a node's key, and aborts its commands. The array refuses this if this node has lost its own key.
    /// </summary>
    public async Task PreemptAsync(string lun, NodeName node, CancellationToken stop)
    {
        string[] command =
        [
            "--preempt-abort", WriteExclusiveRegistrantsOnly,
            $"--param-rk={await HexKeyAsync(self, stop).ConfigureAwait(false)}",
            $"--param-sark={await HexKeyAsync(node, stop).ConfigureAwait(false)}",
        ];
        await OutAsync(lun, command, stop).ConfigureAwait(false);
    }

    private static List<ulong>? ParseKeys(string output)
    {
        var keys = output.Split('\n', StringSplitOptions.TrimEntries)
            .Where(line => line.StartsWith("0x", StringComparison.Ordinal))
            .Select(ReservationKeys.Parse).OfType<ulong>().ToList();
        var count = keys.Count.ToString(CultureInfo.InvariantCulture);
        return KeyCount().Match(output).Groups[1].Value.Replace("NO", "0", StringComparison.Ordinal) == count
            ? keys
            : null;
    }

    private static LunWriters? ParseReservation(string output) => ReservationType().Match(output) switch
    {
        { Success: true } type => type.Groups[1].Success ? LunWriters.Registrants : LunWriters.Holder,
        _ => output.Contains("NO reservation held", StringComparison.Ordinal) ? LunWriters.Everyone : null,
    };

    // A registration holds for one path, and sg_persist knows nothing of multipath.
    private List<string> PathsOf(string lun) => settings.IsFenceScsi && BlockDevice.At(lun) is { IsMultipath: true } map
        && map.Lower.Select(path => $"/dev/{path.KernelName}").ToList() is [_, ..] paths
            ? paths
            : [lun];

    private async Task<string> HexKeyAsync(NodeName node, CancellationToken stop) =>
        (await KeyOfAsync(node, stop).ConfigureAwait(false)).ToString("x", CultureInfo.InvariantCulture);

    private Task<string> InAsync(string lun, string report, CancellationToken stop) =>
        RunAsync(lun, settings.Flag("readonly") ? ["-i", "-y", report] : ["-i", report], "read", stop);

    private Task<string> OutAsync(string lun, string[] command, CancellationToken stop) =>
        RunAsync(lun, ["-o", .. command], $"run {command[0]} on", stop);

    private async Task<string> RunAsync(string lun, string[] arguments, string action, CancellationToken stop)
    {
        var command = new ToolCommand(
            Program, [.. settings.IsFenceScsi ? ["-n"] : Array.Empty<string>(), .. arguments, "-d", lun],
            settings.Timing.CallTimeout);
        try
        {
            var result = await tools.RunAsync(command, stop).ConfigureAwait(false);
            for (var attempt = 1; attempt < Attempts && result.Exit.Code == UnitAttention; attempt++)
                result = await tools.RunAsync(command, stop).ConfigureAwait(false);
            return result.Succeeded
                ? result.Output
                : throw new IOException(
                    $"{Program} could not {action} {lun}: {(result.TimedOut ? "it timed out" : result.LastWords)}");
        }
        catch (Exception e) when (e is ToolMissingException or Win32Exception)
        {
            throw new IOException(e.Message.TrimEnd('.'), e);
        }
    }

    [GeneratedRegex(@"\s(\d+|NO) registered reservation key")]
    private static partial Regex KeyCount();

    [GeneratedRegex(@"type ?[=:] (?:Write Exclusive|Exclusive Access)(, registrants only|, all registrants)?")]
    private static partial Regex ReservationType();
}
