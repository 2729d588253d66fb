using AkkaHa.Client;
using AkkaHa.Core.Model;
using AkkaHa.Core.State.Drills;
using AkkaHa.Node.Answers;
using AkkaHa.Node.Embedding;
using AkkaHa.Protocol.Operator;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace AkkaHa.Api.Endpoints;

internal static class RehearsalEndpoints
{
    public static void Map(IEndpointRouteBuilder api, Gateway gateway, Func<HttpContext, NodeClient> client)
    {
        api.MapGet("/v1/recovery-times", (HttpContext http, CancellationToken stop) =>
                client(http).GetRecoveryTimesAsync(stop))
            .WithTags("drills").WithName("listRecoveryTimes")
            .WithSummary("List each guest's rehearsal result and predicted recovery time.");
        api.MapGet("/v1/recovery-times/markdown", async (HttpContext http, CancellationToken stop) =>
                RehearsalText.RecoveryTimes(await client(http).GetRecoveryTimesAsync(stop).ConfigureAwait(false)))
            .WithTags("drills").WithName("getRecoveryTimesMarkdown").WithSummary("Get the recovery times as Markdown.");

        var runs = api.MapGroup("/v1/rehearsals").WithTags("drills");
        runs.MapGet("", (HttpContext http, CancellationToken stop) => client(http).GetRehearsalsAsync(stop))
            .WithName("listRehearsals").WithSummary("List the stored reports of rehearsals, newest first.");
        runs.MapPost("", (HttpContext http, NewRehearsal request, CancellationToken stop) =>
                client(http).BeginRehearsalAsync(request, stop))
            .WithName("beginRehearsal")
            .WithSummary("Start copies of guests on their failover targets. The index in the response is the report's ID.");
        runs.MapGet("/{drill:long}/screenshots/{node}/{id}", (HttpContext http, long drill, string node, string id) =>
                gateway.For(http).AskAsync(
                    () => new ScreenshotRequest(new(drill, ResourceId.Parse(id)), new NodeName(node)),
                    (ScreenshotReply reply) => new Screenshot(reply.Png),
                    http.RequestAborted))
            .WithName("getScreenshot").WithSummary("Get the console of a guest's copy from the node that ran it.");

        runs.MapGet("/schedules", (HttpContext http, CancellationToken stop) =>
                gateway.For(http).AskAsync(() => new RehearsalQuery(), RehearsalAnswers.Schedules, stop))
            .WithName("listRehearsalSchedules").WithSummary("List the schedules of rehearsals.");
        runs.MapPost("/schedules", (HttpContext http, RehearsalTimes times, bool? create) =>
                Schedule(http, gateway, RehearsalAnswers.FromApi(times), create == true))
            .WithName("scheduleRehearsal")
            .WithSummary(
                "Schedule a recurring rehearsal. "
                + "Replaces the schedule of the same guest, or of all guests, except with create.");
        runs.MapDelete("/schedules/{id}", (HttpContext http, string id) =>
                gateway.SubmitCommand(http, new UnscheduleRehearsal(id == "all" ? null : ResourceId.Parse(id))))
            .WithName("unscheduleRehearsal").WithSummary("Remove the schedule of a guest, or that of 'all'.");
    }

    private static async Task<Committed> Schedule(
        HttpContext http, Gateway gateway, ScheduleRehearsal command, bool mustBeNew)
    {
        var request = command.Schedule.Request;
        var known = mustBeNew ? (await gateway.Ask(http, new RehearsalQuery()).ConfigureAwait(false)).Schedules : [];
        return known.Find(schedule => schedule.Request.Guest == request.Guest) is { } existing
            ? throw new RefusedException(
                StatusCodes.Status409Conflict,
                $"A rehearsal of {request.Subject} is already scheduled ('{existing.Cron}'). "
                + "Edit or remove that schedule.")
            : await gateway.SubmitCommand(http, command).ConfigureAwait(false);
    }
}
