using System.Net;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using AkkaHa.Devices.Linux.Security;

namespace AkkaHa.Devices.Fencing.Redfish;

/// <summary>A request failed. The message completes a sentence that begins with "the BMC".</summary>
internal sealed class RedfishException(string message, HttpStatusCode? status = null) : Exception(message)
{
    public HttpStatusCode? Status => status;
}

/// <summary>
/// Sends requests to one Redfish service. It uses Basic authentication, which DSP0266 requires of every service, and
/// so opens none of a BMC's few sessions.
/// </summary>
internal sealed class RedfishClient
{
    public const string Root = "/redfish/v1/";

    private const int MaxReplyBytes = 4 << 20;
    private const int MaxRedirects = 3;
    private const int MaxPages = 20;

    // A BMC that has died with its host must not hold up the next fence level for a whole call timeout.
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

    // Long enough for the requests of one fence. Some BMCs fail on connections that stay open.
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan MinRetryPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxRetryPause = TimeSpan.FromMinutes(1);

    private readonly RedfishSettings _settings;
    private readonly Func<string> _password;
    private readonly TimeProvider _time;
    private readonly Lazy<HttpClient> _http;
    private long _busyUntil;

    public RedfishClient(RedfishSettings settings, Func<string> password, TimeProvider time) =>
        (_settings, _password, _time, _http, _busyUntil) = (settings, password, time, new(Connect), time.GetTimestamp());

    /// <summary>Called when the service is unreachable or unavailable, as it is during a restart.</summary>
    public Action? OnOutage { get; init; }

    /// <summary>The certificate of the last handshake, if it was not trusted.</summary>
    public Fingerprint? Untrusted { get; private set; }

    public async Task<RedfishValue> GetAsync(string path, CancellationToken stop) =>
        await SendAsync(path, body: null, stop).ConfigureAwait(false) is { IsObject: true } resource
            ? resource
            : throw new RedfishException($"sent no JSON object for {path}");

    /// <summary>Reads an optional resource, which may be missing or hidden from this account.</summary>
    public async Task<RedfishValue> TryGetAsync(string? path, CancellationToken stop)
    {
        try
        {
            return path is null ? RedfishValue.None : await GetAsync(path, stop).ConfigureAwait(false);
        }
        catch (RedfishException e) when (e.Status is not (null or HttpStatusCode.Unauthorized))
        {
            return RedfishValue.None;
        }
    }

    public Task PostAsync(string path, JsonObject body, CancellationToken stop) =>
        SendAsync(path, body.ToJsonString(), stop);

    /// <summary>The paths of a collection's members, from all its pages.</summary>
    public async Task<List<string>> MembersAsync(string? path, CancellationToken stop)
    {
        List<string> members = [];
        for (var pages = 0; path is not null && pages < MaxPages; pages++)
        {
            var page = await GetAsync(path, stop).ConfigureAwait(false);
            members.AddRange(page["Members"].Items.Select(member => member.Link).OfType<string>());
            path = page["Members@odata.nextLink"].Text;
        }

        return members;
    }

    private async Task<RedfishValue> SendAsync(string path, string? body, CancellationToken stop)
    {
        using var timeout = new CancellationTokenSource(_settings.Timing.CallTimeout, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stop);
        try
        {
            return await ExchangeAsync(path, body, either.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            stop.ThrowIfCancellationRequested();
            OnOutage?.Invoke();
            throw new RedfishException(e switch
            {
                HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError }
                    when Untrusted is { } found =>
                    $"has {(_settings.Fingerprint is null ? "an untrusted" : "another")} certificate. If it is this "
                    + $"BMC's, set akkaha.fencing.devices.{_settings.Name}.fingerprint = \"{found}\"",
                HttpRequestException => $"cannot be reached: {e.GetBaseException().Message.TrimEnd('.')}",
                _ => "did not answer in time. Check its power and network",
            });
        }
    }

