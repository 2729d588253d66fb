using System.Text.Json;
using AkkaHa.Client;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Maintenance;
using AkkaHa.Core.State.Resources;
using AkkaHa.Protocol.Operator;
using AkkaHa.TestSupport;
using NodeStatus = AkkaHa.Protocol.Operator.NodeStatus;
using PlannedResource = AkkaHa.Protocol.Operator.PlannedResource;
using ResourceStatus = AkkaHa.Protocol.Operator.ResourceStatus;

namespace AkkaHa.Api.Tests.Page;

/// <summary>How the page sends commands and shows their results.</summary>
[Trait("Tier", "System")]
public sealed class CommandTests(Chromium chromium) : IClassFixture<Chromium>
{
    private static readonly NodeName Pve2 = new("pve2");

    /// <summary>Two nodes. All of web0 to web4 run on pve1, except web2.</summary>
    private static readonly StatusReply Cluster = Answers.Status.WithFindings([]) with
    {
        Nodes = [.. Answers.Status.Nodes, new NodeStatus(Pve2, "online", "b2", "", true, true, "", false)],
        Resources =
        [
            .. Enumerable.Range(0, 5).Select(n => new ResourceStatus(
                ResourceId.Vm(100 + n), $"web{n}", "started", "started", n == 2 ? Pve2 : Answers.Node, "")),
        ],
    };

    [BrowserFact]
    public async Task A_migration_of_several_guests_lists_the_result_of_each_by_name()
    {
        var together = new AffinityRule(
            new("pair"), Core.Model.AffinityKind.Together, true, [ResourceId.Vm(103), ResourceId.Vm(104)]);
        await using var api = await Serve(message => message switch
        {
            ResourceQuery => new ResourceReply([], [], [together]),
            Submit { Command: MoveResource { Id.Number: 100 } } => new CommandRefused("it has no room"),
            Submit { Command: MoveResource { Id.Number: 101 } } => new CommandRefused("it is apart from vm:102"),
            _ => null,
        });
        await using var browser = await chromium.SignIn(api.Address, "operator");

        await browser.Click("[id='choose-vm:100']", "#choose-all");
        await browser.Page.SelectOptionAsync("#select-target", "pve2");
        await browser.Click("#migrate-chosen");

        await browser.IsTold("Migration of 1 of 5 guests requested.");
        string[] results =
        [
            "web0: Refused: it has no room", "web1: Refused: it is apart from web2 (vm:102)", "web2: already on pve2",
            "web3: requested", "web4: moves with web3",
        ];
        Assert.Equal(results, await browser.Page.Locator("#notice li").AllInnerTextsAsync());
    }

    [BrowserFact]
    public async Task A_drain_that_would_restart_a_guest_is_repeated_only_after_a_confirmation()
    {
        await using var api = await Serve(message => message is Submit { AllowsDowntime: false }
            ? new CommandRefused("vm:100 cannot migrate live; give --allow-downtime to restart it on another node.")
            : null);
        await using var browser = await chromium.SignIn(api.Address, "operator");

        await browser.Click("a[href='#/nodes']", "#maintenance-pve1", "dialog .danger");
        await browser.IsTold("cannot migrate live");
        await browser.Click("#notice .offer", "dialog .danger");

        await browser.IsTold("Maintenance of pve1 started.");
        Assert.Equal([false, true], api.Submitted().Select(submit => submit.AllowsDowntime));
    }

