namespace AkkaHa.Node.Hocon.Syntax;

/// <summary>A cursor over tokens that reports errors at its position.</summary>
internal sealed class TokenReader(IReadOnlyList<Token> tokens)
{
    private int _next;

    public Token Current => tokens[_next];

    /// <summary>Consumes the current token, unless it is the end.</summary>
    public Token Take() => Current.Kind == TokenKind.End ? Current : tokens[_next++];

    public List<Token> TakeWhile(params ReadOnlySpan<TokenKind> kinds)
    {
        var taken = new List<Token>();
        while (kinds.Contains(Current.Kind))
            taken.Add(Take());
        return taken;
    }

    /// <summary>Skips white space and line breaks. Returns whether there was a line break.</summary>
    public bool SkipBlank()
    {
        var newLine = false;
        while (Current.Kind is TokenKind.Whitespace or TokenKind.NewLine)
            newLine |= Take().Kind == TokenKind.NewLine;
        return newLine;
    }

    /// <summary>Consumes the closing bracket. A missing one is reported at the opening bracket.</summary>
    public void Close(Token opener, TokenKind closer, char text)
    {
        if (Current.Kind == TokenKind.End)
            throw HoconParserException.At(opener.Position, $"the '{opener.Text}' that opens here is never closed by '{text}'.");
        if (Current.Kind != closer)
            throw Unexpected($"expected '{text}' to close the '{opener.Text}' of {opener.Position}");
        Take();
    }

    public HoconParserException Unexpected(string expected, string advice = "") =>
        HoconParserException.At(Current.Position, $"{expected}, found {Current.Describe()}.{advice}");
}
