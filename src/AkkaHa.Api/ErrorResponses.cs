using System.Text.Json;
using System.Text.RegularExpressions;
using AkkaHa.Api.Endpoints;
using AkkaHa.Client;
using Microsoft.AspNetCore.Http;

namespace AkkaHa.Api;

/// <summary>What every request passes: nobody is told anything before they have signed in, and whoever is refused is told why.</summary>
/// <param name="signIn">Tells who makes a request; null for nobody. Throws a <see cref="RefusedException"/>.</param>
/// <param name="neighbours">The other nodes, whose pages may ask.</param>
internal sealed partial class Guarding(Func<HttpContext, Task<Caller?>> signIn, Neighbours neighbours)
{
    /// <summary>Says only that the node's API answers.</summary>
    public const string OpenPath = "/health";

    private const string PageHeader = "X-AkkaHa-Page";
    private const string Unread = "a parameter cannot be read, or the body is missing; /v1/openapi.json says what is expected";

    public async Task Pass(HttpContext http, RequestDelegate next)
    {
        http.Response.Headers.XContentTypeOptions = "nosniff";
        try
        {
            if (neighbours.Contain(http.Request) && Welcome(http))
                return;
            if (http.Request.Path != OpenPath && !PageEndpoints.IsPage(http.Request))
            {
                if (!neighbours.Contain(http.Request))
                    RefuseOtherSites(http.Request);
                http.Features.Set(await signIn(http).ConfigureAwait(false) ?? throw new RefusedException(
                    StatusCodes.Status401Unauthorized, "sign in with a certificate of the cluster's authority, or with name and password"));
            }

            await next(http).ConfigureAwait(false);
            if (!http.Response.HasStarted && http.Response.StatusCode is >= 400 and var status && http.Response.ContentLength is null)
                await Write(http, status, Text(status, http.Request)).ConfigureAwait(false);
        }
        catch (Exception e) when (Status(e) is { } status && !http.Response.HasStarted)
        {
            // What is wrong with a change is told to those who may make one.
            var onlooker = status == StatusCodes.Status400BadRequest && !HttpMethods.IsGet(http.Request.Method) && http.Request.Path != GatewayEndpoint.Path
                && http.Features.Get<Caller>() is { Role: Role.Viewer } viewer ? viewer : null;
            await (onlooker is null ? Write(http, status, Reason(e)) : Write(http, StatusCodes.Status403Forbidden, $"{onlooker.Name} is viewer here, and only looks")).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (http.RequestAborted.IsCancellationRequested)
        {
            // Nobody is there to be told.
        }
    }

    /// <summary>
    /// Lets a page of another node read the answer. Its browser shows no certificate then, so such a page signs in with name and password.
    /// </summary>
    /// <returns>Whether it was only the browser's question beforehand, which is answered.</returns>
    private static bool Welcome(HttpContext http)
    {
        var headers = http.Response.Headers;
        headers.AccessControlAllowOrigin = http.Request.Headers.Origin;
        headers.Vary = "Origin";
        if (!HttpMethods.IsOptions(http.Request.Method))
            return false;
        headers.AccessControlAllowMethods = "GET, POST, PUT, PATCH, DELETE";
        headers.AccessControlAllowHeaders = $"authorization, content-type, {PageHeader}";
        http.Response.StatusCode = StatusCodes.Status204NoContent;
        return true;
    }

    /// <summary>A browser signs in by itself, also for a page of somebody else.</summary>
    private static void RefuseOtherSites(HttpRequest request)
    {
        var (site, origin) = (request.Headers["Sec-Fetch-Site"].ToString(), request.Headers.Origin.ToString());
        var isOther = site.Length > 0 ? site is not ("same-origin" or "none") : origin.Length > 0 && origin != $"{request.Scheme}://{request.Host}";
        if (isOther)
            throw new RefusedException(StatusCodes.Status403Forbidden, "a page of another site asks for this; only programs and pages of this node may");
    }

    private static int? Status(Exception e) => e switch
    {
        RefusedException refused => refused.Status,
        AkkaHaException refused => (int)refused.Status,
        BadHttpRequestException bad => bad.StatusCode,
        // What people write is read by the same code as on the command line.
        FormatException or JsonException => StatusCodes.Status400BadRequest,
        OperationCanceledException => null,
        _ => StatusCodes.Status500InternalServerError,
    };

    private static string Reason(Exception e) =>
        (e as JsonException ?? e.InnerException as JsonException) is { } json ? $"the body cannot be read: {Problem(json)}"
        : e is BadHttpRequestException { StatusCode: StatusCodes.Status400BadRequest } ? Unread
        : e.Message;

    /// <summary>What is wrong with a body, without the names of this program's types, which are in the reader's own words.</summary>
    private static string Problem(JsonException json) =>
        json.InnerException is JsonException syntax ? syntax.Message
        : Unknown().Match(json.Message) is { Success: true } unknown ? $"nothing is called '{unknown.Groups["name"].Value}' there; /v1/openapi.json says what is expected"
        : Missing().Match(json.Message) is { Success: true } missing ? $"it lacks {missing.Groups["names"].Value}"
        : $"{json.Path ?? "$"} cannot be what it is; /v1/openapi.json says what is expected";

    [GeneratedRegex("^The JSON property '(?<name>.*)' could not be mapped")]
    private static partial Regex Unknown();

    [GeneratedRegex("missing required properties including: (?<names>'.*')")]
    private static partial Regex Missing();

    private static string Text(int status, HttpRequest request) => status switch
    {
        StatusCodes.Status400BadRequest => Unread,
        StatusCodes.Status404NotFound => $"there is nothing at {request.Path}; /v1/openapi.json lists what there is",
        StatusCodes.Status405MethodNotAllowed => $"{request.Path} does not take {request.Method}; /v1/openapi.json lists what it takes",
        StatusCodes.Status415UnsupportedMediaType => "the body must be JSON (Content-Type: application/json)",
        _ => FormattableString.Invariant($"the request was refused ({status})"),
    };

    private static Task Write(HttpContext http, int status, string reason)
    {
        http.Response.Headers.ContentLength = null;
        http.Response.StatusCode = status;
        // The page asks for name and password itself; a browser would put up a window of its own.
        if (status == StatusCodes.Status401Unauthorized && !http.Request.Headers.ContainsKey(PageHeader))
            http.Response.Headers.WWWAuthenticate = "Basic realm=\"AkkaHa\", charset=\"UTF-8\"";
        return http.Response.WriteAsJsonAsync(new Refusal(reason), ApiJson.Options, http.RequestAborted);
    }
}
