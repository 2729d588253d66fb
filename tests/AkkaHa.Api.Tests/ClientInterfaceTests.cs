using System.Net;
using System.Text;
using System.Text.Json;
using AkkaHa.Client;
using AkkaHa.Node.Embedding;
using AkkaHa.Protocol.Operator;
using AkkaHa.Protocol.Wire;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace AkkaHa.Api.Tests;

public sealed class ClientInterfaceTests
{
    private static readonly DateTimeOffset _noon = new(2020, 1, 1, 12, 0, 0, TimeSpan.FromHours(2));

    [Fact]
    public async Task Calls_in_process_and_over_HTTP_send_the_same_messages_and_return_the_same_results()
    {
        await using var api = await ServedApi.Start();
        using var http = AkkaHaClient.Local(api.Socket);
        var asked = new List<object>();
        var local = InProcess(message =>
        {
            asked.Add(message);
            return Answers.To(message);
        });

        Assert.Equal(await Use(http), await Use(local));
        Assert.Equal(api.Asked.Select(Unsigned), asked.Select(Unsigned));

        static byte[] Unsigned(object message) =>
            WireFormat.Write(message is Submit submit ? submit with { By = "" } : message);

        static async Task<string> Use(IAkkaHaClient client) => JsonSerializer.Serialize<object[]>(
        [
            await client.GetStatusAsync(),
            await client.ChangeResourceAsync("vm:100", (await client.GetResourceAsync("vm:100")).Guest, 5),
            await client.PutGroupAsync("g", new Group { Nodes = new Dictionary<string, int> { ["pve1"] = 1 } }, true),
            await client.GetGroupsAsync(),
            await client.StartRollingAsync(new() { Nodes = ["pve1"], Command = "upgrade", TimeoutSeconds = 9 }),
            await client.GetRollingAsync(),
            await client.StopRollingAsync(),
            await client.RestartAsync("vm:100"),
            await client.GetShutdownAsync(),
            await client.PlanShutdownAsync(new(60, PowerOff: true)),
            await client.BeginShutdownAsync(new()),
            await client.CancelShutdownAsync(),
            await client.BeginRehearsalAsync(new("vm:100", Boot: true, On: "pve2")),
            await client.GetRehearsalsAsync(),
            await client.GetRecoveryTimesAsync(),
            await client.GetOptionsAsync(),
            await client.SetOptionsAsync(new(AutoProtect: true)),
            await client.ForceResourceChangeAsync(
                "vm:100", (await client.GetResourceAsync("vm:100")).Guest with { Priority = 3 }, 7),
            await client.GetActivityAsync(),
            await client.GetProtectionAsync(),
            await client.GetProblemsAsync(),
            await client.MuteProblemAsync(new("node-down", 60, "pve1")),
            await client.GetUnmanagedAsync(),
            await client.GetChecklistAsync(),
            await client.GetTokensAsync(),
            await client.RevokeTokenAsync("ci"),
            await client.GetCertificatesAsync(),
            await client.RevokeCertificateAsync(new("alice", "0f:a0", Force: true)),
            await client.RemoveGroupAsync("g"),
            await client.PutAffinityAsync("a", new() { Kind = AffinityKind.Apart, Resources = ["vm:1", "vm:2"] }),
            await client.GetAffinityAsync(),
            await client.RemoveAffinityAsync("a"),
            await client.SetArmedAsync(new Arming(false, "new switch")),
            await client.TestFencingAsync(new FenceTestOrder("pve1")),
            await client.GetHistoryFromAsync(_noon),
            await client.GetOutagesAsync(),
            await client.GetEventsAsync(since: 1),
        ]);
    }

    [Fact]
    public async Task Bad_input_in_process_is_refused_before_it_reaches_the_node()
    {
        var client = InProcess(message => throw new InvalidOperationException($"{message} was sent"));
        Task[] calls =
        [
            client.ClearAsync("no id"),
            client.SetMaintenanceAsync("no name", enabled: true),
            client.SetStateAsync("vm:100", new StateChange { Requested = (RequestedState)99 }),
            client.SetArmedAsync(new Arming(false, null!)),
        ];

        foreach (var call in calls)
            Assert.Equal(HttpStatusCode.BadRequest, (await Assert.ThrowsAsync<AkkaHaException>(() => call)).Status);
    }

