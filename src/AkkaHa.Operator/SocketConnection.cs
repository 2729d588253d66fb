using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Protocol.Wire;

namespace AkkaHa.Operator;

/// <summary>Connects to the local daemon over the Unix socket of its API.</summary>
internal sealed class SocketConnection : IGatewayConnection
{
    private const string MessageHeader = "AkkaHa-Message";

    // The node enforces the timeout itself. Ours is a little longer, and only catches a hung daemon.
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(2);

    private readonly HttpClient _http;

    private SocketConnection(HttpClient http) => _http = http;

    /// <summary>Connects to a daemon. If that fails, returns null and the reason.</summary>
    public static SocketConnection? TryOpen(string path, out string problem)
    {
        problem = LocalSocket.Refusal(path) switch
        {
            null => "",
            { SocketErrorCode: SocketError.AccessDenied } => "only root and the group of akkaha.api may connect to it; try sudo.",
            var refusal => $"{refusal.Message.TrimEnd('.')}. Check the daemon with 'systemctl status akkaha', "
                + "or use --node to connect to another node.",
        };
        return problem.Length > 0 ? null : new SocketConnection(new HttpClient(new SocketsHttpHandler
        {
            UseProxy = false,
            ConnectCallback = (_, _) =>
                ValueTask.FromResult<Stream>(new NetworkStream(LocalSocket.Connect(path), ownsSocket: true)),
        })
        {
            BaseAddress = new Uri("http://localhost/"),
            Timeout = Timeout.InfiniteTimeSpan,
        });
    }

    public async Task<object> Ask(NodeEndpoint node, object message, TimeSpan timeout)
    {
        using var deadline = new CancellationTokenSource(timeout + Grace, SystemClock.Instance);
        using var request = new HttpRequestMessage(HttpMethod.Post, "v1/gateway")
        {
            Content = new ByteArrayContent(WireFormat.Write(message)),
        };
        request.Headers.Add(MessageHeader, WireFormat.ManifestOf(message));
        request.Headers.Add("AkkaHa-Timeout", ((long)timeout.TotalMilliseconds).ToString(CultureInfo.InvariantCulture));
        try
        {
            using var response = await _http.SendAsync(request, deadline.Token).ConfigureAwait(false);
            var body = await response.Content.ReadAsByteArrayAsync(deadline.Token).ConfigureAwait(false);
            return response.StatusCode == HttpStatusCode.OK && response.Headers.TryGetValues(MessageHeader, out var manifest)
                ? WireFormat.Read(manifest.First(), body)
                : throw new OperatorException(Reason(response.StatusCode, body));
        }
        catch (OperationCanceledException)
        {
            throw new OperatorException(FormattableString.Invariant($"{node} did not answer within {timeout.TotalSeconds:0.#} s"));
        }
        catch (Exception e) when (e is HttpRequestException or IOException)
        {
            throw new OperatorException($"{node} closed the connection: {e.Message}");
        }
    }

    public ValueTask DisposeAsync()
    {
        _http.Dispose();
        return ValueTask.CompletedTask;
    }

    private static string Reason(HttpStatusCode status, byte[] body)
    {
        try
        {
            using var json = JsonDocument.Parse(body);
            if (json.RootElement.TryGetProperty("reason", out var reason) && reason.GetString() is { } text)
                return text;
        }
        catch (JsonException)
        {
            // The response is not from AkkaHa, so only its status code is known.
        }

        return string.Create(CultureInfo.InvariantCulture, $"The node answered with HTTP {(int)status}.");
    }
}
