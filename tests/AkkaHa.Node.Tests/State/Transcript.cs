using System.Collections.Immutable;

namespace AkkaHa.Node.Tests.State;

/// <summary>The output of a released version's commands: each <c>$ command</c>, followed by its lines.</summary>
internal sealed class Transcript(string text)
{
    private readonly ImmutableDictionary<string, ImmutableList<string>> _answers = text.Split("$ ", StringSplitOptions.RemoveEmptyEntries)
        .Select(part => part.Split('\n'))
        .ToImmutableDictionary(lines => lines[0], lines => lines.Skip(1).Where(line => line.Trim().Length > 0).ToImmutableList());

    public ImmutableList<string> Lines(string command) => _answers[command];

    /// <summary>The rows of the table whose first column has that name, cell by cell.</summary>
    public IEnumerable<string[]> Rows(string command, string firstColumn)
    {
        var lines = Lines(command);
        var heading = lines.FindIndex(line => line.StartsWith($"  {firstColumn} ", StringComparison.Ordinal));
        var starts = Enumerable.Range(2, lines[heading].Length - 2).Where(i => lines[heading][i] != ' ' && lines[heading][(i - 2)..i] == "  ").ToList();
        return lines.Skip(heading + 2).TakeWhile(line => line.StartsWith("  ", StringComparison.Ordinal))
            .Select(line => starts.Select((from, i) => Cell(line, from, i + 1 < starts.Count ? starts[i + 1] : int.MaxValue)).ToArray());
    }

    private static string Cell(string line, int from, int to) => from < line.Length ? line[from..Math.Min(to, line.Length)].Trim() : "";
}
