using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using AkkaHa.Devices.Fencing.Redfish;
using AkkaHa.Devices.Linux.Security;

namespace AkkaHa.Devices.Fencing.Plugs;

/// <summary>Sends requests to one plug, and answers its challenge for Basic or Digest authentication.</summary>
internal sealed class PlugClient(PlugSettings settings, TimeProvider time) : ICredentials
{
    private const int MaxReplyBytes = 1 << 18;

    // A Shelly whose table of nonces is full issues no new one for 2 s.
    private static readonly TimeSpan BusyPause = TimeSpan.FromSeconds(2.1);

    // Where the plug has redirected to. Kept because each TLS handshake is slow on its processor.
    private volatile Uri? _secureOrigin;
    private volatile Fingerprint? _untrusted;

    private HttpClient Http => LazyInitializer.EnsureInitialized(ref field, Connect);

    public string Password => SecretFile.Problem(settings.PasswordFile) is { } problem
        ? throw new PlugException($"was not contacted: {problem}")
        : SecretFile.Read(settings.PasswordFile);

    public NetworkCredential GetCredential(Uri uri, string authType) => new(settings.User, Password);

    /// <param name="path">Its query appears in no message, because it may contain the password.</param>
    /// <param name="stop">Cancels the request.</param>
    public async Task<PlugReply> GetAsync(string path, CancellationToken stop)
    {
        using var timeout = new CancellationTokenSource(settings.Timing.CallTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stop);
        try
        {
            return await ExchangeAsync(path, either.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is HttpRequestException or SocketException or OperationCanceledException)
        {
            stop.ThrowIfCancellationRequested();
            _secureOrigin = null;
            throw new PlugException(Describe(e));
        }
    }

    public PlugException Refusal() =>
        new($"refuses the user '{settings.User}' with the password in {settings.PasswordFile}")
        {
            IsRefusedLogin = true,
        };

    // A stale nonce is one that the plug has dropped for another client's. It says nothing about the password.
    private static bool IsBusy(HttpResponseMessage response) =>
        response.StatusCode == HttpStatusCode.TooManyRequests
        || $"{response.Headers.WwwAuthenticate}".Replace("\"", "", StringComparison.Ordinal)
            .Contains("stale=true", StringComparison.OrdinalIgnoreCase);

    private async Task<PlugReply> ExchangeAsync(string path, CancellationToken stop)
    {
        var began = time.GetTimestamp();
        while (true)
        {
            var uri = new Uri(_secureOrigin ?? settings.Origin, path);
            using var request = new HttpRequestMessage(HttpMethod.Get, uri);
            request.Headers.Referrer = await RefererAsync(stop).ConfigureAwait(false);
            using var response = await Http.SendAsync(request, stop).ConfigureAwait(false);
            if (uri.Scheme == Uri.UriSchemeHttp && SecureOriginOf(response) is { } origin)
                _secureOrigin = origin;
            else if (!IsBusy(response))
                return Read(uri, response, await response.Content.ReadAsByteArrayAsync(stop).ConfigureAwait(false));
            else if (time.GetElapsedTime(began) + BusyPause < settings.Timing.CallTimeout)
                await Task.Delay(BusyPause, time, stop).ConfigureAwait(false);
            else
                throw new PlugException("limits logins. Look for a client that polls it or has a wrong password");
        }
    }

    // Tasmota obeys only requests that name its own page, and it may not know the name that DNS has for it.
    private async Task<Uri?> RefererAsync(CancellationToken stop)
    {
        if (settings.Kind != PlugKind.Tasmota)
            return null;
        var addresses = await Dns.GetHostAddressesAsync(settings.Origin.IdnHost, stop).ConfigureAwait(false);
        var address = Array.Find(addresses, each => each.AddressFamily == AddressFamily.InterNetwork);
        return new UriBuilder(Uri.UriSchemeHttp, address?.ToString() ?? settings.Host).Uri;
    }

    // Only the port is followed, so that the password reaches no other host.
    private Uri? SecureOriginOf(HttpResponseMessage response) =>
        (int)response.StatusCode is >= 300 and < 400
        && response.Headers.Location is { IsAbsoluteUri: true, Scheme: "https" } location
            ? new UriBuilder(Uri.UriSchemeHttps, settings.Host, location.Port).Uri
            : null;

    private PlugReply Read(Uri uri, HttpResponseMessage response, byte[] body) => response.StatusCode switch
    {
        HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden => throw Refusal(),
        HttpStatusCode.OK when PlugReply.Parse(body) is { IsObject: true } reply => reply,
        HttpStatusCode.OK => throw new PlugException($"sent no JSON for {uri.AbsolutePath}. Check its address"),
        var status => throw new PlugException(
            $"answered {uri.AbsolutePath} with HTTP {status:D}. Check the device's type and relay"),
    };

    private string Describe(Exception failure) => failure switch
    {
        HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError }
            when _untrusted is { } found =>
            "has another certificate. If it is this plug's, set "
            + $"akkaha.fencing.devices.{settings.Name}.fingerprint = \"{found}\"",
        HttpRequestException { InnerException: IOException } when settings.Kind == PlugKind.Tasmota =>
            "closed the connection without an answer. If it is behind NAT or IPv6, type in its console: SetOption128 1",
        OperationCanceledException => "did not answer in time. Check its power and network",
        _ => $"cannot be reached: {failure.GetBaseException().Message.TrimEnd('.')}",
    };

    // No public authority signs a plug's certificate. Without a pin, it is trusted as far as plain HTTP would be.
    private bool IsTrusted(X509Certificate? certificate)
    {
        var found = certificate is null ? null : Fingerprint.Of(certificate);
        var isTrusted = settings.Fingerprint is null || found == settings.Fingerprint;
        _untrusted = isTrusted ? null : found;
        return isTrusted;
    }

    private HttpClient Connect()
    {
        var handler = new SocketsHttpHandler
        {
            Credentials = this,
            UseProxy = false,
            UseCookies = false,
            AllowAutoRedirect = false,
            // A plug serves one client at a time, and the other nodes test it too.
            MaxConnectionsPerServer = 1,
            PooledConnectionLifetime = TimeSpan.Zero,
            SslOptions =
            {
                CertificateChainPolicy = OfflineChain.Policy(),
                RemoteCertificateValidationCallback = (_, certificate, _, _) => IsTrusted(certificate),
            },
        };
        return new(handler) { Timeout = Timeout.InfiniteTimeSpan, MaxResponseContentBufferSize = MaxReplyBytes };
    }
}
