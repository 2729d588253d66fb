using System.Globalization;
using System.Security.Cryptography;

namespace AkkaHa.Devices.Linux.Security;

/// <summary>
/// A stored password hash: <c>pbkdf2-sha512:ROUNDS:SALT:HASH</c>. It is irreversible and slow to test.
/// </summary>
internal static class PasswordHash
{
    private const string Kind = "pbkdf2-sha512";
    private const int Rounds = 210_000;
    private const int MaxRounds = 10_000_000;
    private const int SaltLength = 16;
    private const int HashLength = 64;

    /// <summary>
    /// A hash that matches no password, so that refusing an unknown user takes as long as refusing a wrong password.
    /// </summary>
    public static string Dummy { get; } = Text(Rounds, new byte[SaltLength], new byte[HashLength]);

    /// <summary>Hashes a password with a new salt.</summary>
    public static string Of(string password)
    {
        var salt = RandomNumberGenerator.GetBytes(SaltLength);
        return Text(Rounds, salt, Hash(password, salt, Rounds, HashLength));
    }

    public static bool IsValid(string text) => Read(text) is not null;

    public static bool Verify(string text, string password) =>
        Read(text) is var (rounds, salt, hash)
        && CryptographicOperations.FixedTimeEquals(hash, Hash(password, salt, rounds, hash.Length));

    private static byte[] Hash(string password, byte[] salt, int rounds, int length) =>
        Rfc2898DeriveBytes.Pbkdf2(password, salt, rounds, HashAlgorithmName.SHA512, length);

    private static string Text(int rounds, byte[] salt, byte[] hash) =>
        string.Create(CultureInfo.InvariantCulture, $"{Kind}:{rounds}:{Convert.ToBase64String(salt)}:{Convert.ToBase64String(hash)}");

    private static (int Rounds, byte[] Salt, byte[] Hash)? Read(string text)
    {
        if (text.Split(':') is not [Kind, var number, var salt, var hash]
            || !int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var rounds)
            || rounds is < 1 or > MaxRounds)
        {
            return null;
        }

        var (saltBytes, hashBytes) = (new byte[salt.Length], new byte[hash.Length]);
        return Convert.TryFromBase64String(salt, saltBytes, out var saltLength)
            && Convert.TryFromBase64String(hash, hashBytes, out var hashLength)
            && hashLength >= 32
            ? (rounds, saltBytes[..saltLength], hashBytes[..hashLength])
            : null;
    }
}
