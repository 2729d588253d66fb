using System.Globalization;
using System.Text.RegularExpressions;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors.Commands;

/// <summary>
/// What the agent VirtualDomain has asked libvirt during a start, and what libvirt has answered. Libvirt's client library writes it (libvirt.org/logging.html). A <c>virsh</c>
/// that is killed, or gives up on a silent libvirt, ends like one that was refused: only this log shows that libvirt may still start the guest.
/// </summary>
internal sealed partial class LibvirtCallLog
{
    private readonly string _path;

    private LibvirtCallLog(string path) => _path = path;

    /// <summary>
    /// The log of a guest's start; null where it has none. Every client of libvirt fails that cannot open the file, so a command of which we know nothing gets none: it may
    /// change its user. Nor can libvirt be given a path with a space.
    /// </summary>
    public static LibvirtCallLog? Of(ToolCommand start, GuestRecord record, string runDirectory) =>
        Path.GetFileName(start.Program).Contains("VirtualDomain", StringComparison.Ordinal) && !runDirectory.Any(char.IsWhiteSpace)
            ? new LibvirtCallLog(Path.GetFullPath(Path.Combine(runDirectory, record.Name + ".libvirt-calls")))
            : null;

    /// <summary>When the newest start was asked for that has no answer in a log; null if all have one.</summary>
    public static DateTimeOffset? Unanswered(IEnumerable<string> lines)
    {
        var open = new Dictionary<string, DateTimeOffset>();
        foreach (var call in lines.Select(line => StartCall().Match(line)).Where(call => call.Success))
        {
            var id = $"{call.Groups["thread"]} {call.Groups["serial"]}";
            if (call.Groups["way"].Value == "RX")
                open.Remove(id);
            else if (DateTimeOffset.TryParseExact(call.Groups["time"].Value, "yyyy-MM-dd HH:mm:ss.fff", CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var asked))
                open[id] = asked;
        }

        return open.Count == 0 ? null : open.Values.Max();
    }

    /// <summary>Makes it empty, before the start.</summary>
    public void Begin()
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_path)!);
        File.WriteAllText(_path, "");
    }

    /// <summary>The command, told to write the log.</summary>
    public ToolCommand WrittenBy(ToolCommand start) => start with
    {
        Environment = new Dictionary<string, string?>(start.Environment) { ["LIBVIRT_LOG_FILTERS"] = "2:rpc.netclient", ["LIBVIRT_LOG_OUTPUTS"] = $"2:file:{_path}" },
    };

    /// <summary>When a start was asked for that libvirt has not answered; null if there is none.</summary>
    /// <param name="ifLost">The answer where the log cannot be read: that is no good news.</param>
    public DateTimeOffset? Unanswered(Func<DateTimeOffset> ifLost)
    {
        try
        {
            return Unanswered(File.ReadAllLines(_path));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return ifLost();
        }
    }

    // 10 is DOMAIN_CREATE_XML and 54 is DOMAIN_RESTORE of libvirt's remote protocol: 'virsh create' and 'virsh restore'.
    [GeneratedRegex(@"^(?<time>[-0-9]+ [:.0-9]+)\+0000: (?<thread>[0-9]+): .* RPC_CLIENT_MSG_(?<way>TX_QUEUE|RX): .* prog=536903814 vers=1 proc=(10|54) .* serial=(?<serial>[0-9]+)$")]
    private static partial Regex StartCall();
}
