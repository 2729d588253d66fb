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

/// <summary>The cluster and its nodes, their votes, their power and their storages.</summary>
internal static class ClusterEndpoints
{
    // Longer than the node takes to ask fence devices and the voters that are left.
    private static readonly TimeSpan _forceTimeout = TimeSpan.FromSeconds(25);

    public static void Map(IEndpointRouteBuilder api, Gateway gateway, Func<HttpContext, NodeClient> client)
    {
        var cluster = api.MapGroup("/v1").WithTags("cluster");
        cluster.MapGet("/status", (HttpContext http, CancellationToken stop) => client(http).GetStatusAsync(stop))
            .WithName("getStatus").WithSummary("How the cluster stands. Any node answers; without a quorum with what it remembers, marked as stale.");
        cluster.MapGet("/storages", (HttpContext http, CancellationToken stop) => client(http).GetStoragesAsync(stop))
            .WithName("listStorages").WithSummary("How each storage stands on each node.");
        cluster.MapPut("/shutdown-policy", (HttpContext http, Shutdown shutdown) => gateway.Give(http, new SetShutdownPolicy((Core.State.ShutdownPolicy)shutdown.Policy)))
            .WithName("setShutdownPolicy").WithSummary("Say what becomes of the guests of nodes that go away on purpose.");
        cluster.MapPut("/armed", (HttpContext http, Arming arming, CancellationToken stop) =>
                client(http).SetArmedAsync(arming, stop))
            .WithName("setArmed").WithSummary("Have HA do nothing, for work on the network, or act again.");
        MapNodes(api.MapGroup("/v1/nodes").WithTags("nodes"), gateway, client);
        MapFencing(api.MapGroup("/v1").WithTags("fencing"), gateway, client);
        MapVotes(api.MapGroup("/v1/quorum").WithTags("votes"), gateway, client);
    }

    private static void MapNodes(RouteGroupBuilder nodes, Gateway gateway, Func<HttpContext, NodeClient> client)
    {
        nodes.MapGet("", async (HttpContext http) =>
        {
            var status = await Status(http, gateway).ConfigureAwait(false);
            return new NodeList(status.AnsweredBy.Value, status.IsStale, Shown.Nodes(status));
        }).WithName("listNodes").WithSummary("All nodes.");
        nodes.MapPut("/{name}/maintenance", (HttpContext http, string name, Client.Maintenance maintenance, CancellationToken stop) =>
                client(http).SetMaintenanceAsync(name, maintenance.Enabled, stop))
            .WithName("setMaintenance").WithSummary("Move a node's guests away and place nothing there, or end that.");
        nodes.MapPost("/{name}/leave", (HttpContext http, string name, Leave leave) => gateway.Give(http, new BeginLeave(new NodeName(name), (Core.State.LeaveKind)leave.Kind)))
            .WithName("announceLeave").WithSummary("Announce that a node is about to go: its guests are frozen, failed over or moved by the shutdown policy.");
        nodes.MapPost("/{name}/stay", (HttpContext http, string name) => gateway.Give(http, new CancelLeave(new NodeName(name))))
            .WithName("cancelLeave").WithSummary("Take back that a node is about to go.");
        nodes.MapPost("/{name}/release", (HttpContext http, string name) => gateway.Give(http, new ReleaseNode(new NodeName(name))))
            .WithName("releaseNode").WithSummary("End the quarantine of a node that failed too often.");
        nodes.MapPost("/{name}/replace", (HttpContext http, string name) => gateway.Give(http, new ReplaceMachine(new NodeName(name))))
            .WithName("replaceMachine").WithSummary("Let another machine take the place of a node that is off.");
    }

    private static void MapFencing(RouteGroupBuilder api, Gateway gateway, Func<HttpContext, NodeClient> client)
    {
        api.MapGet("/fencing/test", async Task<FenceTest> (HttpContext http) => Shown.Of(await gateway.Ask<FenceTestReport>(http, LastFenceTestRequest.Instance).ConfigureAwait(false)))
            .WithName("getLastFenceTest").WithSummary("What the fence devices read when this node tested them last. Reads none.");
        api.MapPost("/fencing/test", (HttpContext http, FenceTestOrder order, CancellationToken stop) =>
                client(http).TestFencingAsync(order, stop))
            .WithName("testFencing").WithSummary("Read the power of nodes through their fence devices. Switches nothing.");
        api.MapPut("/nodes/{name}/power", (HttpContext http, string name, Power power) => gateway.Give(http, new SwitchPower(new NodeName(name), power.On, power.Why)))
            .WithName("switchPower").WithSummary("Have a node switched on or off by its fence devices.");
        api.MapPost("/nodes/{name}/approve-fencing", (HttpContext http, string name) => gateway.Give(http, new ApproveFencing(new NodeName(name))))
            .WithName("approveFencing").WithSummary("Have a lost node fenced by its devices though many nodes were lost at once.");
        api.MapPost("/nodes/{name}/confirm-off", (HttpContext http, string name, OffWord word) => word.IKnowItIsOff
            ? gateway.Order(http, new ConfirmOff(new NodeName(name), new BootId(word.Boot)) { IsForced = word.Force })
            : throw new FormatException($"look at {name} itself: has it no power? If it still runs, its guests will run twice and their disks be destroyed. Then say so by iKnowItIsOff"))
            .WithName("confirmOff").WithSummary("Say that a lost node has no power: what it ran is started elsewhere.");
    }

    private static void MapVotes(RouteGroupBuilder quorum, Gateway gateway, Func<HttpContext, NodeClient> client)
    {
        quorum.MapGet("", (HttpContext http, CancellationToken stop) => client(http).GetQuorumAsync(stop))
            .WithName("getQuorum").WithSummary("Who votes, who is heard, and how the replicas of the state log stand.");
        quorum.MapPost("/init", Task<Committed> (HttpContext http) => gateway.Order(http, InitCluster.Instance))
            .WithName("initCluster").WithSummary("Bring the cluster into being though not every configured voter is there; only for one that never was.");
        quorum.MapPost("/expected", (HttpContext http, ExpectedVotes expected) => gateway.Order(
            http, new ForceExpected(expected.Votes, [.. expected.Dead.Select(n => new NodeName(n))], expected.IKnowTheyAreOff) { IsForced = expected.Force, Disarms = expected.Disarm }, _forceTimeout))
            .WithName("forceExpectedVotes").WithSummary("DANGEROUS: go on with fewer votes where no majority is left. A voter that was left out and runs after all could run guests twice.");
        quorum.MapPut("/voters/{name}", (HttpContext http, string name) => gateway.Order(http, new ChangeVoter(VoterChange.Add, new NodeName(name))))
            .WithName("addVoter").WithSummary("Give a node a vote.");
        quorum.MapDelete("/voters/{name}", (HttpContext http, string name) => gateway.Order(http, new ChangeVoter(VoterChange.Remove, new NodeName(name))))
            .WithName("removeVoter").WithSummary("Take a node's vote away.");
        quorum.MapPost("/voters/{name}/replace", (HttpContext http, string name) => gateway.Order(http, new ChangeVoter(VoterChange.Replace, new NodeName(name))))
            .WithName("replaceVoter").WithSummary("Give the replica that answers on a node now the node's vote.");
    }

    private static Task<Protocol.Operator.ClusterStatus> Status(HttpContext http, Gateway gateway) => gateway.Ask<Protocol.Operator.ClusterStatus>(http, StatusRequest.Instance);
}
