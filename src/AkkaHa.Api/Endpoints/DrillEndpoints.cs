using AkkaHa.Client;
using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Node.Answers;
using AkkaHa.Node.Embedding;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace AkkaHa.Api.Endpoints;

/// <summary>Drills on this cluster, and what earlier ones have shown.</summary>
internal static class DrillEndpoints
{
    public static void Map(IEndpointRouteBuilder api, Gateway gateway, Func<HttpContext, NodeClient> client)
    {
        var drills = api.MapGroup("/v1/drills").WithTags("drills");
        drills.MapGet("", (HttpContext http, CancellationToken stop) => client(http).GetDrillsAsync(stop))
            .WithName("listDrills").WithSummary("The reports of all drills that the cluster remembers, newest first.");
        drills.MapGet("/{drill:long}", async (HttpContext http, long drill) =>
            (await client(http).GetDrillsAsync(http.RequestAborted).ConfigureAwait(false)).FirstOrDefault(d => d.Id == drill)
            ?? throw new RefusedException(StatusCodes.Status404NotFound, FormattableString.Invariant($"there is no drill {drill}; /v1/drills lists those that the cluster remembers")))
            .WithName("getDrill").WithSummary("The report of one drill.");
        drills.MapPost("", (HttpContext http, NewDrill drill, CancellationToken stop) =>
                client(http).BeginDrillAsync(drill, stop))
            .WithName("beginDrill").WithSummary("Break something on purpose, see what the cluster does about it, and mend it. The answer's index is the id of the report.");
        drills.MapPost("/stop", (HttpContext http, DrillStop order, CancellationToken stop) =>
                client(http).StopDrillAsync(order.Why, stop))
            .WithName("stopDrill").WithSummary("End the open drill: what it has broken is mended at once.");
        drills.MapGet("/schedules", (HttpContext http, CancellationToken stop) =>
                client(http).GetDrillSchedulesAsync(stop))
            .WithName("listDrillSchedules").WithSummary("The drills that are done again and again.");
        drills.MapPut("/schedules/{kind}/{node}", (HttpContext http, string kind, string node, DrillTimes times) => gateway.Give(http, Drills.Taken(kind, node, times)))
            .WithName("scheduleDrill").WithSummary("Have a drill done again and again. One of the same kind and node is replaced.");
        drills.MapDelete("/schedules/{kind}/{node}", (HttpContext http, string kind, string node) => gateway.Give(http, new UnscheduleDrill(DrillWords.Kind(kind), new NodeName(node))))
            .WithName("unscheduleDrill").WithSummary("End that.");
    }
}
