using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace AkkaHa.Devices.Fencing.Redfish;

/// <summary>The SHA-256 hash of a certificate.</summary>
internal sealed record Fingerprint(string Digits)
{
    public static Fingerprint Of(X509Certificate certificate) =>
        new(certificate.GetCertHashString(HashAlgorithmName.SHA256));

    /// <summary>Accepts what browsers and OpenSSL print; null for anything else.</summary>
    public static Fingerprint? Parse(string text)
    {
        var digits = string.Concat(text.Split('=')[^1].Where(c => c != ':' && !char.IsWhiteSpace(c)));
        return digits.Length == 2 * SHA256.HashSizeInBytes && digits.All(char.IsAsciiHexDigit)
            ? new(digits.ToUpperInvariant())
            : null;
    }

    public override string ToString() => string.Join(':', Digits.Chunk(2).Select(pair => new string(pair)));
}
