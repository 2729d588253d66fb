using System.Security.Cryptography;
using System.Text;
using AkkaHa.Core.State.Credentials;

namespace AkkaHa.Devices.Linux.Security;

/// <summary>The secret of an API token. It has 256 random bits, so unlike a password it needs no slow hash.</summary>
internal static class TokenSecret
{
    /// <summary>Lets people and scanners recognize a leaked token.</summary>
    public const string Prefix = "akkaha_";

    private const int Digits = 64;

    public static string New() => Prefix + RandomNumberGenerator.GetHexString(Digits, lowercase: true);

    public static string Hash(string secret) => Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(secret)));

    /// <summary>The token with this secret, valid or not; null if there is none.</summary>
    public static ApiToken? Find(IEnumerable<ApiToken> tokens, string secret)
    {
        var hash = Encoding.ASCII.GetBytes(Hash(secret));
        return tokens.LastOrDefault(
            t => CryptographicOperations.FixedTimeEquals(Encoding.ASCII.GetBytes(t.Hash), hash));
    }
}
