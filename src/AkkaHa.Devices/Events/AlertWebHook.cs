using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Events;

/// <summary>
/// Posts each event as JSON to a URL. The <c>text</c> field, which chats show, is the whole sentence. The URL may
/// contain a secret, so messages name only its host.
/// </summary>
internal sealed class AlertWebHook(Uri address, IReadOnlySet<string> kinds, TimeSpan timeout) : IAlert, IDisposable
{
    private readonly HttpClient _http = new() { Timeout = timeout };

    public bool Tells(string kind) => kinds.Contains(kind);

    public async Task<string?> RaiseAsync(NodeName node, StoredEvent happened)
    {
        var body = new JsonObject
        {
            ["text"] = $"AkkaHa on {node}: {happened.Text}",
            ["node"] = node.Value,
            ["kind"] = happened.Kind,
            ["subject"] = happened.Subject,
            ["time"] = happened.At.UtcDateTime.ToString("O", CultureInfo.InvariantCulture),
        };
        try
        {
            using var content = new StringContent(body.ToJsonString(), Encoding.UTF8, "application/json");
            using var response = await _http.PostAsync(address, content).ConfigureAwait(false);
            return response.IsSuccessStatusCode
                ? null
                : string.Create(
                    CultureInfo.InvariantCulture, $"{address.Host} answered with HTTP {(int)response.StatusCode}");
        }
        catch (OperationCanceledException)
        {
            return FormattableString.Invariant($"{address.Host} did not answer within {timeout.TotalSeconds:0.#} s");
        }
        catch (HttpRequestException e)
        {
            return $"{address.Host} cannot be reached: {e.Message}";
        }
    }

    public void Dispose() => _http.Dispose();
}
