using AkkaHa.Api.SignIn;
using AkkaHa.Client;
using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Node.Answers;
using AkkaHa.Node.Embedding;
using AkkaHa.Protocol.Operator;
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
        drills.MapGet("/{drill:long}", (HttpContext http, long drill) => Report(http, client(http), drill))
            .WithName("getDrill").WithSummary("Get a drill report.");
        drills.MapGet("/{drill:long}/markdown", async (HttpContext http, long drill) =>
                DrillText.Markdown(await Report(http, client(http), drill).ConfigureAwait(false)))
            .WithName("getDrillMarkdown").WithSummary("Get a drill report as Markdown.");
        drills.MapPost("/canary", (HttpContext http, string? node) => StartCanary(http, gateway, client(http), node))
            .WithName("startCanary")
            .WithSummary("Start the cluster's canary. If there is none, create one on this node's shared storage.");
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
        drills.MapPut(
                "/schedules/{kind}/{node}",
                (HttpContext http, string kind, string node, DrillTimes times, bool? create, string? replaces) =>
                    Schedule(http, gateway, DrillAnswers.FromApi(kind, node, times), create == true, replaces))
            .WithName("scheduleDrill")
            .WithSummary(
                "Schedule a recurring drill. Replaces a schedule for the same kind and node, except with create. "
                + "With replaces=KIND/NODE, it replaces that schedule and no other.");
        drills.MapDelete("/schedules/{kind}/{node}", (HttpContext http, string kind, string node) =>
                gateway.SubmitCommand(http, new UnscheduleDrill(DrillTexts.Kind(kind), new NodeName(node))))
            .WithName("unscheduleDrill").WithSummary("Remove a drill schedule.");
    }

    private static async Task<DrillReport> Report(HttpContext http, NodeClient client, long drill) =>
        (await client.GetDrillsAsync(http.RequestAborted).ConfigureAwait(false)).FirstOrDefault(d => d.Id == drill)
        ?? throw new RefusedException(
            StatusCodes.Status404NotFound, FormattableString.Invariant($"there is no drill {drill}; see /v1/drills"));

    private static async Task<Resource> StartCanary(HttpContext http, Gateway gateway, NodeClient client, string? node)
    {
        // The disk is created before the command that would check the role.
        await http.RequireAsync(Role.Admin).ConfigureAwait(false);
        Revocable.CheckAgain(http, Role.Admin);
        NodeName? home = node is null ? null : new NodeName(node);
        var canaries = gateway.Canaries
            ?? throw new RefusedException(StatusCodes.Status409Conflict, "this node cannot create guests");
        var id = await canaries.EnsureAsync(gateway.For(http), home, http.RequestAborted).ConfigureAwait(false);
        return await client.GetResourceAsync(id.ToString(), http.RequestAborted).ConfigureAwait(false);
    }

    private static async Task<Committed> Schedule(
        HttpContext http, Gateway gateway, ScheduleDrill command, bool mustBeNew, string? replaces)
    {
        var (kind, node) = (command.Schedule.Kind, command.Schedule.Node);
        var old = replaces?.Split('/') switch
        {
            null => null,
            [var oldKind, var oldNode] => new UnscheduleDrill(DrillTexts.Kind(oldKind), new NodeName(oldNode)),
            _ => throw new FormatException($"replaces is '{replaces}'; expected KIND/NODE"),
        };
        if (old is null ? !mustBeNew : old == new UnscheduleDrill(kind, node))
            return await gateway.SubmitCommand(http, command).ConfigureAwait(false);

        var known = (await gateway.Ask(http, DrillQuery.Instance).ConfigureAwait(false)).Schedules;
        if (known.Find(s => s.Kind == kind && s.Node == node) is { } existing)
        {
            throw new RefusedException(
                StatusCodes.Status409Conflict,
                $"{node}: a {DrillTexts.Name(kind)} drill is already scheduled ('{existing.Cron}'). "
                + "Edit or remove that schedule.");
        }

        // The old schedule goes last, so that a refusal of the new one keeps it.
        var committed = await gateway.SubmitCommand(http, command).ConfigureAwait(false);
        return old is not null && known.Exists(s => s.Kind == old.Kind && s.Node == old.Node)
            ? await gateway.SubmitCommand(http, old).ConfigureAwait(false)
            : committed;
    }
}
