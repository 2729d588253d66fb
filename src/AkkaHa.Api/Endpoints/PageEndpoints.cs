using AkkaHa.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace AkkaHa.Api.Endpoints;

/// <summary>Serves the web page. Its files are static and reveal nothing; it gets all data from the API.</summary>
internal static class PageEndpoints
{
    /// <summary>Marks the requests of the web page.</summary>
    public const string Header = "X-AkkaHa-Page";

    // Allows only the page's own files and forbids framing. It connects to other nodes if this one fails.
    private const string ContentSecurityPolicy =
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; "
        + "connect-src 'self' https:; frame-ancestors 'none'; base-uri 'none'; form-action 'none'";

    public static void Map(IEndpointRouteBuilder api, PeerApis peerApis)
    {
        api.MapGet("/", (HttpContext http) => File(http, "index.html")).ExcludeFromDescription()
            .AllowAnonymous();
        api.MapGet("/page/{file}", (HttpContext http, string file) => File(http, file)).ExcludeFromDescription()
            .AllowAnonymous();
        api.MapGet("/v1/session", (HttpContext http) =>
        {
            var caller = Caller.Of(http.User);
            return new Session(caller.Name, caller.Role.ToString().ToLowerInvariant(), peerApis.UrlsFor(http.Request));
        }).WithTags("cluster").WithName("getSession").WithSummary("Get the caller's name and role.");
    }

    private static IResult File(HttpContext http, string name)
    {
        if (typeof(PageEndpoints).Assembly.GetManifestResourceStream("page/" + name) is not { } file)
            return TypedResults.NotFound();
        http.Response.Headers.ContentSecurityPolicy = ContentSecurityPolicy;
        http.Response.Headers["Referrer-Policy"] = "no-referrer";
        // The files change when the daemon is upgraded.
        http.Response.Headers.CacheControl = "no-cache";
        return TypedResults.Stream(file, Path.GetExtension(name) switch
        {
            ".js" => "text/javascript",
            ".css" => "text/css",
            ".svg" => "image/svg+xml",
            _ => "text/html; charset=utf-8",
        });
    }
}
