using System.Net;
using System.Security.Cryptography;
using System.Text;
using AkkaHa.Devices.Linux.Security;
using Microsoft.AspNetCore.Http;

namespace AkkaHa.Api.SignIn;

/// <summary>
/// Checks user names and passwords. Hashing is deliberately CPU-intensive, so checks run one at a time and correct
/// passwords are cached. <paramref name="warn"/> is called if the user file is unusable.
/// </summary>
internal sealed class Passwords(string file, TimeProvider time, Action<string> warn) : IDisposable
{
    private const int MaxCached = 1000;

    private static readonly TimeSpan _queueTimeout = TimeSpan.FromSeconds(5);

    private readonly SignInRateLimit _rateLimit = new(time);
    private readonly SemaphoreSlim _hashLock = new(1);
    private readonly byte[] _key = RandomNumberGenerator.GetBytes(32);
    private readonly HashSet<string> _cache = new(StringComparer.Ordinal);

    /// <exception cref="RefusedException">The credentials are wrong, or the caller must retry later.</exception>
    public async Task<User> Check(string name, string password, IPAddress? from, CancellationToken stop)
    {
        var user = Find(name);
        // The cache key covers the user's hash and role, so changing either in the file invalidates it.
        var cacheKey = Convert.ToBase64String(HMACSHA256.HashData(_key, Encoding.UTF8.GetBytes($"{user}\n{password}")));
        var isKnown = user is not null && IsCached(cacheKey);
        if (_rateLimit.Attempt(from, isKnown) is { } delay)
            throw TooManyRequests(delay);
        if (isKnown)
            return user!;
        if (!await _hashLock.WaitAsync(_queueTimeout, stop).ConfigureAwait(false))
            throw TooManyRequests(_queueTimeout);
        try
        {
            // Other attempts from the same address may have failed while this one waited.
            if (_rateLimit.Attempt(from, isKnown: false) is { } newDelay)
                throw TooManyRequests(newDelay);
            if (!PasswordHash.Verify(user?.Hash ?? PasswordHash.Dummy, password) || user is null)
            {
                throw new RefusedException(StatusCodes.Status401Unauthorized, "wrong user name or password")
                {
                    RetryAfter = _rateLimit.Failed(from),
                };
            }
        }
        finally
        {
            _hashLock.Release();
        }

        _rateLimit.Passed(from);
        Remember(cacheKey);
        return user;
    }

    public void Dispose() => _hashLock.Dispose();

    private static RefusedException TooManyRequests(TimeSpan delay) => new(
        StatusCodes.Status429TooManyRequests,
        FormattableString.Invariant($"too many failed sign-ins; try again in {Math.Ceiling(delay.TotalSeconds)} s"))
    {
        RetryAfter = delay,
    };

    private User? Find(string name)
    {
        try
        {
            return UserFile.Find(file, name);
        }
        catch (Exception e) when (e is InvalidOperationException or IOException or UnauthorizedAccessException)
        {
            // The caller is not authenticated yet, so the reason goes only to the log.
            warn($"akkaha.api.users: password sign-in is unavailable: {e.Message}");
            return null;
        }
    }

    private bool IsCached(string cacheKey)
    {
        lock (_cache)
            return _cache.Contains(cacheKey);
    }

    private void Remember(string cacheKey)
    {
        lock (_cache)
        {
            if (_cache.Count >= MaxCached)
                _cache.Clear();
            _cache.Add(cacheKey);
        }
    }
}
