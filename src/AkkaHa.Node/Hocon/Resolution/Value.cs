using AkkaHa.Node.Hocon.Syntax;

namespace AkkaHa.Node.Hocon.Resolution;

/// <summary>A partly evaluated value. Fields are evaluated lazily, so an object may refer to its own fields.</summary>
internal abstract class Value
{
    public abstract SourcePosition Position { get; }
}

internal sealed class ScalarValue(HoconText node) : Value
{
    public HoconText Text { get; } = node;

    public override SourcePosition Position => Text.Position;
}

internal sealed class ArrayValue(SourcePosition position, IReadOnlyList<Value> items) : Value
{
    public override SourcePosition Position { get; } = position;

    public IReadOnlyList<Value> Items { get; } = items;

    /// <summary>The cached result of resolving all items.</summary>
    public HoconList? Resolved { get; set; }
}

/// <summary>The fields of an object, shared by all references to it.</summary>
internal sealed class ObjectFields(SourcePosition position, OrderedDictionary<string, Cell> cells)
{
    public SourcePosition Position { get; } = position;

    public OrderedDictionary<string, Cell> Cells { get; } = cells;

    /// <summary>The cached result of resolving all fields.</summary>
    public OrderedDictionary<string, HoconValue>? Resolved { get; set; }

    public bool IsBeingResolved { get; set; }
}

/// <param name="shared">The fields.</param>
/// <param name="hidesLower">Whether it overrides a non-object, which cleared the field.</param>
/// <param name="isLookedBack">Whether it is a field's earlier value, reached by a self-reference.</param>
internal sealed class ObjectValue(ObjectFields shared, bool hidesLower = false, bool isLookedBack = false) : Value
{
    private readonly bool _isLookedBack = isLookedBack;

    public override SourcePosition Position => Shared.Position;

    public ObjectFields Shared { get; } = shared;

    public OrderedDictionary<string, Cell> Fields => Shared.Cells;

    public bool HidesLower { get; } = hidesLower;

    /// <summary>This object as the value of a substitution, where it no longer hides lower layers.</summary>
    public ObjectValue Referenced(bool isLookedBack) => new(Shared, hidesLower: false, isLookedBack);

    /// <summary>This object as the override of a non-object.</summary>
    public ObjectValue WithoutLower() => new(Shared, hidesLower: true, _isLookedBack);

    /// <summary>Merges this object over a lower value of the same field.</summary>
    public ObjectValue Over(Value lower)
    {
        if (HidesLower)
            return this;
        if (lower is not ObjectValue below)
            return WithoutLower();
        var merged = new OrderedDictionary<string, Cell>();
        foreach (var (key, cell) in below.Fields)
            merged[key] = new Cell(cell.Name, below.LayerOf(cell));
        foreach (var (key, cell) in Fields)
        {
            if (merged.TryGetValue(key, out var existing))
                existing.Layers.Add(LayerOf(cell));
            else
                merged[key] = new Cell(cell.Name, LayerOf(cell));
        }

        return new ObjectValue(new ObjectFields(Position, merged), below.HidesLower);
    }

    private Layer LayerOf(Cell cell) => new(null, cell, _isLookedBack);
}
