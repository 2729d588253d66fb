using System.Text;

namespace AkkaHa.Core.Tests;

/// <summary>
/// A test that reads like a log. The file repeats: comment lines (<c>#</c>), command lines, <c>----</c>, their output,
/// and an empty line.
/// </summary>
public static class TranscriptFile
{
    public static TheoryData<string> In(string folder) => [.. Directory.GetFiles(folder, "*.txt").Select(f => Path.GetFileName(f)).Order(StringComparer.Ordinal)];

    /// <summary>With AKKAHA_RERECORD=1 the file is rewritten, and the diff shows what changed.</summary>
    /// <param name="path">The file.</param>
    /// <param name="run">Runs one command, split into words, and returns its output lines.</param>
    public static void Check(string path, Func<string[], IEnumerable<string>> run)
    {
        var recorded = File.ReadAllText(path);
        var now = Replay(recorded, run);
        if (Environment.GetEnvironmentVariable("AKKAHA_RERECORD") == "1")
            File.WriteAllText(path, now);
        else
            Assert.Equal(recorded, now);
    }

    private static string Replay(string text, Func<string[], IEnumerable<string>> run)
    {
        var result = new StringBuilder();
        foreach (var block in text.Split("\n\n").Select(b => b.Trim('\n')).Where(b => b.Length > 0))
        {
            var input = block.Split('\n').TakeWhile(l => l != "----").ToArray();
            result.AppendJoin('\n', input).Append('\n');
            var commands = input.Where(l => !l.StartsWith('#')).ToArray();
            if (commands.Length > 0)
            {
                var lines = commands.SelectMany(c => run(c.Split(' ', StringSplitOptions.RemoveEmptyEntries))).ToList();
                result.Append("----\n").AppendJoin('\n', lines.Count == 0 ? ["ok"] : lines).Append('\n');
            }

            result.Append('\n');
        }

        return result.ToString().TrimEnd('\n') + "\n";
    }
}