    [BrowserFact]
    public async Task A_double_click_or_a_second_press_sends_a_command_once()
    {
        var reply = new TaskCompletionSource<object>();
        await using var api = await Serve(message => message switch
        {
            Submit { Command: MoveResource } => reply.Task,
            Submit { Command: SetRequested } => new CommandRefused("it is busy"),
            _ => null,
        });
        await using var browser = await chromium.SignIn(api.Address, "admin");
        var page = browser.Page;
        await browser.Click("[id='choose-vm:100']", "[id='choose-vm:101']", "#stop-chosen", "dialog .danger");
        await browser.IsTold("it is busy");

        await page.SelectOptionAsync("#select-target", "pve2");
        await page.DblClickAsync("#migrate-chosen");
        await page.PressAsync("#migrate-chosen", "Enter");
        reply.SetResult(new CommandAccepted(1));
        await browser.IsTold("Migration of 2 guests requested.");

        // Here the answer arrives between the two clicks.
        await browser.Show("protection");
        await browser.Click("#autoProtect");
        await browser.IsTold("turned on");
        await page.Mouse.DownAsync(new() { ClickCount = 2 });
        await page.Mouse.UpAsync(new() { ClickCount = 2 });
        await browser.Click("#admissionControl");
        await browser.IsTold("turned off");

        Assert.Equal(
            [100, 101], api.Submitted().Select(s => s.Command).OfType<MoveResource>().Select(m => m.Id.Number));
        Assert.Single(api.Submitted(), submit => submit.Command is SetOptions { AutoProtect: not null });
    }

    [BrowserFact]
    public async Task A_refusal_offers_the_controls_of_the_page_for_the_options_and_commands_that_it_names()
    {
        await using var api = await Serve(message => message is Submit { Command: MoveResource { IsForced: false } }
            ? new CommandRefused("Run 'akkaha relocate vm:100 pve2' to restart it, or use --force to try anyway.")
            : null);
        await using var browser = await chromium.SignIn(api.Address, "operator");
        await browser.Show("guest/vm:100");

        await browser.Click("#migrate");
        await browser.IsTold("Run Relocate to restart it, or use Force to try anyway.");
        await browser.Click("#notice .offer", "dialog .danger");

        await browser.IsTold("Migration of web0 (vm:100) to pve2 started");
        Assert.True(api.Submitted() is [_, { Command: MoveResource { IsForced: true } }]);
    }

    [BrowserFact]
    public async Task A_waiting_guest_is_started_anyway_after_the_page_has_said_what_that_accepts()
    {
        var status = Cluster with { Resources = [new(ResourceId.Vm(100), "web0", "started", "recovery", null, "")] };
        await using var api = await Serve(message => message switch
        {
            StatusRequest => status,
            Submit { Command: MoveResource { IsForced: false } } =>
                new CommandRefused("It was not started. Use --force to accept that its replica is 2 h old."),
            _ => null,
        });
        await using var browser = await chromium.SignIn(api.Address, "operator");
        await browser.Show("guest/vm:100");

        await browser.Click("#start-anyway");
        await browser.IsTold("to accept that its replica is 2 h old.");
        await browser.Click("#notice .offer");

        await browser.IsTold("requested");
        Assert.True(api.Submitted() is [_, { Command: MoveResource { Kind: MoveKind.Relocate, IsForced: true } }]);
    }

    [BrowserFact]
    public async Task A_dialog_returns_the_focus_to_its_opener_and_Enter_confirms_a_typed_word()
    {
        var status = Cluster;
        await using var api = await Serve(message => message is StatusRequest ? status : null);
        await using var browser = await chromium.SignIn(api.Address, "admin");
        var (page, keys) = (browser.Page, browser.Page.Keyboard);
        Task HasFocus(string selector) => page.Locator($"{selector}:focus").WaitForAsync();
        void Change(string requested, string actual) => status = Cluster with
        {
            Resources =
                Cluster.Resources.SetItem(0, Cluster.Resources[0] with { Requested = requested, Actual = actual }),
        };
        await browser.Show("guest/vm:100");

        // The opener is drawn anew while its dialog is open. Enter alone confirms nothing.
        await page.PressAsync("#stop", "Enter");
        await HasFocus("dialog button:text('Cancel')");
        Change("started", "migrating");
        await browser.Sees("main .state", "migrating");
        await keys.PressAsync("Enter");
        await HasFocus("#stop");
        Assert.Empty(api.Submitted());

        await keys.PressAsync("Enter");
        await page.PressAsync("dialog .danger", "Enter");
        await browser.IsTold("Shutdown of web0");
        Change("stopped", "stopped");
        await HasFocus("#start");

        await browser.Show("nodes");
        await page.PressAsync("#begin-shutdown", "Enter");
        await HasFocus("#typed");
        await keys.TypeAsync("shut\ndown\n");
        await browser.IsTold("Cluster shutdown started");
        await HasFocus("#begin-shutdown");
        Assert.True(api.Submitted() is [{ Command: SetRequested }, { Command: BeginShutdown }]);
    }

