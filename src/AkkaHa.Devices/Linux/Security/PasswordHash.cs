using System.Globalization;
using System.Security.Cryptography;

namespace AkkaHa.Devices.Security;

/// <summary>A password as it is kept: <c>pbkdf2-sha512:ROUNDS:SALT:HASH</c>. Nobody reads the password from it, and to try one takes time.</summary>
internal static class PasswordHash
{
    private const string Kind = "pbkdf2-sha512";
    private const int Rounds = 210_000;
    private const int MostRounds = 10_000_000;
    private const int SaltLength = 16;
    private const int HashLength = 64;

    /// <summary>One that no password fits: to refuse a name that there is not takes as long as to refuse a password.</summary>
    public static string OfNobody { get; } = Text(Rounds, new byte[SaltLength], new byte[HashLength]);

    /// <summary>Makes one, with a salt of its own.</summary>
    public static string Of(string password)
    {
        var salt = RandomNumberGenerator.GetBytes(SaltLength);
        return Text(Rounds, salt, Hash(password, salt, Rounds, HashLength));
    }

    /// <summary>Whether a text is one.</summary>
    public static bool IsOne(string text) => Read(text) is not null;

    /// <summary>Whether it is that of a password.</summary>
    public static bool Fits(string text, string password) =>
        Read(text) is var (rounds, salt, hash) && CryptographicOperations.FixedTimeEquals(hash, Hash(password, salt, rounds, hash.Length));

    private static byte[] Hash(string password, byte[] salt, int rounds, int length) => Rfc2898DeriveBytes.Pbkdf2(password, salt, rounds, HashAlgorithmName.SHA512, length);

    private static string Text(int rounds, byte[] salt, byte[] hash) =>
        string.Create(CultureInfo.InvariantCulture, $"{Kind}:{rounds}:{Convert.ToBase64String(salt)}:{Convert.ToBase64String(hash)}");

    private static (int Rounds, byte[] Salt, byte[] Hash)? Read(string text)
    {
        if (text.Split(':') is not [Kind, var number, var salt, var hash]
            || !int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var rounds) || rounds is < 1 or > MostRounds)
        {
            return null;
        }

        var (saltBytes, hashBytes) = (new byte[salt.Length], new byte[hash.Length]);
        return Convert.TryFromBase64String(salt, saltBytes, out var saltLength) && Convert.TryFromBase64String(hash, hashBytes, out var hashLength) && hashLength >= 32
            ? (rounds, saltBytes[..saltLength], hashBytes[..hashLength])
            : null;
    }
}
