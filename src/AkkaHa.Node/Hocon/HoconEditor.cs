using System.Collections.Immutable;
using AkkaHa.Node.Hocon.Syntax;

namespace AkkaHa.Node.Hocon;

/// <summary>A field or list item in a text. The path of an item ends with its own text.</summary>
internal sealed record HoconSpan(ImmutableList<string> Path, int Start, int ValueStart, int End);

/// <summary>Changes parts of a HOCON text, and keeps its comments and layout.</summary>
internal sealed class HoconEditor
{
    private readonly string _text;
    private readonly IReadOnlyList<Token> _tokens;
    private readonly int[] _lineStarts;
    private readonly List<HoconSpan> _spans = [];
    private int _next;

    /// <exception cref="HoconParserException">The text has an invalid token or key.</exception>
    public HoconEditor(string text, string source)
    {
        (_text, _tokens) = (text, Lexer.Read(text, source));
        _lineStarts = [0, .. text.Index().Where(c => c.Item == '\n').Select(c => c.Index + 1)];
        ReadEntries([], isList: false, depth: 0);
    }

    public IEnumerable<HoconSpan> Spans => _spans.OrderBy(span => span.Start);

    private TokenKind Kind => _tokens[_next].Kind;

    private bool IsAtClose => Kind is TokenKind.End or TokenKind.ObjectEnd or TokenKind.ArrayEnd;

    private int Offset => _lineStarts[_tokens[_next].Position.Line - 1] + _tokens[_next].Position.Column - 1;

    public string ValueOf(HoconSpan span) => _text[span.ValueStart..span.End];

    /// <summary>Replaces each value for which the function returns non-null.</summary>
    public string Replace(Func<HoconSpan, string?> newValue) => Edit(
        from span in Spans let value = newValue(span) where value is not null select (span.ValueStart, span.End, value));

    public string Remove(Func<ImmutableList<string>, bool> isRemoved) =>
        Edit(Spans.Where(span => isRemoved(span.Path)).Select(Removal));

    // Also removes the comma, which may follow on a later line, and the line if it becomes empty.
    private (int Start, int End, string Value) Removal(HoconSpan span)
    {
        var end = _text.Length - _text.AsSpan(span.End).TrimStart().Length;
        end = _text.AsSpan(end).StartsWith(',') ? end + 1 : span.End;
        var before = _text.AsSpan(0, span.Start).TrimEnd(" \t");
        var after = _text.AsSpan(end).TrimStart(" \t\r");
        return before is [] or [.., '\n'] && after.StartsWith('\n')
            ? (before.Length, _text.Length - after.Length + 1, "")
            : (span.Start, end, "");
    }

    private string Edit(IEnumerable<(int Start, int End, string Value)> edits)
    {
        var (result, copied) = (new System.Text.StringBuilder(), 0);
        foreach (var (start, end, value) in edits)
        {
            if (start < copied)
                continue;
            result.Append(_text, copied, start - copied).Append(value);
            copied = end;
        }

        return result.Append(_text.AsSpan(copied)).ToString();
    }

    private void ReadEntries(ImmutableList<string> parent, bool isList, int depth)
    {
        if (depth > HoconValue.MaxHeight)
            throw HoconParserException.At(_tokens[_next].Position, "this is nested too deeply.");
        while (true)
        {
            Skip(TokenKind.Whitespace, TokenKind.NewLine, TokenKind.Comma);
            if (IsAtClose)
                return;
            var start = Offset;
            var path = isList ? parent.Add(_tokens[_next].Text) : parent.AddRange(ReadKey());
            _spans.Add(new(path, start, Offset, ReadValue(path, depth)));
        }
    }

    private List<string> ReadKey()
    {
        var first = _tokens[_next];
        if (first is { Kind: TokenKind.Unquoted, Text: "include" })
            return [first.Text];
        var words = Skip(TokenKind.Unquoted, TokenKind.Quoted, TokenKind.Whitespace);
        Skip(TokenKind.Whitespace, TokenKind.NewLine, TokenKind.Equal, TokenKind.Colon, TokenKind.PlusEqual);
        return words.Count == 0 ? [] : PathExpression.FromTokens(words, first.Position);
    }

    private int ReadValue(ImmutableList<string> path, int depth)
    {
        var end = Offset;
        while (!IsAtClose && Kind is not (TokenKind.NewLine or TokenKind.Comma))
        {
            var kind = Kind;
            if (kind is TokenKind.ObjectStart or TokenKind.ArrayStart)
            {
                _next++;
                ReadEntries(path, kind == TokenKind.ArrayStart, depth + 1);
            }

            if (Kind == TokenKind.End)
                break;
            end = kind == TokenKind.Whitespace ? end : _tokens[_next].End;
            _next++;
        }

        return end;
    }

    private List<Token> Skip(params TokenKind[] kinds)
    {
        var skipped = new List<Token>();
        while (kinds.Contains(Kind))
            skipped.Add(_tokens[_next++]);
        return skipped;
    }
}
