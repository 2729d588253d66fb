using System.Net;
using AkkaHa.Devices.Linux.Security;

namespace AkkaHa.Devices.Fencing.Plugs;

/// <summary>Sends requests to one plug, and answers its challenge for Basic or Digest authentication.</summary>
internal sealed class PlugClient(PlugSettings settings, TimeProvider time) : ICredentials
{
    private const int MaxReplyBytes = 1 << 18;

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
        var uri = new Uri(settings.Origin, path);
        try
        {
            using var response = await Http.GetAsync(uri, either.Token).ConfigureAwait(false);
            var reply = PlugReply.Parse(await response.Content.ReadAsByteArrayAsync(either.Token).ConfigureAwait(false));
            return response.StatusCode switch
            {
                HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden => throw Refusal(),
                HttpStatusCode.OK when reply.IsObject => reply,
                HttpStatusCode.OK => throw new PlugException($"sent no JSON for {uri.AbsolutePath}. Check its address"),
                var status => throw new PlugException(
                    $"answered {uri.AbsolutePath} with HTTP {status:D}. Check the device's type and relay"),
            };
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            stop.ThrowIfCancellationRequested();
            throw new PlugException(e is HttpRequestException
                ? $"cannot be reached: {e.GetBaseException().Message.TrimEnd('.')}"
                : "did not answer in time. Check its power and network");
        }
    }

    public PlugException Refusal() =>
        new($"refuses the user '{settings.User}' with the password in {settings.PasswordFile}");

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
        };
        return new(handler) { Timeout = Timeout.InfiniteTimeSpan, MaxResponseContentBufferSize = MaxReplyBytes };
    }
}
