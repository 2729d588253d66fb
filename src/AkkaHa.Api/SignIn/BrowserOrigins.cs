using AkkaHa.Api.Endpoints;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Cors.Infrastructure;
using Microsoft.AspNetCore.Http;

namespace AkkaHa.Api.SignIn;

/// <summary>Lets the web pages of the cluster's nodes call this API, and no other site.</summary>
internal sealed class BrowserOrigins(PeerApis peerApis) : ICorsPolicyProvider
{
    // Without credentials the browser presents no certificate, so the page of another node signs in with a password.
    private static readonly CorsPolicy OtherNodes = new CorsPolicyBuilder()
        .SetIsOriginAllowed(_ => true)
        .WithMethods("GET", "POST", "PUT", "PATCH", "DELETE")
        .WithHeaders("authorization", "content-type", PageEndpoints.Header)
        .WithExposedHeaders("retry-after")
        .Build();

    public Task<CorsPolicy?> GetPolicyAsync(HttpContext context, string? policyName) =>
        Task.FromResult(peerApis.IsPeerOrigin(context.Request) ? OtherNodes : null);

    /// <summary>CORS only hides the response. A forged request would still carry the browser's credentials.</summary>
    public Task RefuseOtherSites(HttpContext http, RequestDelegate next)
    {
        var request = http.Request;
        var (site, origin) = (request.Headers["Sec-Fetch-Site"].ToString(), request.Headers.Origin.ToString());
        var isOtherSite = site.Length > 0
            ? site is not ("same-origin" or "none")
            : origin.Length > 0 && origin != $"{request.Scheme}://{request.Host}";
        var isPublic = http.GetEndpoint()?.Metadata.GetMetadata<IAllowAnonymous>() is not null;
        return isOtherSite && !isPublic && !peerApis.IsPeerOrigin(request)
            ? throw new RefusedException(StatusCodes.Status403Forbidden, "requests from another site are not allowed")
            : next(http);
    }
}
