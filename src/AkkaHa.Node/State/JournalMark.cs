using System.Globalization;
using System.Text;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Node.State;

/// <summary>
/// Notes beside a journal how many records were committed to it. SQLite takes a damaged frame of its write-ahead log
/// for a torn write, and silently drops it with all later commits. The voter would forget what it has acknowledged.
/// </summary>
/// <remarks>
/// It is not flushed, so it costs a commit no time. After a power cut it may be too low, but never too high.
/// </remarks>
internal static class JournalMark
{
    /// <summary>The number of the last committed row; 0 if the mark is missing, damaged or of another file.</summary>
    public static long Read(string journal) =>
        BestEffort.ReadText(PathOf(journal)) is { } text
        && long.TryParse(text.Split(' ')[0], NumberStyles.None, CultureInfo.InvariantCulture, out var row)
        && text == Line(journal, row)
            ? row
            : 0;

    /// <summary>Overwrites it in place, which needs no space on a full disk.</summary>
    public static void Write(string journal, long row) => BestEffort.Try(() =>
    {
        StateFile.CreatePrivate(PathOf(journal));
        using var file = File.OpenHandle(PathOf(journal), FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        RandomAccess.Write(file, Encoding.ASCII.GetBytes(Line(journal, row)), 0);
    });

    /// <summary>Must precede the creation of a journal, which may reuse the inode of a deleted one.</summary>
    public static void Delete(string journal) => BestEffort.Delete(PathOf(journal));

    private static string PathOf(string journal) => journal + "-mark";

    private static string Line(string journal, long row) =>
        FormattableString.Invariant($"{row:D19} {Checksum.Of($"{row} {FileNumbers.Of(journal)?.Inode}"):x8}\n");
}
