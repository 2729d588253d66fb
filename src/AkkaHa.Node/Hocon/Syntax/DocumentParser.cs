
namespace AkkaHa.Node.Hocon.Syntax;

/// <summary>Parses a text into expressions, and replaces each include by the included fields.</summary>
internal sealed class DocumentParser
{
    private static readonly HashSet<TokenKind> EndsValue =
        [TokenKind.End, TokenKind.NewLine, TokenKind.Comma, TokenKind.ObjectEnd, TokenKind.ArrayEnd];

    private readonly TokenReader _tokens;
    private readonly IncludeScope _scope;

    /// <summary>The path of the current object in this text; null inside an array, whose items have no path.</summary>
    private IReadOnlyList<string>? _path = [];
    private int _depth;

    private DocumentParser(TokenReader tokens, IncludeScope scope)
    {
        _tokens = tokens;
        _scope = scope;
    }

    /// <summary>Parses the root object. An empty text is an empty object.</summary>
    /// <exception cref="HoconParserException">The text is not valid HOCON.</exception>
    public static ObjectExpression Parse(string text, IncludeScope scope) =>
        new DocumentParser(new TokenReader(Lexer.Read(text, scope.Source)), scope).ParseDocument();

    private ObjectExpression ParseDocument()
    {
        _tokens.SkipBlank();
        var first = _tokens.Current;
        var root = first.Kind == TokenKind.ObjectStart
            ? ParseObject()
            : new ObjectExpression(first.Position, ParseFields(TokenKind.End));
        _tokens.SkipBlank();
        if (_tokens.Current.Kind != TokenKind.End)
        {
            throw _tokens.Unexpected(first.Kind == TokenKind.ObjectStart
                ? $"expected the end of the text, because the '{first.Text}' of {first.Position} is closed"
                : "expected a key or the end of the text");
        }

        return root;
    }

    private ObjectExpression ParseObject()
    {
        Enter();
        var opener = _tokens.Take();
        var fields = ParseFields(TokenKind.ObjectEnd);
        _tokens.Close(opener, TokenKind.ObjectEnd, '}');
        _depth--;
        return new ObjectExpression(opener.Position, fields);
    }

    private List<Assignment> ParseFields(TokenKind end)
    {
        var fields = new List<Assignment>();
        _tokens.SkipBlank();
        while (_tokens.Current.Kind is not (TokenKind.End or TokenKind.ObjectEnd or TokenKind.ArrayEnd))
        {
            if (_tokens.Current.Kind == TokenKind.Comma)
                throw _tokens.Unexpected("expected a key");
            if (_tokens.Current is { Kind: TokenKind.Unquoted } word && IncludeStatement.Begins(word))
                fields.AddRange(Includes.Read(IncludeStatement.Read(_tokens), _scope, _path));
            else
                fields.Add(ParseField());
            SkipSeparator(end == TokenKind.End ? "a comma, a new line or the end of the text" : "a comma, a new line or '}'");
        }

        return fields;
    }

    private Assignment ParseField()
    {
        var start = _tokens.Current;
        var words = _tokens.TakeWhile(TokenKind.Unquoted, TokenKind.Quoted, TokenKind.Whitespace);
        if (words.Count == 0)
            throw _tokens.Unexpected("expected a key");
        var path = PathExpression.FromTokens(words, start.Position);

        var afterKey = _tokens.Current;
        _tokens.SkipBlank();
        var outer = _path;
        _path = _path?.Concat(path).ToList();
        Expression value;
        switch (_tokens.Current.Kind)
        {
            case TokenKind.ObjectStart:
                value = ParseValue();
                break;
            case TokenKind.Colon or TokenKind.Equal:
                _tokens.Take();
                _tokens.SkipBlank();
                value = ParseValue();
                break;
            case TokenKind.PlusEqual:
                var append = _tokens.Take();
                _tokens.SkipBlank();
                value = new AppendExpression(append.Position, ParseValue(), _scope.Absolute(_path));
                break;
            default:
                throw HoconParserException.At(
                    afterKey.Position,
                    $"expected ':', '=', '+=' or '{{' after the key {PathExpression.Render(path)}, found {afterKey.Describe()}.");
        }

        _path = outer;
        for (var i = path.Count - 1; i > 0; i--)
            value = new ObjectExpression(start.Position, [new Assignment(path[i], value)]);
        return new Assignment(path[0], value);
    }

