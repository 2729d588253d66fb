namespace AkkaHa.Core.Model;

/// <summary>
/// A host's firmware UUID. The kernel reads it from SMBIOS and the BMC reports it over IPMI, so comparing the two shows
/// which host a BMC controls.
/// </summary>
public sealed record SystemUuid
{
    private const int Length = 16;

    /// <summary>The number of byte orders in which tools can print one UUID.</summary>
    private const int Orders = 8;

    // Firmware defaults on hosts that were never given a UUID.
    private static readonly string[] _placeholders = ["03000200040005000006000700080009", "12345678123456781234567812345678"];

    private readonly string _digits;

    private SystemUuid(string digits) => _digits = digits;

    /// <summary>Parses a UUID, with or without dashes.</summary>
    /// <returns>Null for invalid text, and for placeholders that many hosts share.</returns>
    public static SystemUuid? Parse(string text)
    {
        var digits = text.Trim().Replace("-", "", StringComparison.Ordinal).ToLowerInvariant();
        if (digits.Length != 2 * Length || !digits.All(char.IsAsciiHexDigit))
            return null;
        var isFilled = digits.Distinct().Count() == 1;
        return isFilled || _placeholders.Contains(digits) ? null : new SystemUuid(digits);
    }

    /// <summary>
    /// Whether both identify the same host. SMBIOS 2.6 and later stores the first three fields little-endian, and IPMI
    /// reverses all bytes. Firmware follows either, and the kernel and ipmitool each guess, so all resulting byte
    /// orders match.
    /// </summary>
    public bool IsSameMachine(SystemUuid other)
    {
        var mine = Convert.FromHexString(_digits);
        var others = Convert.FromHexString(other._digits);
        for (var turn = 0; turn < Orders; turn++)
        {
            if (mine.AsSpan().SequenceEqual(others))
                return true;
            // Alternating these two steps visits every byte order that they can produce.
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
