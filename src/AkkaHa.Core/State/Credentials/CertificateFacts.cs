using System.Collections.Immutable;

namespace AkkaHa.Core.State.Credentials;

/// <summary>What identifies a certificate, and how long it lasts.</summary>
/// <param name="Name">Its common name.</param>
/// <param name="Serial">Its serial number, in the form of <see cref="NormalizeSerial"/>.</param>
/// <param name="IssuedAt">When it was issued; the start of its validity if it does not say.</param>
/// <param name="Expires">The end of its validity.</param>
internal sealed record CertificateFacts(string Name, string Serial, DateTimeOffset IssuedAt, DateTimeOffset Expires)
{
    public TimeSpan Lifetime => Expires - IssuedAt;

    /// <summary>Whether two thirds of its lifetime have passed.</summary>
    public bool IsDueForRenewal(DateTimeOffset now) => Expires - now <= Lifetime / 3;

    /// <summary>Upper-case hexadecimal without separators and leading zeros, however a tool has printed it.</summary>
    public static string NormalizeSerial(string text) =>
        text.Trim().Replace(":", "", StringComparison.Ordinal).ToUpperInvariant() is { Length: > 0 } digits
            ? digits.TrimStart('0').PadLeft(1, '0')
            : "";
}

/// <summary>The certificate that a node last reported.</summary>
/// <param name="Current">The certificate.</param>
/// <param name="HasAuthorityKey">Whether the node can renew certificates.</param>
internal sealed record NodeCertificate(CertificateFacts Current, bool HasAuthorityKey)
{
    /// <summary>The serial numbers of its earlier certificates, oldest first.</summary>
    public ImmutableList<string> Replaced { get; init; } = [];
}
