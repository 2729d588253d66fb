
namespace AkkaHa.Node.Hocon.Syntax;

/// <summary>A value as it was written, before substitutions are resolved and objects merged.</summary>
internal abstract record Expression(SourcePosition Position);

internal sealed record ScalarExpression(HoconText Scalar) : Expression(Scalar.Position);

/// <summary>White space between two parts of a concatenation; it counts only between simple values.</summary>
internal sealed record WhitespaceExpression(SourcePosition Position, string Text) : Expression(Position);

internal sealed record ArrayExpression(SourcePosition Position, IReadOnlyList<Expression> Items) : Expression(Position);

internal sealed record ObjectExpression(SourcePosition Position, IReadOnlyList<Assignment> Assignments) : Expression(Position);

internal sealed record ConcatenationExpression(SourcePosition Position, IReadOnlyList<Expression> Parts) : Expression(Position);

/// <summary><c>+=</c> appends an item. <paramref name="Path"/> is the field's path; null inside a list.</summary>
internal sealed record AppendExpression(SourcePosition Position, Expression Item, IReadOnlyList<string>? Path)
    : Expression(Position);

/// <summary>
/// <c>${path}</c> or <c>${?path}</c>. In an included file the path is tried relative to the include first, then further
/// out, so there may be several <paramref name="Candidates"/>. The last is the path as written.
/// </summary>
internal sealed record ReferenceExpression(
    SourcePosition Position, IReadOnlyList<IReadOnlyList<string>> Candidates, bool IsOptional) : Expression(Position)
{
    public IReadOnlyList<string> Path => Candidates[^1];

    public override string ToString() => $"${{{(IsOptional ? "?" : "")}{PathExpression.Render(Path)}}}";
}

/// <summary>One field of an object literal. Duplicate keys stay separate until the resolver merges them.</summary>
internal sealed record Assignment(string Key, Expression Value);