    private async Task<RedfishValue> ExchangeAsync(string path, string? body, CancellationToken stop)
    {
        var began = _time.GetTimestamp();
        for (var redirects = 0; ;)
        {
            await WaitWhileBusyAsync(began, stop).ConfigureAwait(false);
            using var request = Request(path, body);
            using var response = await _http.Value.SendAsync(request, stop).ConfigureAwait(false);
            var reply = RedfishValue.Parse(await response.Content.ReadAsByteArrayAsync(stop).ConfigureAwait(false));
            if (response.IsSuccessStatusCode)
                return reply;
            var isRedirect = (int)response.StatusCode is >= 300 and < 400;
            if (response.StatusCode is HttpStatusCode.ServiceUnavailable or HttpStatusCode.TooManyRequests)
                NoteBusy(response.Headers);
            else if (isRedirect && response.Headers.Location is { } to && redirects++ < MaxRedirects)
                path = to.OriginalString;
            else
                throw new RedfishException(Refusal(request, response.StatusCode, reply), response.StatusCode);
        }
    }

    private Task WaitWhileBusyAsync(long began, CancellationToken stop)
    {
        var pause = -_time.GetElapsedTime(Volatile.Read(ref _busyUntil));
        if (pause <= TimeSpan.Zero)
            return Task.CompletedTask;
        return _time.GetElapsedTime(began) + pause < _settings.Timing.CallTimeout
            ? Task.Delay(pause, _time, stop)
            : throw new RedfishException(
                FormattableString.Invariant($"is busy, and asks to retry in {Math.Ceiling(pause.TotalSeconds)} s"));
    }

    private void NoteBusy(HttpResponseHeaders headers)
    {
        OnOutage?.Invoke();
        // A BMC's clock is often wrong, so a date is compared with its own.
        var asked = headers.RetryAfter?.Delta ?? (headers.RetryAfter?.Date - (headers.Date ?? _time.GetUtcNow()));
        var seconds = Math.Clamp(asked?.TotalSeconds ?? 0, MinRetryPause.TotalSeconds, MaxRetryPause.TotalSeconds);
        Volatile.Write(ref _busyUntil, _time.GetTimestamp() + (long)(seconds * _time.TimestampFrequency));
    }

    private HttpRequestMessage Request(string path, string? body)
    {
        if (!Uri.TryCreate(_settings.Origin, path, out var link))
            throw new RedfishException($"sent the invalid link '{path}'");
        // Only the path is followed, so that the password reaches no other host.
        var uri = new UriBuilder(_settings.Origin) { Path = link.AbsolutePath, Query = link.Query }.Uri;
        var request = new HttpRequestMessage(body is null ? HttpMethod.Get : HttpMethod.Post, uri)
        {
            Headers = { { "Accept", "application/json" }, { "OData-Version", "4.0" } },
            Content = body is null ? null : new StringContent(body, new MediaTypeHeaderValue("application/json")),
        };
        // The root is public. Reading it first shows that this is a Redfish service before it gets the password.
        if (path != Root)
        {
            var login = Encoding.UTF8.GetBytes($"{_settings.User}:{_password()}");
            request.Headers.Authorization = new("Basic", Convert.ToBase64String(login));
        }

        return request;
    }

    private string Refusal(HttpRequestMessage request, HttpStatusCode status, RedfishValue reply)
    {
        if (status == HttpStatusCode.Unauthorized)
            return $"refuses the user '{_settings.User}' with the password in {_settings.PasswordFile}";
        var first = reply["error"]["@Message.ExtendedInfo"].Items.FirstOrDefault(RedfishValue.None);
        var detail = first["Message"].Text ?? first["MessageId"].Text ?? reply["error"]["message"].Text ?? $"{status}";
        return $"answered {request.Method} {request.RequestUri!.AbsolutePath} with HTTP {status:D} "
            + $"({detail.ReplaceLineEndings(" ").TrimEnd('.')})";
    }

    private HttpClient Connect()
    {
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            UseCookies = false,
            AllowAutoRedirect = false,
            ConnectTimeout = ConnectTimeout,
            PooledConnectionIdleTimeout = IdleTimeout,
            SslOptions =
            {
                CertificateChainPolicy = OfflineChain.Policy(),
                RemoteCertificateValidationCallback = (_, certificate, _, errors) => IsTrusted(certificate, errors),
            },
        };
        return new(handler) { Timeout = Timeout.InfiniteTimeSpan, MaxResponseContentBufferSize = MaxReplyBytes };
    }

    private bool IsTrusted(X509Certificate? certificate, SslPolicyErrors errors)
    {
        var found = certificate is null ? null : Fingerprint.Of(certificate);
        var isTrusted = _settings.Fingerprint is { } pinned ? found == pinned : errors == SslPolicyErrors.None;
        Untrusted = isTrusted ? null : found;
        return isTrusted;
    }
}
