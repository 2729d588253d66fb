namespace AkkaHa.Core.Model;

/// <summary>
/// The UUID that a machine's firmware gives it. The kernel tells it from the SMBIOS tables, and the machine's BMC tells it over IPMI: so one can see
/// whose power a BMC switches.
/// </summary>
public sealed record SystemUuid
{
    private const int Length = 16;

    /// <summary>How many orders of the same bytes two programs can print.</summary>
    private const int Orders = 8;

    // What firmware has where nobody gave the machine an identity.
    private static readonly string[] _placeholders = ["03000200040005000006000700080009", "12345678123456781234567812345678"];

    private readonly string _digits;

    private SystemUuid(string digits) => _digits = digits;

    /// <summary>Reads a UUID as people and tools write it, with dashes or without.</summary>
    /// <returns>Null for what is none, and for what a whole series of machines has alike.</returns>
    public static SystemUuid? Parse(string text)
    {
        var digits = text.Trim().Replace("-", "", StringComparison.Ordinal).ToLowerInvariant();
        if (digits.Length != 2 * Length || !digits.All(char.IsAsciiHexDigit))
            return null;
        var isFilled = digits.Distinct().Count() == 1;
        return isFilled || _placeholders.Contains(digits) ? null : new SystemUuid(digits);
    }

    /// <summary>
    /// Whether both are the same machine's. SMBIOS has the first three fields little-endian since its version 2.6, IPMI has all of it backwards, and
    /// firmware follows one or the other; the kernel and ipmitool each guess. So all orders of the same bytes that come of that are one machine.
    /// </summary>
    public bool IsSameMachine(SystemUuid other)
    {
        var mine = Convert.FromHexString(_digits);
        var others = Convert.FromHexString(other._digits);
        for (var turn = 0; turn < Orders; turn++)
        {
            if (mine.AsSpan().SequenceEqual(others))
                return true;
            // By turns, these two lead through every order that they can make together.
            if (turn % 2 == 0)
                SwapFields(mine);
            else
                Array.Reverse(mine);
        }

        return false;
    }

    /// <inheritdoc />
    public override string ToString() => $"{_digits[..8]}-{_digits[8..12]}-{_digits[12..16]}-{_digits[16..20]}-{_digits[20..]}";

    private static void SwapFields(byte[] bytes)
    {
        Array.Reverse(bytes, 0, 4);
        Array.Reverse(bytes, 4, 2);
        Array.Reverse(bytes, 6, 2);
    }
}
