using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Diagnostics;

/// <summary>
/// Finds the words that a report contains in any case: those of the program's messages and of the shown settings.
/// </summary>
internal static class OwnWords
{
    private static readonly string[] Libraries =
    [
        "AkkaHa.Core", "AkkaHa.Protocol", "AkkaHa.Devices", "AkkaHa.Cluster", "AkkaHa.Node", "AkkaHa.Api", "akkaha",
        "Akka.Cluster", "Akka.Remote",
    ];

    /// <summary>Those of the candidates that are such words.</summary>
    public static HashSet<string> Among(IEnumerable<string> candidates, NodeSettings settings)
    {
        var words = candidates.Where(word => word.All(char.IsAsciiLetterOrDigit)).ToList();
        var shown = string.Join('\n', ReportedSettings.Lines(settings));
        HashSet<string> found = [.. words.Where(word => HasWord(shown, word))];
        if (words.Count == found.Count)
            return found;
        foreach (var program in Programs())
            found.UnionWith(words.Where(word => HasLiteral(program, word)));
        return found;
    }

    // .NET stores its strings as UTF-16, at any alignment.
    private static bool HasLiteral(byte[] program, string word) =>
        HasWord(MemoryMarshal.Cast<byte, char>(program), word)
        || HasWord(MemoryMarshal.Cast<byte, char>(program.AsSpan(1)), word);

    private static bool HasWord(ReadOnlySpan<char> text, string word) =>
        Regex.IsMatch(text, $"(?<![A-Za-z0-9]){word}(?![A-Za-z0-9])");

    private static IEnumerable<byte[]> Programs()
    {
        // A program that is a single file has no libraries beside it.
        var libraries = Libraries.Select(name => Path.Combine(AppContext.BaseDirectory, $"{name}.dll"));
        return libraries.Where(File.Exists).DefaultIfEmpty(Environment.ProcessPath!).Select(File.ReadAllBytes);
    }
}
