using System.Runtime.CompilerServices;
using AkkaHa.Node.Hocon.Syntax;

namespace AkkaHa.Node.Hocon.Resolution;

/// <summary>Resolves the substitutions of a document whose includes are read but not yet merged.</summary>
internal sealed class Resolver
{
    // Ample for thousands of fields. Without a limit, fields that all refer to each other would take forever.
    private const int MaxEvaluations = 1_000_000;

    private const int MaxDepth = 1_000;

    private readonly Func<string, string?> _environment;
    private readonly Concatenation _concatenation;
    private readonly Dictionary<ObjectExpression, ObjectFields> _opened = new(ReferenceEqualityComparer.Instance);
    private Value? _root;
    private int _depth;
    private int _evaluations;

    /// <summary>The depth of the outermost field that a self-reference has reached since the last reset.</summary>
    private int _lookedBackTo = int.MaxValue;

    private Resolver(Func<string, string?> environment)
    {
        _environment = environment;
        _concatenation = new Concatenation(e => Evaluate(e, null), Follow);
    }

    /// <summary>Replaces every substitution by its value, falling back to environment variables.</summary>
    /// <exception cref="HoconParserException">A substitution is undefined or cyclic.</exception>
    public static HoconObject Resolve(ObjectExpression root, Func<string, string?> environment)
    {
        var resolver = new Resolver(environment);
        var value = resolver.Open(root);
        resolver._root = value;
        return resolver.Finish(value).GetObject();
    }

    private HoconValue Finish(Value value)
    {
        var finished = Finished(value);
        if (finished.Height > HoconValue.MaxHeight)
            throw HoconParserException.At(
                value.Position,
                $"objects and lists are nested too deeply here: more than {HoconValue.MaxHeight} levels.");
        return finished.Size <= HoconValue.MaxSize
            ? finished
            : throw HoconParserException.At(
                value.Position, $"the substitutions here expand to more than {HoconValue.MaxSize} values.");
    }

    private HoconValue Finished(Value value) => value switch
    {
        ScalarValue scalar => scalar.Text,
        ArrayValue array => array.Resolved ??= new HoconList(array.Position, array.Items.Select(Finish).ToList()),
        ObjectValue obj => new HoconObject(obj.Position, obj.Shared.Resolved ??= FinishFields(obj.Shared), obj.HidesLower),
        _ => throw new InvalidOperationException($"{value.GetType()} is not a value."),
    };

    private OrderedDictionary<string, HoconValue> FinishFields(ObjectFields shared)
    {
        EnsureDepth(shared.Position);
        if (shared.IsBeingResolved)
            throw HoconParserException.At(
                shared.Position, "a substitution inside this object refers to the object itself, which is a cycle.");
        shared.IsBeingResolved = true;
        var fields = new OrderedDictionary<string, HoconValue>();
        foreach (var (key, cell) in shared.Cells)
        {
            if (Evaluate(cell) is { } field)
                fields[key] = Finish(field);
        }

        shared.IsBeingResolved = false;
        return fields;
    }

    private Value? Evaluate(Cell cell)
    {
        if (cell.IsEvaluated)
            return cell.Result;
        var outer = _lookedBackTo;
        _lookedBackTo = int.MaxValue;
        cell.Depth = _depth++;
        var result = Evaluate(cell, cell.Layers.Count);
        _depth--;

        // A result that saw an earlier value of an outer field is valid only for this evaluation, so it is not cached.
        if (_lookedBackTo >= cell.Depth)
            (cell.Result, cell.IsEvaluated, _lookedBackTo) = (result, true, outer);
        else
            _lookedBackTo = Math.Min(_lookedBackTo, outer);
        return result;
    }

    /// <summary>The value of the field's lowest <paramref name="count"/> layers.</summary>
    private Value? Evaluate(Cell cell, int count)
    {
        if (count == 0)
            return null;
        var (expression, link, isLookedBack) = cell.Layers[count - 1];
        var outer = cell.Current;
        cell.Current = count - 1;
        try
        {
            var top = link is null ? Evaluate(expression!, cell) : Follow(link);
            if (isLookedBack && top is ObjectValue obj)
                top = obj.Referenced(isLookedBack);
            return Merge(top, cell, count - 1);
        }
        finally
        {
            cell.Current = outer;
        }
    }

    private Value? Follow(Cell cell) => cell.IsInProgress ? LookBack(cell).Value : Evaluate(cell);

