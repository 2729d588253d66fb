namespace AkkaHa.Node.Hocon;

/// <summary>A parsed configuration: all or part of a node's settings.</summary>
internal sealed class Config
{
    internal Config(HoconObject value, SourceInfo? sourceInfo = null)
    {
        Value = value;
        SourceInfo = sourceInfo ?? SourceInfo.Empty;
    }

    internal HoconObject Value { get; }

    internal SourceInfo SourceInfo { get; }

    /// <summary>Fills in missing values from a fallback. Objects are merged field by field.</summary>
    public Config WithFallback(Config fallback)
    {
        ArgumentNullException.ThrowIfNull(fallback);
        return new Config(Value.Over(fallback.Value), SourceInfo.And(fallback.SourceInfo));
    }
}
