namespace AkkaHa.Core.Model;

/// <summary>
/// The id of one kernel boot, from <c>/proc/sys/kernel/random/boot_id</c> or, on a lab machine, a file.
/// </summary>
public readonly record struct BootId : IComparable<BootId>
{
    private readonly string? _value;

    /// <summary>Wraps the id, trimming white space.</summary>
    /// <exception cref="FormatException">The text is not 1 to 64 printable characters.</exception>
    public BootId(string value)
    {
        var text = value.Trim();
        if (text.Length is 0 or > 64 || text.Any(char.IsControl))
            throw new FormatException($"'{value}' is not a boot id: expected 1 to 64 printable characters.");
        _value = text;
    }

    /// <summary>The id as text; empty for the default value.</summary>
    public string Value => _value ?? "";

    /// <inheritdoc />
    public int CompareTo(BootId other) => string.CompareOrdinal(Value, other.Value);

    /// <inheritdoc />
    public override string ToString() => Value;
}

/// <summary>
/// One kernel boot of one node. No VM outlives it, so admissions, denials, leases, fences and proofs refer to a boot.
/// </summary>
public readonly record struct Boot(NodeName Node, BootId Id) : IComparable<Boot>
{
    /// <inheritdoc />
    public int CompareTo(Boot other)
    {
        var byNode = Node.CompareTo(other.Node);
        return byNode != 0 ? byNode : Id.CompareTo(other.Id);
    }

    /// <inheritdoc />
    public override string ToString() => $"{Node}/{(Id.Value.Length > 8 ? Id.Value[..8] : Id.Value)}";
}
