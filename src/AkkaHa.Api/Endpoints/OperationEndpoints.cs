using AkkaHa.Client;
using AkkaHa.Node.Embedding;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace AkkaHa.Api.Endpoints;

/// <summary>Rolling maintenance, load balancing, protection and problems.</summary>
internal static class OperationEndpoints
{
    public static void Map(IEndpointRouteBuilder api, Func<HttpContext, NodeClient> client)
    {
        var group = api.MapGroup("/v1").WithTags("operations");
        group.MapGet("/activity", (HttpContext http, CancellationToken stop) => client(http).GetActivityAsync(stop))
            .WithName("getActivity").WithSummary("Get the nodes' CPU and memory use, and the running migrations.");
        group.MapGet("/protection", (HttpContext http, CancellationToken stop) => client(http).GetProtectionAsync(stop))
            .WithName("getProtection")
            .WithSummary("Get each running guest's failover target, or the reason it has none.");
        group.MapGet("/problems", (HttpContext http, CancellationToken stop) => client(http).GetProblemsAsync(stop))
            .WithName("getProblems").WithSummary("Get the cluster's problems, including muted ones.");
        group.MapPost("/problems/mute", (HttpContext http, ProblemMute mute, CancellationToken stop) =>
                client(http).MuteProblemAsync(mute, stop))
            .WithName("muteProblem").WithSummary("Mute a problem for a time, or end its mute.");
        group.MapGet("/checklist", (HttpContext http, CancellationToken stop) => client(http).GetChecklistAsync(stop))
            .WithName("getChecklist").WithSummary("Get the checklists of 'akkaha doctor' for this node.");
        group.MapGet("/rebalance", (HttpContext http, CancellationToken stop) => client(http).PlanRebalanceAsync(stop))
            .WithName("planRebalance")
            .WithSummary("Get the migrations that would balance the load, or the running plan.");
        group.MapPost("/rebalance", (HttpContext http, CancellationToken stop) => client(http).RebalanceAsync(stop))
            .WithName("rebalance").WithSummary("Plan a rebalance and start it. Returns the plan at once.");
        group.MapGet("/rolling", (HttpContext http, CancellationToken stop) => client(http).GetRollingAsync(stop))
            .WithName("getRolling").WithSummary("Get the progress of the current or last rolling maintenance.");
        group.MapPost("/rolling", (HttpContext http, NewRollingMaintenance request, CancellationToken stop) =>
                client(http).StartRollingAsync(request, stop))
            .WithName("startRolling").WithSummary("Drain, patch and reboot the nodes one at a time.");
        group.MapPost("/rolling/stop", (HttpContext http, CancellationToken stop) => client(http).StopRollingAsync(stop))
            .WithName("stopRolling").WithSummary("Stop rolling maintenance. The current node stays in maintenance.");
    }
}
