using System.Net;
using System.Security.Cryptography;
using System.Text;
using AkkaHa.Devices.Security;
using Microsoft.AspNetCore.Http;

namespace AkkaHa.Api.SignIn;

/// <summary>
/// Checks user names and passwords. Hashing is deliberately CPU-intensive, so checks run one at a time and correct
/// passwords are cached. <paramref name="warn"/> is called if the user file is unusable.
/// </summary>
internal sealed class Passwords(string file, TimeProvider time, Action<string> warn) : IDisposable
{
    private const int MostKnown = 1000;

    private static readonly TimeSpan _turn = TimeSpan.FromSeconds(5);

    private readonly SignInRateLimit _rateLimit = new(time);
    private readonly SemaphoreSlim _one = new(1);
    private readonly byte[] _key = RandomNumberGenerator.GetBytes(32);
    private readonly HashSet<string> _known = new(StringComparer.Ordinal);

    /// <exception cref="RefusedException">The credentials are wrong, or the caller must retry later.</exception>
    public async Task<User> Check(string name, string password, IPAddress? from, CancellationToken stop)
    {
        var user = Find(name);
        // The cache key covers the user's hash and role, so changing either in the file invalidates it.
        var mark = Convert.ToBase64String(HMACSHA256.HashData(_key, Encoding.UTF8.GetBytes($"{user}\n{password}")));
        var isKnown = user is not null && IsKnown(mark);
        if (_rateLimit.Attempt(from, isKnown) is { } pause)
            throw Later(pause);
        if (isKnown)
            return user!;
        if (!await _one.WaitAsync(_turn, stop).ConfigureAwait(false))
            throw Later(_turn);
        try
        {
            // Other attempts from the same address may have failed while this one waited.
            if (_rateLimit.Attempt(from, isKnown: false) is { } longer)
                throw Later(longer);
            if (!PasswordHash.Fits(user?.Hash ?? PasswordHash.OfNobody, password) || user is null)
            {
                _rateLimit.Failed(from);
                throw new RefusedException(StatusCodes.Status401Unauthorized, "wrong user name or password");
            }
        }
        finally
        {
            _one.Release();
        }

        _rateLimit.Passed(from);
        Remember(mark);
        return user;
    }

    public void Dispose() => _one.Dispose();

    private static RefusedException Later(TimeSpan pause) => new(
        StatusCodes.Status429TooManyRequests,
        FormattableString.Invariant($"too many failed sign-ins; try again in {Math.Ceiling(pause.TotalSeconds)} s"));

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

    private bool IsKnown(string mark)
    {
        lock (_known)
            return _known.Contains(mark);
    }

    private void Remember(string mark)
    {
        lock (_known)
        {
            if (_known.Count >= MostKnown)
                _known.Clear();
            _known.Add(mark);
        }
    }
}
