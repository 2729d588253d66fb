using System.Diagnostics;
using System.Net;
using System.Net.ServerSentEvents;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using AkkaHa.Client;
using AkkaHa.Cluster.Events;
using AkkaHa.Core.State;
using AkkaHa.Node.Answers;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Api.Tests.Endpoints;

public sealed class EndpointTests
{
    public static TheoryData<Type, Type> Words => new()
    {
        { typeof(Client.RequestedState), typeof(Core.Model.RequestedState) },
        { typeof(Client.DiskFormat), typeof(Core.Model.DiskFormat) },
        { typeof(Client.DiskBus), typeof(Core.Model.DiskBus) },
        { typeof(Client.DiskCache), typeof(Core.Model.DiskCache) },
        { typeof(Client.StopFailurePolicy), typeof(Core.Model.StopFailurePolicy) },
        { typeof(Client.StorageFailurePolicy), typeof(Core.Model.StorageFailurePolicy) },
        { typeof(Client.HealthKind), typeof(Core.Model.HealthKind) },
        { typeof(Client.AffinityKind), typeof(Core.Model.AffinityKind) },
        { typeof(Client.LeaveKind), typeof(Core.State.LeaveKind) },
        { typeof(Client.ShutdownPolicy), typeof(Core.State.ShutdownPolicy) },
        { typeof(Client.DrillKind), typeof(Core.State.DrillKind) },
    };

    [Theory]
    [MemberData(nameof(Words))]
    public void API_enums_have_the_same_values_as_the_internal_ones(Type told, Type meant) =>
        Assert.Equal(Values(meant), Values(told));

    [Fact]
    public void A_guest_survives_a_round_trip_through_the_API()
    {
        var text = JsonSerializer.Serialize(GuestAnswers.ToApi(Answers.Definition), ApiJson.Options);
        var taken = GuestAnswers.FromApi(Answers.Definition.Id, JsonSerializer.Deserialize<Guest>(text, ApiJson.Options)!);
        Assert.Equal(Answers.Definition with { Disks = taken.Disks, After = taken.After }, taken);
        Assert.Equal(Answers.Definition.Disks, taken.Disks);
        Assert.Equal(Answers.Definition.After, taken.After);
    }

    [Fact]
    public async Task The_status_has_the_blockers_the_problems_and_the_health()
    {
        var blocker = new BlockerStatus("fence-pending", Answers.Node, "none", null, "pve1 is not fenced", "");
        var waiting = Answers.Status.Resources[0] with { Actual = "fence", Blockers = [blocker] };
        await using var api = await ServedApi.Start();
        api.Answer = _ => Answers.Status with { Resources = [waiting] };

        var status = JsonNode.Parse(await api.Http.GetStringAsync("/v1/status"))!;

        Assert.Equal("fence-pending", (string?)status["resources"]![0]!["blockers"]![0]!["kind"]);
        Assert.Equal("guest-down", (string?)status["findings"]![0]!["kind"]);
        Assert.Equal("critical", (string?)status["health"]);
    }

    [Fact]
    public async Task A_patch_keeps_omitted_fields_and_carries_the_digest_that_was_read()
    {
        await using var api = await ServedApi.Start();
        using var response = await Patch(api, """{ "memoryMib": 4096, "health": { "resets": 1 }, "rtoSeconds": null }""");
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        var set = Assert.IsType<SetResource>(Assert.IsType<Submit>(api.Asked[^1]).Command);
        Assert.Equal((4096, 2, null, 42L), (set.Definition.MemoryMib, set.Definition.Cpus, set.Definition.Rto, set.Digest));
        Assert.Equal(Answers.Definition.Health! with { Resets = 1 }, set.Definition.Health);
        Assert.Equal(Answers.Definition.Hardware, set.Definition.Hardware);
    }

    [Theory]
    [InlineData("""{ "memroyMib": 4096 }""", "unknown property 'memroyMib'; expected one of name, uuid, memoryMib")]
    [InlineData("""{ "memroyMib": null }""", "unknown property 'memroyMib'; expected one of name, uuid, memoryMib")]
    [InlineData(
        """{ "memoryMib": "much" }""", "the body cannot be read: invalid value at $.memoryMib; see /v1/openapi.json")]
    [InlineData("""{ "disks": [] }""", "vm:100 has no disk; expected at least one")]
    [InlineData(
        """{ "disks": [{ "storage": "nfs", "path": "/a", "options": "cache=writeback" }] }""",
        "the options of the disk nfs:/a are 'cache=writeback': 'cache' is not one of")]
    [InlineData("""{ "nics": [{ "bridge": "vmbr0", "mac": "x" }] }""", "the MAC address of a NIC is 'x'")]
    [InlineData("""{ "startDelaySeconds": -1 }""", "startDelaySeconds is -1; expected seconds, 0 or more")]
    [InlineData("""{ "onStopFailure": "explode" }""", "the body cannot be read: ")]
    [InlineData("""{ "onStopFailure": 1 }""", "the body cannot be read: ")]
    [InlineData("null", "the body is null; expected an object with the changes")]
    [InlineData("[]", "the body cannot be read: ")]
    [InlineData("{", "the body cannot be read: ")]
    public async Task An_invalid_request_is_rejected_with_the_reason_and_submits_nothing(string change, string reason)
    {
        await using var api = await ServedApi.Start();
        using var response = await Patch(api, change);
        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        Assert.StartsWith(reason, await Reason(response), StringComparison.Ordinal);
        Assert.DoesNotContain(api.Asked, m => m is Submit);
    }

