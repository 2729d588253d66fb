using System.Globalization;
using AkkaHa.Protocol.Wire;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace AkkaHa.Api.Endpoints;

/// <summary>
/// <c>POST /v1/gateway</c>: passes a message to the gateway and returns the reply, both in the nodes' wire format. It
/// is meant for the CLI of the same version; other programs use the JSON endpoints.
/// </summary>
internal static class GatewayEndpoint
{
    public const string Path = "/v1/gateway";

    private const string MessageHeader = "AkkaHa-Message";
    private const string TimeoutHeader = "AkkaHa-Timeout";

    private static readonly TimeSpan _defaultTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan _maxTimeout = TimeSpan.FromMinutes(10);

    public static void Map(IEndpointRouteBuilder api, Gateway gateway) =>
        api.MapPost(Path, (HttpContext http) => Answer(http, gateway)).ExcludeFromDescription();

    private static async Task Answer(HttpContext http, Gateway gateway)
    {
        var timeout = Timeout(http.Request);
        var answer = await gateway.Ask(http, await Read(http).ConfigureAwait(false), timeout).ConfigureAwait(false);
        var body = WireFormat.Write(answer);
        http.Response.Headers[MessageHeader] = WireFormat.ManifestOf(answer);
        http.Response.ContentType = "application/x-protobuf";
        http.Response.ContentLength = body.Length;
        await http.Response.BodyWriter.WriteAsync(body, http.RequestAborted).ConfigureAwait(false);
    }

    private static TimeSpan Timeout(HttpRequest request)
    {
        var text = request.Headers[TimeoutHeader].ToString();
        if (text.Length == 0)
            return _defaultTimeout;
        return int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var milliseconds) && milliseconds > 0
            ? TimeSpan.FromMilliseconds(Math.Min(milliseconds, _maxTimeout.TotalMilliseconds))
            : throw new FormatException($"{TimeoutHeader} is '{text}'; expected milliseconds, above 0");
    }

    private static async Task<object> Read(HttpContext http)
    {
        using var body = new MemoryStream();
        await http.Request.Body.CopyToAsync(body, http.RequestAborted).ConfigureAwait(false);
        var manifest = http.Request.Headers[MessageHeader].ToString();
        try
        {
            return WireFormat.Read(manifest, body.ToArray());
        }
        // A malformed message can throw any exception.
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            throw new FormatException($"the message '{manifest}' cannot be read: {e.Message}", e);
        }
    }
}
