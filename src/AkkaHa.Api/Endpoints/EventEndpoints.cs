using System.Globalization;
using System.Net.ServerSentEvents;
using AkkaHa.Client;
using AkkaHa.Node.Answers;
using AkkaHa.Node.Embedding;
using AkkaHa.Protocol.Operator;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace AkkaHa.Api.Endpoints;

internal static class EventEndpoints
{
    public static void Map(IEndpointRouteBuilder api, Gateway gateway, TimeProvider time)
    {
        var events = api.MapGroup("/v1/events").WithTags("events");
        events.MapGet("", (HttpContext http, long? since, int? limit, string? subject, string? kind) =>
                new NodeEvents(gateway.For(http), subject, kind).ListAsync(since, Limit(limit), http.RequestAborted))
            .WithName("listEvents")
            .WithSummary("List this node's latest events, or those after a sequence number, oldest first.");
        api.MapGet("/v1/history", (HttpContext http, DateTimeOffset? from, int? limit, string? subject, bool? gaps) =>
                new NodeEvents(gateway.For(http), subject)
                    .HistoryAsync(from, Limit(limit), http.RequestAborted, gaps == true))
            .WithTags("events").WithName("getHistory")
            .WithSummary(
                "List the latest events of all nodes, oldest first. With gaps=true, one event of kind history-gap "
                + "follows for each node that does not answer.");
        api.MapGet("/v1/outages", (HttpContext http, CancellationToken stop) => gateway.For(http).AskAsync(
                () => new OutageQuery(), (OutageReply own) => OutageAnswers.ToApi(own.Outages), stop))
            .WithTags("events").WithName("listOutages")
            .WithSummary("List the current outages and the latest past ones, newest first.");
        events.MapGet("/stream", async (HttpContext http, long? since, string? subject, string? kind) =>
        {
            // The last event that a reconnecting client has received.
            if (http.Request.Headers["Last-Event-ID"].ToString() is { Length: > 0 } last)
                since = long.Parse(last, NumberStyles.None, CultureInfo.InvariantCulture);
            var log = new NodeEvents(gateway.For(http), subject, kind);
            // Before the response starts, so that a failure can still set the status code.
            since ??= await log.LastSequenceAsync(http.RequestAborted).ConfigureAwait(false);
            return TypedResults.ServerSentEvents(log.FollowAsync(since, time, http.RequestAborted)
                .Select(e => new SseItem<Event>(e) { EventId = e.Sequence.ToString(CultureInfo.InvariantCulture) }));
        }).Produces<Event>(StatusCodes.Status200OK, "text/event-stream").WithName("followEvents")
            .WithSummary("Stream this node's new events as server-sent events.");
    }

    private static int Limit(int? limit) => limit is < 1 or > NodeEvents.MaxLimit
        ? throw new FormatException(
            FormattableString.Invariant($"limit is {limit}; expected 1 to {NodeEvents.MaxLimit}"))
        : limit ?? NodeEvents.DefaultLimit;
}