    [Theory]
    [InlineData(
        "POST", "/v1/resources", "{}", HttpStatusCode.BadRequest, "the body cannot be read: missing 'id', 'guest'")]
    [InlineData(
        "POST", "/v1/resources", """{ "vm": 100 }""", HttpStatusCode.BadRequest,
        "the body cannot be read: unknown property 'vm'")]
    [InlineData("PUT", "/v1/armed", "{", HttpStatusCode.BadRequest, "the body cannot be read: Expected depth")]
    [InlineData(
        "PUT", "/v1/armed", "null", HttpStatusCode.BadRequest, "a parameter is invalid, or the body is missing")]
    [InlineData("POST", "/v1/resources/100/clear", null, HttpStatusCode.BadRequest, "'100' is not a resource id: expected vm:N or ct:N")]
    [InlineData("PUT", "/v1/nodes/-x/maintenance", """{ "enabled": true }""", HttpStatusCode.BadRequest, "'-x' is not a node name")]
    [InlineData("GET", "/v1/events?limit=0", null, HttpStatusCode.BadRequest, "limit is 0; expected 1 to 10000")]
    [InlineData("GET", "/v1/events?since=x", null, HttpStatusCode.BadRequest, "a parameter is invalid")]
    [InlineData("GET", "/v1/guests", null, HttpStatusCode.NotFound, "/v1/guests was not found")]
    [InlineData("PUT", "/v1/status", "{}", HttpStatusCode.MethodNotAllowed, "/v1/status does not support PUT")]
    [InlineData(
        "POST", "/v1/nodes/pve1/confirm-off", """{ "boot": "b00t", "iKnowItIsOff": false }""",
        HttpStatusCode.BadRequest, "verify that pve1 is powered off")]
    public async Task A_malformed_request_gets_an_error_that_says_what_was_expected(
        string method, string path, string? body, HttpStatusCode status, string reason)
    {
        await using var api = await ServedApi.Start();
        using var request = new HttpRequestMessage(new HttpMethod(method), path) { Content = body is null ? null : new StringContent(body, Encoding.UTF8, "application/json") };
        using var response = await api.Http.SendAsync(request);
        Assert.Equal(status, response.StatusCode);
        var told = await Reason(response);
        Assert.StartsWith(reason, told, StringComparison.Ordinal);
        Assert.DoesNotMatch("AkkaHa|System|NET", told);
        Assert.Empty(api.Asked);
    }

    [Fact]
    public async Task A_drill_is_returned_with_its_figures_and_the_previous_drill()
    {
        await using var api = await ServedApi.Start();
        var reports = JsonNode.Parse(await api.Http.GetStringAsync("/v1/drills"))!.AsArray();
        Assert.Equal(2, reports.Count);
        var newest = reports[0]!;
        Assert.Equal(("power-off", "PASS", 6.25, 60), ((string)newest["drill"]!, (string)newest["result"]!, (double)newest["failoverSeconds"]!, (double)newest["rtoSeconds"]!));
        Assert.Equal((2, 6.25, "pve2"), ((double)newest["timeline"]![0]!["at"]!, (double)newest["vms"]![0]!["recoverySeconds"]!, (string)newest["vms"]![0]!["to"]!));
        Assert.Equal((5, 9), ((long)newest["before"]!["id"]!, (double)newest["before"]!["failoverSeconds"]!));
        Assert.Null(reports[1]!["before"]);
    }

