using AkkaHa.Client;
using AkkaHa.Node.Embedding;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace AkkaHa.Api.Endpoints;

/// <summary>API tokens and revocations. Even the lists are for admins only.</summary>
internal static class CredentialEndpoints
{
    public static void Map(IEndpointRouteBuilder api, Func<HttpContext, NodeClient> client)
    {
        var group = api.MapGroup("/v1").WithTags("credentials");
        group.MapGet("/tokens", (HttpContext http, CancellationToken stop) => client(http).GetTokensAsync(stop))
            .WithName("listTokens").WithSummary("List the API tokens, without their secrets.");
        group.MapPost("/tokens", (HttpContext http, NewToken token, CancellationToken stop) =>
                client(http).CreateTokenAsync(token, stop))
            .WithName("createToken").WithSummary("Create an API token. Only this response has its secret.");
        group.MapDelete("/tokens/{name}", (HttpContext http, string name, CancellationToken stop) =>
                client(http).RevokeTokenAsync(name, stop))
            .WithName("revokeToken").WithSummary("Revoke an API token on all nodes.");
        group.MapGet("/certificates", (HttpContext http, CancellationToken stop) =>
                client(http).GetCertificatesAsync(stop))
            .WithName("listCertificates").WithSummary("List the certificates of the nodes, and the revocations.");
        group.MapPost("/certificates/revoke", (HttpContext http, NewRevocation revocation, CancellationToken stop) =>
                client(http).RevokeCertificateAsync(revocation, stop))
            .WithName("revokeCertificate")
            .WithSummary("Revoke the certificates of a name, or one of them, on all nodes.");
    }
}
