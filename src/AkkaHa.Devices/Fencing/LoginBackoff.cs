using System.Security.Cryptography;
using System.Text;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Fencing;

/// <summary>How a login at a fence device ended.</summary>
internal enum LoginResult
{
    /// <summary>The device did not answer, or failed before the login.</summary>
    NotReached,

    Accepted,

    /// <summary>It failed, and the tool does not tell a wrong password from other causes.</summary>
    Failed,

    Refused,
}

/// <summary>
/// Remembers that logins at a device fail, so that periodic readings do not lock its account. The pause lasts as long
/// as the logins have been failing, so it doubles with each try. It ends when a secret changes. Fences and operators
/// ignore it.
/// </summary>
internal sealed class LoginBackoff(IEnumerable<string> secretFiles, TimeProvider time)
{
    // A lockout, and the count of failures that leads to it, rarely last longer than an hour.
    private static readonly TimeSpan ShortestAfterRefusal = TimeSpan.FromHours(1);
    private static readonly TimeSpan LongestAfterRefusal = TimeSpan.FromHours(12);

    // The cause may be an outage, whose end must be noticed.
    private static readonly TimeSpan LongestAfterFailure = TimeSpan.FromMinutes(15);

    private volatile Failure? _last;

    /// <summary>A login that has begun, with the secrets that it uses.</summary>
    public sealed record Login(string SecretsHash);

    /// <summary>The last of a series of failed logins with the same secrets, and when the series began.</summary>
    public sealed record Failure(Login Login, bool IsRefusal, string Detail, long Since, long At, TimeSpan Pause);

    /// <summary>The last login; null if it was accepted.</summary>
    public Failure? Last => _last;

    /// <summary>How long logins with the current secrets have been failing.</summary>
    public TimeSpan FailingFor => Current is { } failure ? time.GetElapsedTime(failure.Since) : TimeSpan.Zero;

    /// <summary>Why a periodic reading must not log in now; null if it may.</summary>
    public string? PauseReason => Current is { } failure && time.GetElapsedTime(failure.At) < failure.Pause
        ? $"{failure.Detail} To keep the account from being locked, automatic tests pause until the secret changes; "
            + "'akkaha fence test' and a fence still try."
        : null;

    private Failure? Current => _last is { } failure && failure.Login == Begin() ? failure : null;

    public Login Begin()
    {
        var secrets = string.Join('\0', secretFiles.Select(HintFile.Read));
        return new(Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(secrets))));
    }

    /// <summary>A refusal that is newer than <paramref name="known"/>. Calls that waited for it share it.</summary>
    public string? RefusalAfter(Failure? known) =>
        _last is { IsRefusal: true } failure && !ReferenceEquals(failure, known) ? failure.Detail : null;

    public void Note(Login login, LoginResult result, string detail = "")
    {
        var now = time.GetTimestamp();
        var since = _last is { } earlier && earlier.Login == login ? earlier.Since : now;
        var isRefusal = result == LoginResult.Refused;
        _last = result switch
        {
            LoginResult.NotReached => _last,
            LoginResult.Accepted => null,
            _ => new(login, isRefusal, detail, since, now, PauseAfter(time.GetElapsedTime(since, now), isRefusal)),
        };
    }

    private static TimeSpan PauseAfter(TimeSpan failingFor, bool isRefusal)
    {
        if (!isRefusal)
            return failingFor < LongestAfterFailure ? failingFor : LongestAfterFailure;
        var ticks = Math.Clamp(failingFor.Ticks, ShortestAfterRefusal.Ticks, LongestAfterRefusal.Ticks);
        // Every node tests every device, and their tries must not add up to a lockout.
        return TimeSpan.FromTicks(ticks) * (RandomNumberGenerator.GetInt32(100, 200) / 100.0);
    }
}
