using System.Globalization;
using System.Text;
using AkkaHa.Node.Diagnostics;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace AkkaHa.Api.Endpoints;

/// <summary><c>/metrics</c>: the node's gauges in the text format of Prometheus, sampled for each request.</summary>
internal static class MetricsEndpoint
{
    public static void Map(IEndpointRouteBuilder api, Gateway gateway) => api.MapGet("/metrics", async (HttpContext http) =>
    {
        var sample = await ClusterSample.TakeAsync(gateway.For(http), http.RequestAborted).ConfigureAwait(false);
        return TypedResults.Text(Text(sample), "text/plain; version=0.0.4; charset=utf-8");
    }).ExcludeFromDescription();

    private static string Text(ClusterSample sample)
    {
        var text = new StringBuilder();
        foreach (var (name, help, read) in ClusterGauges.All)
        {
            text.Append(CultureInfo.InvariantCulture, $"# HELP {name} {help}\n# TYPE {name} gauge\n");
            foreach (var measured in read(sample))
                text.Append(CultureInfo.InvariantCulture, $"{name}{Labels([.. measured.Tags])} {measured.Value}\n");
        }

        return text.ToString();
    }

    private static string Labels(KeyValuePair<string, object?>[] tags) =>
        tags.Length == 0 ? "" : $"{{{string.Join(',', tags.Select(tag => $"{tag.Key}=\"{Escaped(tag.Value)}\""))}}}";

    private static string Escaped(object? value) => $"{value}"
        .Replace("\\", "\\\\", StringComparison.Ordinal)
        .Replace("\"", "\\\"", StringComparison.Ordinal)
        .Replace("\n", "\\n", StringComparison.Ordinal);
}
