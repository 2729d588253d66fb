using System.Text;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Events;

/// <summary>Posts each event to a URL. The URL may contain a secret, so messages name only its host.</summary>
internal sealed class AlertWebHook(Uri address, IReadOnlySet<string> kinds, TimeSpan timeout) : IAlert, IDisposable
{
    private const int MaxReplyBytes = 4096;
    private const int MaxReasonLength = 200;
    private const int MinSecretLength = 6;

    private readonly HttpClient _http = new() { Timeout = timeout };

    public bool Tells(string kind) => kinds.Contains(kind);

    public async Task<string?> RaiseAsync(NodeName node, StoredEvent happened)
    {
        try
        {
            using var content = WebHookContent.For(address, node, happened);
            using var response = await _http.PostAsync(address, content).ConfigureAwait(false);
            // After 301, 302 or 303, the client repeats the request as a GET, without the alert.
            if (response.RequestMessage?.Method != HttpMethod.Post)
                return $"{address.Host} redirected the request, which drops the alert. "
                    + "Set akkaha.alerts.web-hook to the final URL";
            if (response.IsSuccessStatusCode)
                return null;
            var reason = ReasonIn(await response.Content.ReadAsByteArrayAsync().ConfigureAwait(false));
            return FormattableString.Invariant(
                $"{address.Host} answered with HTTP {(int)response.StatusCode}{(reason.Length > 0 ? ": " : "")}{reason}");
        }
        catch (OperationCanceledException)
        {
            return FormattableString.Invariant($"{address.Host} did not answer within {timeout.TotalSeconds:0.#} s");
        }
        catch (HttpRequestException e)
        {
            return $"{address.Host} cannot be reached: {e.GetBaseException().Message}";
        }
    }

    public void Dispose() => _http.Dispose();

    // One line. An error page may repeat the URL, so every part of it that could be a secret is removed.
    private string ReasonIn(byte[] reply)
    {
        var text = Encoding.UTF8.GetString(reply, 0, Math.Min(reply.Length, MaxReplyBytes));
        var parts = address.PathAndQuery.Split('/', '?', '&', '=');
        foreach (var part in parts.Concat(parts.Select(Uri.UnescapeDataString)).Where(p => p.Length >= MinSecretLength))
            text = text.Replace(part, "***", StringComparison.Ordinal);
        var words = string.Concat(text.Select(c => char.IsControl(c) ? ' ' : c))
            .Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var line = string.Join(' ', words);
        return line.Length > MaxReasonLength ? $"{line[..MaxReasonLength]}…" : line;
    }
}
