namespace AkkaHa.Core.Model;

/// <summary>Keeps other people's text from controlling a terminal, or from posing as a line of its own.</summary>
internal static class Printable
{
    public static bool Is(string text) => !text.Any(IsControl);

    /// <summary>Replaces line breaks and tabs by spaces, and other control characters by U+FFFD.</summary>
    public static string Line(string text) => Is(text)
        ? text
        : string.Concat(text.Select(c => !IsControl(c) ? c : char.IsWhiteSpace(c) ? ' ' : '\uFFFD'));

    /// <summary>The same for each line of a message that may have several.</summary>
    public static string Lines(string text) => string.Join('\n', text.Split('\n').Select(Line));

    // Also Unicode's line separators, and the characters that reorder the text after them.
    private static bool IsControl(char c) =>
        char.IsControl(c) || c is (>= '\u2028' and <= '\u202E') or (>= '\u2066' and <= '\u2069');
}
