namespace AkkaHa.Node.Hocon.Syntax;

/// <summary>
/// A position in a configuration. Lines and UTF-16 columns start at 1; line 0 marks a value from no text.
/// <paramref name="Source"/> is null for a string.
/// </summary>
internal readonly record struct SourcePosition(string? Source, int Line, int Column)
{
    public static SourcePosition None => default;

    public bool IsNone => this == None;

    /// <summary>Whether the source is a key of .NET's configuration.</summary>
    public bool IsKey => Line == 0 && Source is not null;

    public static SourcePosition OfKey(string key) => new(key, 0, 0);

    public override string ToString() => (Source, Line) switch
    {
        (null, 0) => "(no source)",
        (_, 0) => Source,
        (null, _) => string.Create(null, $"line {Line}, column {Column}"),
        _ => string.Create(null, $"{Source}:{Line}:{Column}"),
    };
}
