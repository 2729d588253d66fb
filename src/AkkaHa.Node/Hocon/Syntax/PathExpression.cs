using System.Text;

namespace AkkaHa.Node.Hocon.Syntax;

/// <summary>Keys with dots: <c>a.b</c> is two elements, <c>"a.b"</c> is one.</summary>
internal static class PathExpression
{
    /// <summary>Splits quoted, unquoted and white space tokens into the elements of a path.</summary>
    /// <exception cref="HoconParserException">The path is empty or has an empty element.</exception>
    public static List<string> FromTokens(IEnumerable<Token> tokens, SourcePosition position)
    {
        var words = tokens.SkipWhile(t => t.Kind == TokenKind.Whitespace).Reverse()
            .SkipWhile(t => t.Kind == TokenKind.Whitespace).Reverse().ToList();
        if (words.Count == 0)
            throw HoconParserException.At(position, "expected a key, found nothing.");

        var path = new List<string>();
        var element = new StringBuilder();
        var hasQuotes = false;
        var at = position;

        void Close()
        {
            if (element.Length == 0 && !hasQuotes)
                throw HoconParserException.At(
                    at,
                    "a path may not start or end with a dot, nor have two dots in a row. Quote the key if the dot belongs to it.");
            path.Add(element.ToString());
            element.Clear();
            hasQuotes = false;
        }

        foreach (var word in words)
        {
            at = word.Position;
            if (word.Kind == TokenKind.Quoted)
            {
                element.Append(word.Text);
                hasQuotes = true;
                continue;
            }

            var parts = word.Text.Split('.');
            for (var i = 0; i < parts.Length; i++)
            {
                if (i > 0)
                    Close();
                element.Append(parts[i]);
            }
        }

        Close();
        return path;
    }

    public static string Render(IEnumerable<string> path) => string.Join('.', path.Select(Render));

    private static string Render(string key) =>
        key.Length > 0 && key != "include" && key.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_') ? key : $"\"{key}\"";
}
