using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Starts;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Guard;

/// <summary>The files that a node's daemon shares with its start guard.</summary>
/// <param name="DataDirectory">Holds the list of managed guests, which must survive a reboot.</param>
/// <param name="RunDirectory">Holds the socket and the pending starts.</param>
internal sealed record GuardFiles(string DataDirectory, string RunDirectory)
{
    /// <summary>The list: one line per guest, with its id, its UUID and its percent-encoded disks.</summary>
    public string List => Path.Combine(DataDirectory, "guarded-guests");

    /// <summary>Where the daemon answers the guard.</summary>
    public string Socket => Path.Combine(RunDirectory, "guard.sock");

    /// <summary>Reads the list; empty if there is none.</summary>
    /// <exception cref="FormatException">The file is damaged.</exception>
    public ImmutableList<GuardEntry> ReadList() => File.Exists(List) ? [.. File.ReadAllLines(List).Select(Parse)] : [];

    public void WriteList(IEnumerable<GuardEntry> entries) => DurableFile.Replace(List, string.Concat(
        entries.Select(e => $"{e.Id} {e.Uuid}{string.Concat(e.Disks.Select(d => " " + Uri.EscapeDataString(d)))}\n")));

    /// <summary>Asks the daemon whether an installed guard works.</summary>
    public async Task<Finding> VerifyAsync() =>
        await GuardSocket.AskAsync(Socket, GuardSocket.Status).ConfigureAwait(false) is { } reason
            ? new(false, $"The start guard is installed, but not verified. {reason}") { IsOpen = true }
            : new(false, "The start guard is active.");

    /// <summary>Quotes a word for a hook's shell script.</summary>
    public static string Quoted(string word) => $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    private GuardEntry Parse(string line) => line.Split(' ') is [var id, var uuid, .. var disks]
        ? new GuardEntry(ResourceId.Parse(id), Guid.Parse(uuid), [.. disks.Select(d => Uri.UnescapeDataString(d))])
        : throw new FormatException($"{List} is damaged. A running daemon rewrites it.");
}
