using System.Text.RegularExpressions;
using AkkaHa.Devices.Inventory.Records;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Commands;

/// <summary>
/// The requests and replies between the VirtualDomain agent and libvirt during a start, as logged by libvirt's client
/// library (libvirt.org/logging.html). A <c>virsh</c> that is killed or times out exits like one that was refused. Only
/// this log shows that libvirt may still start the guest.
/// </summary>
internal sealed partial class LibvirtCallLog
{
    // A call of virsh writes about 3 KiB, and a start makes a few.
    private const int ReservedBytes = 256 * 1024;

    private readonly string _path;

    private LibvirtCallLog(string path) => _path = path;

    /// <summary>
    /// The log of a guest's start; null if it has none. A libvirt client fails if it cannot open the file, so an
    /// unknown command, which may switch users, gets no log. Libvirt also cannot take a path with a space.
    /// </summary>
    public static LibvirtCallLog? Of(ToolCommand start, GuestRecord record, string runDirectory) =>
        Path.GetFileName(start.Program).Contains("VirtualDomain", StringComparison.Ordinal)
        && !runDirectory.Any(char.IsWhiteSpace)
            ? new LibvirtCallLog(Path.GetFullPath(Path.Combine(runDirectory, record.Name + ".libvirt-calls")))
            : null;

    /// <summary>
    /// Empties the log before a start and preallocates it: libvirt silently drops lines that do not fit.
    /// </summary>
    /// <exception cref="IOException">The run directory is full.</exception>
    public void Begin()
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_path)!);
        File.OpenHandle(_path, FileMode.Create, FileAccess.Write, FileShare.ReadWrite, preallocationSize: ReservedBytes).Dispose();
    }

    /// <summary>
    /// Frees the space after the start. The file stays, since a missing one means an unanswered call.
    /// </summary>
    public void End()
    {
        // If this fails, the next start recreates it.
        BestEffort.Try(
            () => File.OpenHandle(_path, FileMode.Truncate, FileAccess.Write, FileShare.ReadWrite).Dispose());
    }

    public ToolCommand WrittenBy(ToolCommand start) => start with
    {
        Environment = new Dictionary<string, string?>(start.Environment)
        {
            ["LIBVIRT_LOG_FILTERS"] = "2:rpc.netclient",
            ["LIBVIRT_LOG_OUTPUTS"] = $"2:file:{_path}",
        },
    };

    /// <summary>Whether the log has a start request without a reply, or is unreadable.</summary>
    public bool MayLackAnswer()
    {
        try
        {
            return File.ReadLines(_path).Select(line => StartCall().Match(line)).Where(call => call.Success)
                .GroupBy(call => (call.Groups["thread"].Value, call.Groups["serial"].Value))
                .Any(call => call.Last().Groups["way"].Value != "RX");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return true;
        }
    }

    // Procedures of libvirt's remote protocol: 9 and 196 are 'virsh start', 10 is 'virsh create', 54 is 'virsh
    // restore'.
    [GeneratedRegex(@"^\S+ \S+ (?<thread>[0-9]+): .* RPC_CLIENT_MSG_(?<way>TX_QUEUE|RX): .* prog=536903814 vers=1 proc=(9|10|54|196) .* serial=(?<serial>[0-9]+)$")]
    private static partial Regex StartCall();
}
