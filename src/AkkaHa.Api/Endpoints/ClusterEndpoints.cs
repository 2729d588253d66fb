using AkkaHa.Client;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Node.Answers;
using AkkaHa.Node.Embedding;
using AkkaHa.Protocol.Operator;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace AkkaHa.Api.Endpoints;

/// <summary>The endpoints for cluster status, nodes, votes, power and storages.</summary>
internal static class ClusterEndpoints
{
    public static void Map(IEndpointRouteBuilder api, Gateway gateway, Func<HttpContext, NodeClient> client)
    {
        var cluster = api.MapGroup("/v1").WithTags("cluster");
        cluster.MapGet("/status", (HttpContext http, CancellationToken stop) => client(http).GetStatusAsync(stop))
            .WithName("getStatus")
            .WithSummary("Get the cluster status. Without quorum, returns the last known status, marked as stale.");
        cluster.MapGet("/storages", (HttpContext http, CancellationToken stop) => client(http).GetStoragesAsync(stop))
            .WithName("listStorages").WithSummary("List the status of each storage on each node.");
        cluster.MapPut("/shutdown-policy", (HttpContext http, Shutdown shutdown) =>
                gateway.SubmitCommand(http, new SetShutdownPolicy((Core.State.ShutdownPolicy)shutdown.Policy)))
            .WithName("setShutdownPolicy")
            .WithSummary("Set the policy for guests on a node that reboots or shuts down.");
        cluster.MapPut("/armed", (HttpContext http, Arming arming, CancellationToken stop) =>
                client(http).SetArmedAsync(arming, stop))
            .WithName("setArmed").WithSummary("Disarm HA, for example during network maintenance, or arm it again.");
        MapAutomation(cluster.MapGroup("/cluster"), client);
        MapNodes(api.MapGroup("/v1/nodes").WithTags("nodes"), gateway, client);
        MapFencing(api.MapGroup("/v1").WithTags("fencing"), gateway, client);
        MapVotes(api.MapGroup("/v1/quorum").WithTags("votes"), gateway, client);
    }

    private static void MapAutomation(RouteGroupBuilder cluster, Func<HttpContext, NodeClient> client)
    {
        cluster.MapGet("/options", (HttpContext http, CancellationToken stop) => client(http).GetOptionsAsync(stop))
            .WithName("getOptions")
            .WithSummary("Get the cluster's options, and the guests that automatic protection has not added.");
        cluster.MapPatch("/options", (HttpContext http, AutomationChange change, CancellationToken stop) =>
                client(http).SetOptionsAsync(change, stop))
            .WithName("setOptions").WithSummary("Turn admission control or automatic protection on or off.");
        cluster.MapGet("/shutdown", (HttpContext http, CancellationToken stop) => client(http).GetShutdownAsync(stop))
            .WithName("getShutdown").WithSummary("Get the progress of the cluster shutdown.");
        cluster.MapPost("/shutdown/plan", (HttpContext http, NewClusterShutdown request, CancellationToken stop) =>
                client(http).PlanShutdownAsync(request, stop))
            .WithName("planShutdown").WithSummary("Preview the timetable of a cluster shutdown. Changes nothing.");
        cluster.MapPost("/shutdown", (HttpContext http, NewClusterShutdown request, CancellationToken stop) =>
                client(http).BeginShutdownAsync(request, stop))
            .WithName("beginShutdown").WithSummary("Stop all guests in reverse order, and optionally the hosts.");
        cluster.MapDelete("/shutdown", (HttpContext http, CancellationToken stop) => client(http).CancelShutdownAsync(stop))
            .WithName("cancelShutdown").WithSummary("Cancel the cluster shutdown. The guests start again.");
    }

    private static void MapNodes(RouteGroupBuilder nodes, Gateway gateway, Func<HttpContext, NodeClient> client)
    {
        nodes.MapGet("", async (HttpContext http, CancellationToken stop) =>
        {
            var status = await client(http).GetStatusAsync(stop).ConfigureAwait(false);
            return new NodeList(status.AnsweredBy, status.Stale, status.Nodes);
        }).WithName("listNodes").WithSummary("List all nodes.");
        nodes.MapPut("/{name}/maintenance",
                (HttpContext http, string name, Client.Maintenance maintenance, CancellationToken stop) =>
                    client(http).PutMaintenanceAsync(name, maintenance, stop))
            .WithName("setMaintenance").WithSummary("Enable or disable maintenance mode, which drains a node.");
        nodes.MapPost("/{name}/leave", (HttpContext http, string name, Leave leave) =>
                gateway.SubmitCommand(http, new BeginLeave(new NodeName(name), (Core.State.LeaveKind)leave.Kind)))
            .WithName("announceLeave")
            .WithSummary("Announce a node's reboot or shutdown. The shutdown policy applies to its guests.");
        nodes.MapPost("/{name}/stay", (HttpContext http, string name) => gateway.SubmitCommand(http, new CancelLeave(new NodeName(name))))
            .WithName("cancelLeave").WithSummary("Cancel an announced reboot or shutdown.");
        nodes.MapPost("/{name}/release", (HttpContext http, string name) => gateway.SubmitCommand(http, new ReleaseNode(new NodeName(name))))
            .WithName("releaseNode").WithSummary("Release a node from quarantine after repeated failures.");
        nodes.MapPost("/{name}/replace", (HttpContext http, string name) =>
                gateway.SubmitCommand(http, new ReplaceMachine(new NodeName(name))))
            .WithName("replaceMachine").WithSummary("Allow a new machine to replace a node that is off.");
    }

