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

internal static class DrillEndpoints
{
    public static void Map(IEndpointRouteBuilder api, Gateway gateway, Func<HttpContext, NodeClient> client)
    {
        var drills = api.MapGroup("/v1/drills").WithTags("drills");
        drills.MapGet("", (HttpContext http, CancellationToken stop) => client(http).GetDrillsAsync(stop))
            .WithName("listDrills").WithSummary("List the stored drill reports, newest first.");
        drills.MapGet("/{drill:long}", async (HttpContext http, long drill) =>
            (await client(http).GetDrillsAsync(http.RequestAborted).ConfigureAwait(false)).FirstOrDefault(d => d.Id == drill)
            ?? throw new RefusedException(
                StatusCodes.Status404NotFound,
                FormattableString.Invariant($"there is no drill {drill}; see /v1/drills")))
            .WithName("getDrill").WithSummary("Get a drill report.");
        drills.MapPost("", (HttpContext http, NewDrill drill, CancellationToken stop) =>
                client(http).BeginDrillAsync(drill, stop))
            .WithName("beginDrill")
            .WithSummary(
                "Start a drill: inject a fault, measure recovery, undo the fault. "
                + "The index in the response is the report's ID.");
        drills.MapPost("/stop", (HttpContext http, DrillStop order, CancellationToken stop) =>
                client(http).StopDrillAsync(order.Why, stop))
            .WithName("stopDrill").WithSummary("Stop the running drill and undo its fault, or stop the rehearsal.");
        drills.MapGet("/schedules", (HttpContext http, CancellationToken stop) =>
                client(http).GetDrillSchedulesAsync(stop))
            .WithName("listDrillSchedules").WithSummary("List the drill schedules.");
        drills.MapPut("/schedules/{kind}/{node}", (HttpContext http, string kind, string node, DrillTimes times) =>
                gateway.SubmitCommand(http, DrillAnswers.FromApi(kind, node, times)))
            .WithName("scheduleDrill")
            .WithSummary("Schedule a recurring drill. Replaces a schedule for the same kind and node.");
        drills.MapDelete("/schedules/{kind}/{node}", (HttpContext http, string kind, string node) =>
                gateway.SubmitCommand(http, new UnscheduleDrill(DrillTexts.Kind(kind), new NodeName(node))))
            .WithName("unscheduleDrill").WithSummary("Remove a drill schedule.");
    }
}
