using System.Text.RegularExpressions;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors.Commands;

/// <summary>
/// What the agent VirtualDomain has asked libvirt during a start, and what libvirt has answered. Libvirt's client library writes it (libvirt.org/logging.html). A <c>virsh</c>
/// that is killed, or gives up on a silent libvirt, ends like one that was refused: only this log shows that libvirt may still start the guest.
/// </summary>
internal sealed partial class LibvirtCallLog
{
    // A call of virsh writes about 3 KiB, and a start makes a few.
    private const int Room = 256 * 1024;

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

    /// <summary>Makes it empty before the start, and takes the room that it needs: libvirt drops the lines that do not fit, and says nothing.</summary>
    /// <exception cref="IOException">The run directory has no room for it.</exception>
    public void Begin()
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_path)!);
        File.OpenHandle(_path, FileMode.Create, FileAccess.Write, FileShare.ReadWrite, preallocationSize: Room).Dispose();
    }

    /// <summary>Gives the room back when the start is over. The file stays, since a missing one stands for a call without an answer.</summary>
    public void End()
    {
        try
        {
            File.OpenHandle(_path, FileMode.Truncate, FileAccess.Write, FileShare.ReadWrite).Dispose();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The next start makes it anew.
        }
    }

    /// <summary>The command, told to write the log.</summary>
    public ToolCommand WrittenBy(ToolCommand start) => start with
    {
        Environment = new Dictionary<string, string?>(start.Environment) { ["LIBVIRT_LOG_FILTERS"] = "2:rpc.netclient", ["LIBVIRT_LOG_OUTPUTS"] = $"2:file:{_path}" },
    };

    /// <summary>Whether a start was asked for that libvirt has not answered. A log that cannot be read is no good news.</summary>
    public bool MayLackAnswer()
    {
        try
        {
            return File.ReadLines(_path).Select(line => StartCall().Match(line)).Where(call => call.Success)
                .GroupBy(call => (call.Groups["thread"].Value, call.Groups["serial"].Value)).Any(call => call.Last().Groups["way"].Value != "RX");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return true;
        }
    }

    // Of libvirt's remote protocol: 9 and 196 are 'virsh start', 10 is 'virsh create', 54 is 'virsh restore'.
    [GeneratedRegex(@"^\S+ \S+ (?<thread>[0-9]+): .* RPC_CLIENT_MSG_(?<way>TX_QUEUE|RX): .* prog=536903814 vers=1 proc=(9|10|54|196) .* serial=(?<serial>[0-9]+)$")]
    private static partial Regex StartCall();
}