    [BrowserFact]
    public async Task An_operator_restarts_a_guest()
    {
        await using var api = await Serve(_ => null);
        await using var browser = await chromium.SignIn(api.Address, "operator");
        await browser.Show("guest/vm:100");

        await browser.Click("#restart", "dialog .danger");

        await browser.IsTold("Restart of web0 (vm:100) requested");
        Assert.True(api.Submitted() is [{ Command: RestartResource { Id.Number: 100 } }]);
    }

    [BrowserFact]
    public async Task An_edit_of_the_node_of_a_schedule_replaces_that_schedule()
    {
        await using var api = await Serve(_ => null);
        await using var browser = await chromium.SignIn(api.Address, "admin");
        await browser.Show("drills");

        await browser.Click("#change-power-off-pve1");
        await browser.Page.SelectOptionAsync("#plan-node", "pve2");
        await browser.Click("#plan");

        await browser.IsTold("Drill on pve2 scheduled");
        Assert.True(api.Submitted().ConvertAll(submit => submit.Command) is
            [ScheduleDrill { Schedule.Node.Value: "pve2" }, UnscheduleDrill { Node.Value: "pve1" }]);
    }

    [BrowserFact]
    public async Task What_if_follows_the_failure_of_a_host_before_anything_is_committed()
    {
        var (status, keepsQuorum) = (Cluster, true);
        var planned = new PlannedResource(Answers.Verdict(ResourceId.Vm(100), Reasons.Fits), "it is free");
        await using var api = await Serve(message => message switch
        {
            StatusRequest => status,
            PlanRequest => new PlanReply(keepsQuorum, [planned]),
            _ => null,
        });
        await using var browser = await chromium.SignIn(api.Address, "viewer");
        await browser.Show("what-if");
        await browser.Sees(".chip.new", "web0");

        keepsQuorum = false;
        status = Cluster with { Nodes = Cluster.Nodes.SetItem(1, Cluster.Nodes[1] with { IsReachable = false }) };

        await browser.Sees("Without pve1 there is no quorum");
        await browser.Sees(".card", "unreachable");
    }

    [BrowserFact]
    public async Task A_report_is_downloaded_as_Markdown_or_JSON()
    {
        await using var api = await Serve(_ => null);
        await using var browser = await chromium.SignIn(api.Address, "viewer");
        async Task<(string Name, string Text)> Save(string button)
        {
            var file = await browser.Page.RunAndWaitForDownloadAsync(() => browser.Click(button));
            return (file.SuggestedFilename, await File.ReadAllTextAsync(await file.PathAsync()));
        }

        await browser.Show("drill/9");
        var report = JsonSerializer.Deserialize<DrillReport>((await Save("#save-json")).Text, ApiJson.Options)!;
        Assert.Equal(
            ("drill-power-off-pve1-20260101-025956.md", DrillText.Markdown(report)), await Save("#save-markdown"));

        await browser.Show("rehearsals");
        Assert.StartsWith(
            "# Recovery times\n\n| guest |", (await Save("#save-markdown")).Text, StringComparison.Ordinal);
    }

    private static async Task<ServedApi> Serve(Func<object, object?> answer)
    {
        var api = await ServedApi.StartWithNetwork();
        api.Answer = message => answer(message) ?? (message is StatusRequest ? Cluster : Answers.To(message));
        return api;
    }
}