    [Fact]
    public async Task A_drill_starts_as_requested_and_an_unknown_kind_is_rejected()
    {
        await using var api = await ServedApi.Start();
        using var response = await api.Http.PostAsJsonAsync("/v1/drills", new { kind = "power-off", node = "pve2", rtoSeconds = 30, allGuests = true });
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        var begun = Assert.IsType<BeginDrill>(Assert.IsType<Submit>(api.Asked[^1]).Command);
        Assert.Equal((Core.State.DrillKind.PowerOff, "pve2", TimeSpan.FromSeconds(30), true, false), (begun.Kind, begun.Node.Value, begun.Rto, begun.RisksAll, begun.IsForced));
        using var unknown = await api.Http.PostAsJsonAsync("/v1/drills", new { kind = "flood", node = "pve2" });
        Assert.StartsWith("the body cannot be read: ", await Reason(unknown), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_drill_can_be_scheduled_and_unscheduled()
    {
        await using var api = await ServedApi.Start();
        var scheduled = JsonNode.Parse(await api.Http.GetStringAsync("/v1/drills/schedules"))!.AsArray().Single()!;
        Assert.Equal(("power-off", "pve1", "0 3 1 * *", "pve2 is lost."), ((string)scheduled["kind"]!, (string)scheduled["node"]!, (string)scheduled["times"]!["cron"]!, (string)scheduled["skipped"]!));
        Assert.Equal(new DateTimeOffset(2026, 2, 1, 3, 0, 0, TimeSpan.Zero), (DateTimeOffset)scheduled["next"]!);

        using var response = await api.Http.PutAsJsonAsync("/v1/drills/schedules/service-stop/pve2", new { cron = "30 4 * * 0", windowSeconds = 600, allGuests = true });
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        var taken = Assert.IsType<ScheduleDrill>(Assert.IsType<Submit>(api.Asked[^1]).Command).Schedule;
        Assert.Equal(
            new DrillSchedule(Core.State.DrillKind.ServiceStop, new("pve2"), "30 4 * * 0") { Window = TimeSpan.FromMinutes(10), Rto = TimeSpan.FromMinutes(1), RisksAll = true }, taken);

        using var ended = await api.Http.DeleteAsync("/v1/drills/schedules/service-stop/pve2");
        Assert.Equal(new UnscheduleDrill(Core.State.DrillKind.ServiceStop, new("pve2")), Assert.IsType<Submit>(api.Asked[^1]).Command);
        using var unknown = await api.Http.DeleteAsync("/v1/drills/schedules/flood/pve2");
        Assert.StartsWith("'flood' is no kind of drill: expected maintenance", await Reason(unknown), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unknown_drill_is_not_found()
    {
        await using var api = await ServedApi.Start();
        Assert.Equal(6.25, (double)JsonNode.Parse(await api.Http.GetStringAsync("/v1/drills/9"))!["failoverSeconds"]!);
        using var none = await api.Http.GetAsync("/v1/drills/7");
        Assert.Equal(
            (HttpStatusCode.NotFound, "there is no drill 7; see /v1/drills"), (none.StatusCode, await Reason(none)));
    }

    [Fact]
    public async Task A_body_that_is_not_JSON_is_rejected()
    {
        await using var api = await ServedApi.Start();
        using var response = await api.Http.PutAsync("/v1/armed", new StringContent("""{ "armed": false }""", Encoding.UTF8, "text/plain"));
        Assert.Equal(HttpStatusCode.UnsupportedMediaType, response.StatusCode);
        Assert.Empty(api.Asked);
    }

    [Theory]
    [InlineData(true, HttpStatusCode.BadRequest)]
    [InlineData(false, HttpStatusCode.Conflict)]
    public async Task A_refusal_by_the_cluster_is_returned_with_its_reason(bool isInputWrong, HttpStatusCode status)
    {
        await using var api = await ServedApi.Start();
        api.Answer = _ => new CommandRefused("vm:100: it is \"frozen\" <now>") { IsInputWrong = isInputWrong };
        using var response = await api.Http.PostAsync("/v1/resources/vm:100/clear", null);
        Assert.Equal(status, response.StatusCode);
        Assert.Equal("vm:100: it is \"frozen\" <now>", await Reason(response));
    }

    [Fact]
    public async Task A_change_of_votes_is_recorded_with_its_author_after_the_commit()
    {
        await using var api = await ServedApi.StartWithNetwork();
        using var admin = api.Guest("admin");
        using var removed = await admin.DeleteAsync("/v1/quorum/voters/pve3");
        api.Answer = _ => new CommandRefused("pve3 has no vote");
        using var refused = await admin.DeleteAsync("/v1/quorum/voters/pve3");
        Assert.Equal([HttpStatusCode.OK, HttpStatusCode.Conflict], [removed.StatusCode, refused.StatusCode]);
        Assert.Equal(new RecordEvent(EventKinds.OperatorCommand, "pve3", "pve3 loses its vote") { By = "admin@127.0.0.1" }, Assert.Single(api.Recorded));
    }

    [Fact]
    public async Task Events_are_listed_from_the_newest_or_after_a_sequence_number()
    {
        await using var api = await ServedApi.Start();
        Assert.Equal([2L, 3], await Sequences(api, "limit=2"));
        Assert.Equal([1L, 2], await Sequences(api, "since=0&limit=2"));
        Assert.Equal([3L], await Sequences(api, "since=2&subject=vm:100&kind=resource-started"));
        Assert.Empty(await Sequences(api, "subject=vm:101"));
    }

    [Fact]
    public async Task The_history_names_the_nodes_that_do_not_answer_only_on_request()
    {
        await using var api = await ServedApi.Start();
        api.Answer = _ => new EventsReply([Answers.Event(1)]) { Gaps = [new(new("pve2"), null)] };

        async Task<IEnumerable<string>> Kinds(string query) =>
            (await api.Http.GetFromJsonAsync<IReadOnlyList<Event>>($"/v1/history{query}", ApiJson.Options))!
            .Select(e => e.Kind);

        Assert.Equal(["resource-started"], await Kinds(""));
        Assert.Equal(["resource-started", "history-gap"], await Kinds("?gaps=true&subject=vm:100"));
    }

    [Fact]
    public async Task The_event_stream_delivers_each_event_once_and_resumes_after_a_disconnect()
    {
        await using var api = await ServedApi.Start();
        using var request = new HttpRequestMessage(HttpMethod.Get, "/v1/events/stream");
        request.Headers.Add("Last-Event-ID", "1");
        using var response = await api.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        Assert.Equal("text/event-stream", response.Content.Headers.ContentType!.MediaType);
        var parser = SseParser.Create(await response.Content.ReadAsStreamAsync(), (_, data) => JsonSerializer.Deserialize<Event>(data, ApiJson.Options)!);
        var seen = new List<Event>();
        await foreach (var item in parser.EnumerateAsync())
        {
            seen.Add(item.Data);
            Assert.Equal($"{item.Data.Sequence}", item.EventId);
            if (item.Data.Sequence == 3)
                api.Answer = message => message is EventsRequest { Since: 3 } ? new EventsReply([Answers.Event(4)]) : throw new InvalidOperationException($"{message}");
            if (item.Data.Sequence == 4)
                break;
        }

        Assert.Equal([2L, 3, 4], seen.Select(e => e.Sequence));
        Assert.Equal("alice@desk", seen[0].By);
    }

    [Fact]
    public async Task Guest_names_are_escaped_in_the_metrics()
    {
        await using var api = await ServedApi.Start();
        var text = await api.Http.GetStringAsync("/metrics");
        Assert.Contains("akkaha_resource_info{resource=\"vm:100\",name=\"say \\\"hi\\\"\\\\\\n\",node=\"pve1\",requested=\"started\",actual=\"started\"} 1\n", text, StringComparison.Ordinal);
        Assert.Contains("\nakkaha_quorate 1\n", text, StringComparison.Ordinal);
    }

    [PromtoolFact]
    [Trait("Tier", "System")]
    public async Task Promtool_accepts_the_metrics()
    {
        await using var api = await ServedApi.Start();
        using var promtool = Process.Start(new ProcessStartInfo("promtool", ["check", "metrics"]) { RedirectStandardInput = true, RedirectStandardError = true, RedirectStandardOutput = true })!;
        await promtool.StandardInput.WriteAsync(await api.Http.GetStringAsync("/metrics"));
        promtool.StandardInput.Close();
        var said = await promtool.StandardOutput.ReadToEndAsync() + await promtool.StandardError.ReadToEndAsync();
        await promtool.WaitForExitAsync();
        Assert.True(promtool.ExitCode == 0 && said.Length == 0, said);
    }

    private static IEnumerable<(string Name, int Value)> Values(Type words) => Enum.GetNames(words).Select(name => (name, (int)Enum.Parse(words, name)));

    private static Task<HttpResponseMessage> Patch(ServedApi api, string change) =>
        api.Http.PatchAsync("/v1/resources/vm:100", new StringContent(change, Encoding.UTF8, "application/merge-patch+json"));

    private static async Task<IEnumerable<long>> Sequences(ServedApi api, string query) =>
        (await api.Http.GetFromJsonAsync<IReadOnlyList<Event>>($"/v1/events?{query}", ApiJson.Options))!.Select(e => e.Sequence);

    private static async Task<string> Reason(HttpResponseMessage response) => (await response.Content.ReadFromJsonAsync<Refusal>(ApiJson.Options))!.Reason;
}

/// <summary>Runs only if promtool is installed.</summary>
internal sealed class PromtoolFactAttribute : FactAttribute
{
    public PromtoolFactAttribute()
    {
        if (!(Environment.GetEnvironmentVariable("PATH") ?? "").Split(':').Any(folder => File.Exists(Path.Combine(folder, "promtool"))))
            Skip = "promtool is not installed (Debian: prometheus)";
    }
}
