using AkkaHa.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace AkkaHa.Api.Endpoints;

/// <summary>The web page. Its files are the same for everybody and tell nothing; what it shows, it asks the API for.</summary>
internal static class PageEndpoints
{
    /// <summary>Marks the requests of the web page.</summary>
    public const string Header = "X-AkkaHa-Page";

    // Nothing from foreign hosts, no code but its own files, no frame around it. The other nodes of the cluster are asked when this one has died.
    private const string Policy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self' https:; frame-ancestors 'none'; base-uri 'none'; form-action 'none'";

    public static void Map(IEndpointRouteBuilder api, Neighbours neighbours)
    {
        api.MapGet("/", (HttpContext http) => File(http, "index.html")).ExcludeFromDescription()
            .AllowAnonymous();
        api.MapGet("/page/{file}", (HttpContext http, string file) => File(http, file)).ExcludeFromDescription()
            .AllowAnonymous();
        api.MapGet("/v1/session", (HttpContext http) =>
        {
            var caller = Caller.Of(http.User);
            return new Session(caller.Name, caller.Role.ToString().ToLowerInvariant(), neighbours.Of(http.Request));
        }).WithTags("cluster").WithName("getSession").WithSummary("Get the caller's name and role.");
    }

    private static IResult File(HttpContext http, string name)
    {
        if (typeof(PageEndpoints).Assembly.GetManifestResourceStream("page/" + name) is not { } file)
            return TypedResults.NotFound();
        http.Response.Headers.ContentSecurityPolicy = Policy;
        http.Response.Headers["Referrer-Policy"] = "no-referrer";
        // Another version of the daemon has another page.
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