    [Fact]
    public async Task A_watch_yields_each_event_once_despite_timeouts_and_late_nodes()
    {
        var lost = Recorded(10, "pve2", EventKinds.NodeLost, "pve1");
        var late = Recorded(5, "pve3", EventKinds.StorageDown, "nfs");
        var started = Recorded(12, "pve2", EventKinds.ResourceStarted, "vm:100");
        var replies = new Queue<EventRecord[]?>([[lost], null, [late, lost, started]]);
        var client = InProcess(request => replies.Dequeue() is { } events
            ? new EventsReply([.. events.Where(e => e.At >= ((HistoryRequest)request).From)])
            : throw new TimeoutException());

        Assert.Collection(
            await client.WatchAsync(_noon).Take(3).ToListAsync(),
            e => Assert.Equal("pve1", Assert.IsType<ClusterEvent.NodeLost>(e).Node),
            e => Assert.Equal(EventKinds.StorageDown, Assert.IsType<ClusterEvent>(e).Details.Kind),
            e => Assert.Equal("vm:100", Assert.IsType<ClusterEvent.ResourceStarted>(e).Id));

        static EventRecord Recorded(int second, string node, string kind, string subject) =>
            new(second, _noon.AddSeconds(second), new(node), kind, subject, "", default);
    }

    [Fact]
    public void Every_event_type_matches_a_kind_that_nodes_record() => Assert.Empty(
        typeof(ClusterEvent).GetNestedTypes()
            .Except(EventKinds.All.Select(kind => ClusterEvent.From(new(1, _noon, "", kind, "", "", "")).GetType())));

    [Fact]
    public async Task The_HTTP_client_accepts_fields_that_a_newer_node_adds()
    {
        using var client = new AkkaHaClient(new HttpClient(new NewerNode()) { BaseAddress = new("http://localhost/") });

        Assert.Equal(7, (await client.ClearAsync("vm:100")).Index);
    }

    [Theory]
    [InlineData(true, false, 0, HealthStatus.Healthy)]
    [InlineData(true, false, 1, HealthStatus.Degraded)]
    [InlineData(true, true, 0, HealthStatus.Unhealthy)]
    [InlineData(false, false, 0, HealthStatus.Unhealthy)]
    public async Task The_health_check_follows_the_status(bool quorate, bool stale, int problems, HealthStatus expected)
    {
        var services = new ServiceCollection().AddLogging().AddSingleton(InProcess(request =>
            (Protocol.Operator.StatusReply)Answers.To(request) with
            {
                IsQuorate = quorate,
                IsStale = stale,
                Problems = [],
                Findings = [.. Enumerable.Repeat(Answers.Status.Findings[0], problems)],
            }));
        services.AddHealthChecks().AddAkkaHa();
        await using var provider = services.BuildServiceProvider();

        Assert.Equal(expected, (await provider.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Status);
    }

    [Fact]
    public async Task A_command_outlasts_a_brief_loss_of_the_CRMs_authority_and_a_query_reports_it()
    {
        var inactive = new CommandRefused("no CRM") { IsCrmInactive = true };
        var answers = new Queue<object>([inactive, new CommandAccepted(7), inactive]);
        var client = InProcess(_ => answers.Dequeue());

        Assert.Equal(7, (await client.RestartAsync("vm:100")).Index);
        var refused = await Assert.ThrowsAsync<AkkaHaException>(() => client.GetOptionsAsync());
        Assert.Equal("no CRM", refused.Message);
    }

    private static IAkkaHaClient InProcess(Func<object, object> answer) => new NodeClient(
        new NodeRequests((message, _, _) => Task.FromResult(answer(message)), TimeProvider.System),
        TimeProvider.System);

    private sealed class NewerNode : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken stop) =>
            Task.FromResult(new HttpResponseMessage
            {
                Content = new StringContent("""{ "index": 7, "added": 1 }""", Encoding.UTF8, "application/json"),
            });
    }
}
