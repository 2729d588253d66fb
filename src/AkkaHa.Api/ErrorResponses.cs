using System.Text.Json;
using System.Text.RegularExpressions;
using AkkaHa.Api.Endpoints;
using AkkaHa.Client;
using Microsoft.AspNetCore.Http;

namespace AkkaHa.Api;

/// <summary>Middleware that answers every failure with a status code and its reason as JSON.</summary>
internal static partial class ErrorResponses
{
    private const string BadRequestReason = "a parameter is invalid, or the body is missing; see /v1/openapi.json";

    public static async Task InvokeAsync(HttpContext http, RequestDelegate next)
    {
        http.Response.Headers.XContentTypeOptions = "nosniff";
        try
        {
            await next(http).ConfigureAwait(false);
            var response = http.Response;
            if (!response.HasStarted && response.StatusCode is >= 400 and var status && response.ContentLength is null)
                await Write(http, status, Text(status, http.Request)).ConfigureAwait(false);
        }
        catch (Exception e) when (Status(e) is { } status && !http.Response.HasStarted)
        {
            if (e is RefusedException { RetryAfter: { } wait })
                http.Response.Headers.RetryAfter = FormattableString.Invariant($"{Math.Ceiling(wait.TotalSeconds)}");
            await Write(http, status, Reason(e)).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (http.RequestAborted.IsCancellationRequested)
        {
            // The client has disconnected.
        }
    }

    private static int? Status(Exception e) => e switch
    {
        RefusedException refused => refused.Status,
        AkkaHaException refused => (int)refused.Status,
        BadHttpRequestException bad => bad.StatusCode,
        // User input goes through the same parsers as on the command line.
        FormatException or JsonException => StatusCodes.Status400BadRequest,
        OperationCanceledException => null,
        _ => StatusCodes.Status500InternalServerError,
    };

    private static string Reason(Exception e) =>
        (e as JsonException ?? e.InnerException as JsonException) is { } json ? $"the body cannot be read: {Problem(json)}"
        : e is BadHttpRequestException { StatusCode: StatusCodes.Status400BadRequest } ? BadRequestReason
        : e.Message;

    /// <summary>Describes what is wrong with a body, without the .NET type names in the serializer's message.</summary>
    private static string Problem(JsonException json) =>
        json.InnerException is JsonException syntax ? syntax.Message
        : UnknownProperty().Match(json.Message) is { Success: true } unknown
            ? $"unknown property '{unknown.Groups["name"].Value}'; see /v1/openapi.json"
        : MissingProperties().Match(json.Message) is { Success: true } missing ? $"missing {missing.Groups["names"].Value}"
        : $"invalid value at {json.Path ?? "$"}; see /v1/openapi.json";

    [GeneratedRegex("^The JSON property '(?<name>.*)' could not be mapped")]
    private static partial Regex UnknownProperty();

    [GeneratedRegex("missing required properties including: (?<names>'.*')")]
    private static partial Regex MissingProperties();

    private static string Text(int status, HttpRequest request) => status switch
    {
        StatusCodes.Status400BadRequest => BadRequestReason,
        StatusCodes.Status404NotFound => $"{request.Path} was not found; see /v1/openapi.json",
        StatusCodes.Status405MethodNotAllowed =>
            $"{request.Path} does not support {request.Method}; see /v1/openapi.json",
        StatusCodes.Status415UnsupportedMediaType => "the body must be JSON (Content-Type: application/json)",
        _ => FormattableString.Invariant($"the request was refused ({status})"),
    };

    private static Task Write(HttpContext http, int status, string reason)
    {
        http.Response.Headers.ContentLength = null;
        http.Response.StatusCode = status;
        // The web page has its own sign-in form. This header would open the browser's dialog.
        if (status == StatusCodes.Status401Unauthorized && !http.Request.Headers.ContainsKey(PageEndpoints.Header))
            http.Response.Headers.WWWAuthenticate = "Basic realm=\"AkkaHa\", charset=\"UTF-8\"";
        return http.Response.WriteAsJsonAsync(new Refusal(reason), ApiJson.Options, http.RequestAborted);
    }
}