    private ArrayExpression ParseArray()
    {
        Enter();
        var opener = _tokens.Take();
        var outer = _path;
        _path = null;
        var items = new List<Expression>();
        _tokens.SkipBlank();
        while (_tokens.Current.Kind is not (TokenKind.End or TokenKind.ArrayEnd or TokenKind.ObjectEnd))
        {
            items.Add(ParseValue());
            SkipSeparator("a comma, a new line or ']'");
        }

        _path = outer;
        _tokens.Close(opener, TokenKind.ArrayEnd, ']');
        _depth--;
        return new ArrayExpression(opener.Position, items);
    }

    /// <summary>Fields and items are separated by one comma, by new lines, or by both.</summary>
    private void SkipSeparator(string expected)
    {
        var separated = _tokens.SkipBlank();
        if (_tokens.Current.Kind == TokenKind.Comma)
        {
            _tokens.Take();
            _tokens.SkipBlank();
        }
        else if (!separated && !EndsValue.Contains(_tokens.Current.Kind))
        {
            throw _tokens.Unexpected($"expected {expected}");
        }
    }

    private Expression ParseValue()
    {
        var start = _tokens.Current.Position;
        var parts = new List<Expression>();
        while (!EndsValue.Contains(_tokens.Current.Kind))
        {
            parts.Add(_tokens.Current.Kind switch
            {
                TokenKind.Whitespace => new WhitespaceExpression(_tokens.Current.Position, _tokens.Take().Text),
                TokenKind.Unquoted => new ScalarExpression(
                    new HoconText(
                        _tokens.Current.Position, _tokens.Take().Text is var word and not "null" ? word : null)),
                TokenKind.Quoted => new ScalarExpression(new HoconText(_tokens.Current.Position, _tokens.Take().Text)),
                TokenKind.Substitution => Reference(_tokens.Take()),
                TokenKind.ObjectStart => ParseObject(),
                TokenKind.ArrayStart => ParseArray(),
                _ when parts.Count == 0 => throw _tokens.Unexpected("expected a value"),
                _ => throw _tokens.Unexpected(
                    "expected the end of the value",
                    " If that is part of the value, put the value in straight double quotes."),
            });
        }

        if (parts.Count > 0 && parts[^1] is WhitespaceExpression)
            parts.RemoveAt(parts.Count - 1);
        return parts.Count switch
        {
            0 => throw _tokens.Unexpected("expected a value"),
            1 => parts[0],
            _ => new ConcatenationExpression(start, parts),
        };
    }

    private ReferenceExpression Reference(Token token)
    {
        var inner = Lexer.Read(token.Text, _scope.Source);
        var words = inner.Take(inner.Count - 1).ToList();
        if (words.Find(w => w.Kind is not (TokenKind.Unquoted or TokenKind.Quoted or TokenKind.Whitespace)) is { } wrong)
            throw HoconParserException.At(
                token.Position, $"a substitution must be a path, but {token.Describe()} contains {wrong.Describe()}.");
        var path = PathExpression.FromTokens(words.Select(w => w with { Position = token.Position }), token.Position);
        return new ReferenceExpression(token.Position, _scope.Candidates(path), token.IsOptional);
    }

    private void Enter()
    {
        if (++_depth > HoconValue.MaxHeight)
            throw HoconParserException.At(
                _tokens.Current.Position,
                $"objects and lists are nested too deeply here: more than {HoconValue.MaxHeight} levels.");
    }
}