    /// <summary>
    /// The value that a field under evaluation had before its current layer, and whether that value hides all lower
    /// layers.
    /// </summary>
    private (Value? Value, bool IsAll) LookBack(Cell cell)
    {
        _lookedBackTo = Math.Min(_lookedBackTo, cell.Depth);
        var current = cell.Current;
        var layer = cell.Layers[current];
        if (layer.Link is not { IsInProgress: true } link)
            return (Evaluate(cell, current), false);
        var (value, isAll) = LookBack(link);
        return isAll || layer.IsLookedBack ? (value, true) : (Merge(value, cell, current), false);
    }

    /// <summary>
    /// Merges a value over the field's lowest <paramref name="count"/> layers. Hidden layers are not evaluated, so
    /// their errors are ignored.
    /// </summary>
    private Value? Merge(Value? top, Cell cell, int count)
    {
        if (top is null)
            return Evaluate(cell, count);
        if (top is not ObjectValue { HidesLower: false } obj || count == 0)
            return top;
        if (cell.Layers[count - 1].IsNonObject)
            return obj.WithoutLower();
        return Evaluate(cell, count) is { } lower ? obj.Over(lower) : obj;
    }

    // The cell is the field being assigned; null for the root, array items and parts of a concatenation.
    private Value? Evaluate(Expression expression, Cell? cell)
    {
        EnsureDepth(expression.Position);
        if (++_evaluations > MaxEvaluations)
            throw HoconParserException.At(
                expression.Position,
                "the substitutions of this configuration refer to each other too often to be resolved.");
        return expression switch
        {
            ScalarExpression scalar => new ScalarValue(scalar.Scalar),
            ArrayExpression array =>
                new ArrayValue(array.Position, array.Items.Select(i => Evaluate(i, null)).OfType<Value>().ToList()),
            ObjectExpression obj => Open(obj),
            ReferenceExpression reference => Substitute(reference),
            ConcatenationExpression concatenation => _concatenation.Join(concatenation),
            AppendExpression append => Append(append, cell!),
            _ => throw new InvalidOperationException($"{expression.GetType()} has no value of its own."),
        };
    }

    /// <summary>The value of an object literal. Its fields are cached, so that self-references are detected.</summary>
    private ObjectValue Open(ObjectExpression expression)
    {
        if (_opened.TryGetValue(expression, out var opened))
            return new ObjectValue(opened);
        var fields = new OrderedDictionary<string, Cell>();
        foreach (var (key, value) in expression.Assignments)
        {
            if (fields.TryGetValue(key, out var cell))
                cell.Layers.Add(new Layer(value, null));
            else
                fields[key] = new Cell(key, new Layer(value, null));
        }

        return new ObjectValue(_opened[expression] = new ObjectFields(expression.Position, fields));
    }

    private ArrayValue Append(AppendExpression append, Cell cell)
    {
        var item = Evaluate(append.Item, null);
        IReadOnlyList<Value> added = item is null ? [] : [item];
        var before = append.Path is null ? LookBack(cell).Value : Find(append.Path).Value;
        if (before is null)
            return new ArrayValue(append.Position, added);
        return _concatenation.AsList(before) is { } items
            ? new ArrayValue(before.Position, [.. items, .. added])
            : throw HoconParserException.At(
                append.Position, $"'+=' appends to a list, but {cell.Name} is not a list ({before.Position}).");
    }

    private Value? Substitute(ReferenceExpression reference)
    {
        var leadsBack = false;
        foreach (var path in reference.Candidates)
        {
            var (found, isSelfReference) = Find(path);
            leadsBack |= isSelfReference;
            if (found is not null)
                return found is ObjectValue obj ? obj.Referenced(isSelfReference) : found;
        }

        // The specification treats an empty variable as unset.
        if (_environment(string.Join('.', reference.Path)) is { Length: > 0 } variable)
            return new ScalarValue(new HoconText(reference.Position, variable));
        if (reference.IsOptional)
            return null;
        throw HoconParserException.At(reference.Position, leadsBack
            ? $"{reference} refers to its own field, which has no earlier value."
            : $"{reference} has no value: neither this configuration nor the environment has {PathExpression.Render(reference.Path)}. Set it, or write ${{?...}} if it may be missing.");
    }

    private (Value? Value, bool IsSelfReference) Find(IReadOnlyList<string> path)
    {
        var (current, isSelfReference) = (_root, false);
        foreach (var key in path)
        {
            if (current is not ObjectValue obj || !obj.Fields.TryGetValue(key, out var cell))
                return (null, isSelfReference);
            isSelfReference |= cell.IsInProgress;
            current = Follow(cell);
        }

        return (current, isSelfReference);
    }

    private void EnsureDepth(SourcePosition position)
    {
        if (_depth > MaxDepth || !RuntimeHelpers.TryEnsureSufficientExecutionStack())
            throw HoconParserException.At(position, "substitutions or objects are nested too deeply here.");
    }
}
