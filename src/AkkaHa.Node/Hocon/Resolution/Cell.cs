using AkkaHa.Node.Hocon.Syntax;

namespace AkkaHa.Node.Hocon.Resolution;

/// <summary>
/// A field with all its assignments (layers), the latest last. A substitution that refers back to a field under
/// evaluation sees only the layers below the current one. That is how <c>path = ${path}":/bin"</c> works.
/// </summary>
internal sealed class Cell(string name, params List<Layer> layers)
{
    public string Name { get; } = name;

    public List<Layer> Layers { get; } = layers;

    /// <summary>The index of the layer being evaluated, or -1.</summary>
    public int Current { get; set; } = -1;

    /// <summary>How many fields were under evaluation when the evaluation of this one began.</summary>
    public int Depth { get; set; }

    public bool IsInProgress => Current >= 0;

    public bool IsEvaluated { get; set; }

    public Value? Result { get; set; }
}

/// <summary>
/// One assignment to a field: an expression, or a link to a field of a merged object. If a self-reference produced that
/// object (<c>IsLookedBack</c>), the linked field sees only that object, not the layers below this one.
/// </summary>
internal readonly record struct Layer(Expression? Expression, Cell? Link, bool IsLookedBack = false)
{
    /// <summary>Whether the syntax alone shows that this is not an object.</summary>
    public bool IsNonObject => Expression is not null && IsPlain(Expression);

    private static bool IsPlain(Expression expression) => expression switch
    {
        ScalarExpression or ArrayExpression or AppendExpression => true,
        ConcatenationExpression concatenation => concatenation.Parts.Any(IsPlain),
        _ => false,
    };
}