    private static void MapFencing(RouteGroupBuilder api, Gateway gateway, Func<HttpContext, NodeClient> client)
    {
        api.MapGet("/fencing/test", async Task<FenceTest> (HttpContext http) =>
                StatusAnswers.Of(await gateway.Ask(http, LastFenceTestRequest.Instance).ConfigureAwait(false)))
            .WithName("getLastFenceTest")
            .WithSummary("Get the results of this node's last fence test, without running a new one.");
        api.MapPost("/fencing/test", (HttpContext http, FenceTestOrder order, CancellationToken stop) =>
                client(http).TestFencingAsync(order, stop))
            .WithName("testFencing")
            .WithSummary("Test the fence devices by reading the power status. Changes nothing.");
        api.MapPut("/nodes/{name}/power", (HttpContext http, string name, Power power) =>
                gateway.SubmitCommand(http, new SwitchPower(new NodeName(name), power.On, power.Why)))
            .WithName("switchPower").WithSummary("Power a node on or off through its fence devices.");
        api.MapPost("/nodes/{name}/approve-fencing", (HttpContext http, string name) =>
                gateway.SubmitCommand(http, new ApproveFencing(new NodeName(name))))
            .WithName("approveFencing").WithSummary("Approve fencing a lost node after many nodes were lost at once.");
        api.MapPost("/nodes/{name}/confirm-off", (HttpContext http, string name, OffWord confirmation) => confirmation.IKnowItIsOff
            ? gateway.Commit(http, new ConfirmOff(new NodeName(name), new BootId(confirmation.Boot)) { IsForced = confirmation.Force })
            : throw new FormatException(
                $"verify that {name} is powered off, then set iKnowItIsOff. "
                + "If it is still running, its guests will run twice and corrupt their disks"))
            .WithName("confirmOff")
            .WithSummary("Confirm that a lost node is powered off, so that its guests fail over.");
    }

    private static void MapVotes(RouteGroupBuilder quorum, Gateway gateway, Func<HttpContext, NodeClient> client)
    {
        quorum.MapGet("", (HttpContext http, CancellationToken stop) => client(http).GetQuorumAsync(stop))
            .WithName("getQuorum")
            .WithSummary("Get the voters, their reachability and the status of their state log replicas.");
        quorum.MapPost("/init", Task<Committed> (HttpContext http) => gateway.Commit(http, InitCluster.Instance))
            .WithName("initCluster")
            .WithSummary("Initialize a new cluster without waiting for all configured voters.");
        quorum.MapPost("/expected", (HttpContext http, ExpectedVotes expected) => gateway.Commit(
            http,
            new ForceExpected(expected.Votes, [.. expected.Dead.Select(n => new NodeName(n))], expected.IKnowTheyAreOff)
            {
                IsForced = expected.Force,
                Disarms = expected.Disarm,
            }))
            .WithName("forceExpectedVotes")
            .WithSummary(
                "DANGEROUS: lower the expected votes after losing the majority. "
                + "Guests can run twice if an excluded voter is still running.");
        quorum.MapPut("/voters/{name}", (HttpContext http, string name) =>
                gateway.Commit(http, new ChangeVoter(VoterChange.Add, new NodeName(name))))
            .WithName("addVoter").WithSummary("Give a node a vote.");
        quorum.MapDelete("/voters/{name}", (HttpContext http, string name) =>
                gateway.Commit(http, new ChangeVoter(VoterChange.Remove, new NodeName(name))))
            .WithName("removeVoter").WithSummary("Remove a node's vote.");
        quorum.MapPost("/voters/{name}/replace", (HttpContext http, string name) =>
                gateway.Commit(http, new ChangeVoter(VoterChange.Replace, new NodeName(name))))
            .WithName("replaceVoter").WithSummary("Transfer a node's vote to its current state log replica.");
    }
}
