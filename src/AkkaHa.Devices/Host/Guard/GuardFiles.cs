using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Starts;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Host.Guard;

/// <summary>The files that a node's daemon shares with its start guard.</summary>
/// <param name="DataDirectory">Holds the list of managed guests, which must survive a reboot.</param>
/// <param name="RunDirectory">Holds the socket and the pending starts.</param>
internal sealed record GuardFiles(string DataDirectory, string RunDirectory)
{
    /// <summary>The list: one line per guest, with its id, its UUID and its percent-encoded disks.</summary>
    public string List => Path.Combine(DataDirectory, "guarded-guests");

    /// <summary>Where the daemon answers the guard.</summary>
    public string Socket => Path.Combine(RunDirectory, "guard.sock");

    /// <summary>Whether this boot has received the list. A host that has never had one has never been a node.</summary>
    public bool IsListCurrent =>
        !File.Exists(List) || (File.Exists(Receipt) && File.ReadAllText(Receipt) == ThisBoot && !IsListDamaged);

    public bool IsListDamaged => File.Exists(List) && CheckedFile.ReadBytes(List) is null;

    /// <summary>The paths of the shared storages, as the daemon last knew them; any path if that is damaged.</summary>
    public IReadOnlyList<string> SharedDirectories =>
        File.Exists(Shares) ? [.. (CheckedFile.ReadLines(Shares) ?? ["/"]).Select(Uri.UnescapeDataString)] : [];

    private string Shares => Path.Combine(DataDirectory, "guarded-storages");

    private string Receipt => Path.Combine(RunDirectory, "guard-list-received");

    // A container keeps the kernel's boot id, but not its init process.
    private static string ThisBoot => FormattableString.Invariant(
        $"{File.ReadAllText(HostFacts.KernelBootIdFile).Trim()} {ProcessStat.Read(1)?.StartTicks}");

    /// <summary>Reads the list; empty if there is none.</summary>
    /// <exception cref="FormatException">The file is damaged.</exception>
    public ImmutableList<GuardEntry> ReadList() =>
        File.Exists(List) ? [.. (CheckedFile.ReadLines(List) ?? throw Damaged()).Select(Parse)] : [];

    /// <summary>Stores a list that the CRM has just sent.</summary>
    public void WriteList(IEnumerable<GuardEntry> entries)
    {
        var text = string.Concat(entries.Select(
            e => $"{e.Id} {e.Uuid}{string.Concat(e.Disks.Select(d => " " + Uri.EscapeDataString(d)))}\n"));
        AtomicFile.Write(List, text, FileStyle.Checked);
        Directory.CreateDirectory(RunDirectory);
        AtomicFile.Write(Receipt, ThisBoot);
    }

    public void WriteSharedDirectories(IReadOnlyList<string> paths)
    {
        if (!paths.SequenceEqual(SharedDirectories))
            AtomicFile.Write(
                Shares, string.Concat(paths.Select(path => Uri.EscapeDataString(path) + "\n")), FileStyle.Checked);
    }

    /// <summary>Asks the daemon whether an installed guard works.</summary>
    public async Task<Finding> VerifyAsync() =>
        await GuardSocket.AskAsync(Socket, GuardSocket.Status).ConfigureAwait(false) is { } reason
            ? new(false, $"The start guard is installed, but not verified. {reason}") { IsOpen = true }
            : new(false, "The start guard is active.");

    /// <summary>Quotes a word for a hook's shell script.</summary>
    public static string Quoted(string word) => $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    private GuardEntry Parse(string line) => line.Split(' ') is [var id, var uuid, .. var disks]
        ? new GuardEntry(ResourceId.Parse(id), Guid.Parse(uuid), [.. disks.Select(d => Uri.UnescapeDataString(d))])
        : throw Damaged();

    private FormatException Damaged() => new($"{List} is damaged. A running daemon rewrites it.");
}
