using AkkaHa.Client;
using AkkaHa.Node.Embedding;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace AkkaHa.Api.Endpoints;

/// <summary>Rolling maintenance, load balancing and protection.</summary>
internal static class OperationEndpoints
{
    public static void Map(IEndpointRouteBuilder api, Func<HttpContext, NodeClient> client)
    {
        var group = api.MapGroup("/v1").WithTags("operations");
        group.MapGet("/rolling", (HttpContext http, CancellationToken stop) => client(http).GetRollingAsync(stop))
            .WithName("getRolling").WithSummary("The progress of the current or last rolling maintenance.");
        group.MapPost("/rolling", (HttpContext http, NewRollingMaintenance request, CancellationToken stop) =>
                client(http).StartRollingAsync(request, stop))
            .WithName("startRolling").WithSummary("Drain, patch and reboot the nodes one at a time.");
        group.MapPost("/rolling/stop", (HttpContext http, CancellationToken stop) => client(http).StopRollingAsync(stop))
            .WithName("stopRolling").WithSummary("Stop rolling maintenance. The current node stays in maintenance.");
    }
}
