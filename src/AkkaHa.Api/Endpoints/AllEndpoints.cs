using AkkaHa.Client;
using AkkaHa.Node.Embedding;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace AkkaHa.Api.Endpoints;

internal static class AllEndpoints
{
    public static void Map(IEndpointRouteBuilder api, Gateway gateway, PeerApis peerApis, TimeProvider time)
    {
        api.MapGet("/health", () => new Health(true)).AllowAnonymous()
            .WithTags("cluster").WithName("getHealth")
            .WithSummary("Check that the node's API responds. Needs no authentication.");
        api.MapGet("/v1/openapi.json", () => TypedResults.Stream(
                typeof(AllEndpoints).Assembly.GetManifestResourceStream("openapi.json")!, "application/json"))
            .ExcludeFromDescription();
        Func<HttpContext, NodeClient> client = http => new NodeClient(gateway.For(http), time);
        GatewayEndpoint.Map(api, gateway);
        ClusterEndpoints.Map(api, gateway, client);
        ResourceEndpoints.Map(api, gateway, client);
        EventEndpoints.Map(api, gateway, time);
        DrillEndpoints.Map(api, gateway, client);
        RehearsalEndpoints.Map(api, gateway, client);
        OperationEndpoints.Map(api, client);
        CredentialEndpoints.Map(api, client);
        MetricsEndpoint.Map(api, gateway);
        PageEndpoints.Map(api, peerApis);
    }
}
