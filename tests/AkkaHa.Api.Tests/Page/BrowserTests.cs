using System.Collections.Concurrent;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Drills;
using AkkaHa.Core.State.Maintenance;
using AkkaHa.Protocol.Operator;
using AkkaHa.TestSupport;
using Microsoft.Playwright;

namespace AkkaHa.Api.Tests.Page;

/// <summary>
/// The page in a real browser, served by the real server. AKKAHA_SCREENSHOTS names a directory for screenshots of every
/// page, at phone and desktop width, dark and light.
/// </summary>
[Trait("Tier", "System")]
public sealed class BrowserTests(Chromium chromium) : IClassFixture<Chromium>
{
    private static readonly string[] _pages =
    [
        "", "protection", "nodes", "rules", "what-if", "drills", "drill/9", "rehearsals", "history",
        "guest/vm:100", "edit/vm:100", "add",
    ];

    [BrowserFact]
    public async Task One_of_5000_guests_is_found_by_its_name()
    {
        await using var api = await ServedApi.StartWithNetwork();
        var nodes = Enumerable.Range(1, 100).Select(n => new NodeStatus(new NodeName($"pve{n}"), "online", "b00t", "", true, true, "", n == 1)).ToList();
        var guests = Enumerable.Range(100, 5000).Select(n => new ResourceStatus(ResourceId.Vm(n), $"web{n:00000}", "started", "started", nodes[n % 100].Name, ""));
        var crowd =
            Answers.Status.WithFindings([]) with { Nodes = [.. nodes], Resources = [.. guests], Incidents = [] };
        api.Answer = message => message is StatusRequest ? crowd : Answers.To(message);
        await using var browser = await chromium.SignIn(api.Address, "viewer");

        await browser.Sees("5000 guests running on 100 nodes");
        await browser.Sees("1–50 of 5000");
        await browser.Page.FillAsync("#search", "WEB04711");

        Assert.Equal("vm:4711", await browser.Page.Locator(".guests tbody tr td >> nth=1").InnerTextAsync());
        Assert.Equal(1, await browser.Page.Locator(".guests tbody tr").CountAsync());
    }

    [BrowserFact]
    public async Task A_viewer_can_press_every_button_and_nothing_is_refused()
    {
        await using var api = await ServedApi.StartWithNetwork();
        await using var browser = await chromium.SignIn(api.Address, "viewer");
        var refused = new ConcurrentBag<string>();
        browser.Page.Response += (_, response) =>
        {
            if (response.Status >= 400)
                refused.Add($"{response.Status} {response.Request.Method} {response.Url}");
        };

        foreach (var name in _pages)
        {
            await browser.Show(name);
            foreach (var button in await browser.Page.Locator("main button").AllAsync())
                await button.ClickAsync();
            Assert.Equal(0, await browser.Page.Locator("dialog, main form").CountAsync());
        }

        Assert.Empty(refused);
        Assert.DoesNotContain(api.Received<object>(), m => m is Submit);
    }

    [BrowserFact]
    public async Task The_page_closes_when_the_account_is_removed()
    {
        await using var api = await ServedApi.StartWithNetwork();
        await using var browser = await chromium.SignIn(api.Address, "viewer");
        await browser.Open("Drills", "Reports");

        api.Write("users", "");

        await browser.Page.Locator("#password").WaitForAsync();
        Assert.Equal(0, await browser.Page.Locator("main table").CountAsync());
    }

    [BrowserFact]
    public async Task Protection_shows_the_checklists_the_storages_and_the_last_fence_test()
    {
        await using var api = await ServedApi.StartWithNetwork();
        await using var browser = await chromium.SignIn(api.Address, "viewer");

        await browser.Open("Protection", "bmc1 (ipmi)");

        await browser.Sees("Last tested by pve1");
        await browser.Sees("Production checklist: 0 of 1");
        await browser.Sees("none is set");
        await browser.Sees("No answer from pve2");
        Assert.DoesNotContain(api.Received<object>(), m => m is FenceTestRequest);
    }

    [BrowserFact]
    public async Task The_page_can_be_used_without_a_mouse()
    {
        await using var api = await ServedApi.StartWithNetwork();
        await using var browser = await chromium.SignIn(api.Address, "admin");

        await Press(browser.Page, "a[href='#/nodes']");
        await browser.Sees("needed for quorum");
        await Press(browser.Page, "#maintenance-pve1");
        await browser.Page.Locator("dialog button.danger").WaitForAsync();
        await Press(browser.Page, "dialog button.danger");

        await browser.IsTold("Maintenance of pve1 started.");
        Assert.Contains(api.Received<object>(), m => m is Submit { Command: SetMaintenance { Enable: true } });
    }

    /// <summary>Tabs through the page until the wanted element has the focus, and activates it.</summary>
    private static async Task Press(IPage page, string wanted)
    {
        for (var steps = 0; !await page.EvaluateAsync<bool>("wanted => document.activeElement.matches(wanted)", wanted); steps++)
        {
            Assert.True(steps < 60, $"{wanted} is never reached");
            await page.Keyboard.PressAsync("Tab");
        }

        await page.Keyboard.PressAsync("Enter");
    }

    [BrowserFact]
    public async Task A_refused_drill_shows_the_reason_and_a_forced_one_asks_for_the_node_name()
    {
        await using var api = await ServedApi.StartWithNetwork();
        api.Answer = message => message is Submit { Command: BeginDrill { IsForced: false } }
            ? new CommandRefused("pve1: No other node can take vm:100.")
            : Answers.To(message);
        await using var browser = await chromium.SignIn(api.Address, "admin");
        await browser.Open("Drills", "Failover times");

        await browser.Page.SelectOptionAsync("#run-kind", "power-off");
        await browser.Page.ClickAsync("#run");
        await browser.Page.ClickAsync("dialog button.danger");
        await browser.IsTold("No other node can take");

        await browser.Page.CheckAsync("#run-force");
        await browser.Page.ClickAsync("#run");
        Assert.True(await browser.Page.Locator("dialog button.danger").IsDisabledAsync());
        await browser.Page.FillAsync("#typed", "pve1");
        await browser.Page.ClickAsync("dialog button.danger");
        await browser.Sees("there is no drill 77");
        Assert.Contains(
            api.Submitted(), m => m is { Command: BeginDrill { Kind: DrillKind.PowerOff, IsForced: true } });
    }

    [BrowserFact]
    public async Task Every_page_fits_a_phone_and_a_desktop()
    {
        await using var api = await ServedApi.StartWithNetwork();
        await using var browser = await chromium.SignIn(api.Address, "admin");
        foreach (var (width, height) in new[] { (390, 844), (1440, 900) })
        {
            await browser.Page.SetViewportSizeAsync(width, height);
            foreach (var name in _pages)
            {
                await browser.Show(name);
                Assert.True(await browser.Page.EvaluateAsync<int>("document.documentElement.scrollWidth") <= width, $"{name} is wider than {width} pixels");
                foreach (var theme in new[] { ColorScheme.Dark, ColorScheme.Light })
                    await Photograph(browser.Page, $"{(name.Length == 0 ? "overview" : name.Split('/')[0])}-{width}-{theme}", theme);
            }
        }
    }

    [BrowserFact]
    public async Task The_overview_of_2000_guests_shows_load_failover_targets_and_migration_progress()
    {
        await using var api = await ServedApi.StartWithNetwork();
        var ids = Enumerable.Range(100, 2000).Select(ResourceId.Vm).ToList();
        var (node, percent) = (Answers.Node, 42);
        api.Answer = message => Answers.To(message) switch
        {
            StatusReply status => status.WithFindings([]) with
            {
                Resources =
                [
                    .. ids.Select(id => new ResourceStatus(id, "web", "started", "started", node, "")
                    {
                        Verdict =
                            Answers.Verdict(id, id == ids[1999] ? Reasons.NoRoom : Reasons.Fits, "<b>no room</b>"),
                    }),
                ],
            },
            ActivityReply activity => activity with { Migrations = [new(ids[0], node, new("pve3"), percent)] },
            var other => other,
        };
        await using var browser = await chromium.SignIn(api.Address, "viewer");

        string[] texts = ["CPU 25 % of 8 cores", "RAM 75 % of 64 GiB", "fails over to pve2", "Not protected: 1 of", "pve3: 42 %"];
        await Task.WhenAll(texts.Select(text => browser.Sees(text)));
        Assert.Equal(50, await browser.Page.Locator(".guests tbody tr").CountAsync());
        await browser.Page.FillAsync("#search", "unprotected");
        await browser.Sees("<b>no room</b>");
        Assert.Equal(1, await browser.Page.Locator(".guests tbody tr").CountAsync());

        await browser.Show("guest/vm:100");
        percent = 90;
        await browser.Sees("Migrating to pve3: 90 %");
    }

    [BrowserFact]
    public async Task An_admin_starts_rolling_maintenance_rebalances_and_pages_through_the_history()
    {
        await using var api = await ServedApi.StartWithNetwork();
        RollingRun? run = null;
        api.Answer = message => message switch
        {
            Submit { Command: BeginRolling begin } => new CommandAccepted((run = new(1, begin with { Nodes = [Answers.Node] })).Index),
            RollingQuery => new RollingReply(run, "pve1 to answer"),
            HistoryRequest => new EventsReply([.. Enumerable.Range(1, 900).Select(n => Answers.Event(n))]),
            _ => Answers.To(message),
        };
        await using var browser = await chromium.SignIn(api.Address, "admin");
        await browser.Page.SetViewportSizeAsync(390, 844);
        await browser.Show("nodes");
        await browser.Sees("Shutdown policy: migrate.");

        foreach (var control in new[] { "#rolling-reboot", "#start-rolling", "dialog .danger" })
            await browser.Page.ClickAsync(control);
        // The progress moves the buttons below it, so a click before it appears can miss.
        await browser.Sees("running: waiting for pve1 to answer");
        await browser.Page.ClickAsync("#plan-rebalance");
        await browser.Page.ClickAsync("#rebalance");
        await browser.IsTold("Rebalancing requested.");
        await Photograph(browser.Page, "rolling-390", ColorScheme.Light);
        Assert.True(run!.Request.Reboots);
        Assert.Contains(api.Received<object>(), m => m is RebalanceRequest { Applies: true, By: "admin@127.0.0.1" });

        await browser.Open("History", "event 900");
        await browser.Page.ClickAsync("#next");
        await browser.Sees("event 880");
        Assert.InRange(await browser.Page.EvaluateAsync<int>("document.documentElement.scrollHeight"), 0, 3000);
    }

    [BrowserFact]
    public async Task A_guest_shows_its_settings_and_a_problem_that_can_be_muted()
    {
        await using var api = await ServedApi.StartWithNetwork();
        var status = Answers.Status.WithFindings([new(ProblemKinds.GuestPaused, "vm:100", "<b>it is paused</b>")]);
        api.Answer = message => message is StatusRequest ? status : Answers.To(message);
        await using var browser = await chromium.SignIn(api.Address, "admin");

        await browser.Show("guest/vm:100");
        await browser.Sees("<b>it is paused</b>");
        await browser.Click("summary >> text=Policies");
        await browser.Sees("If its storage fails");
        await browser.Page.ClickAsync("[id='mute-guest-paused-vm:100']");
        await browser.IsTold("(vm:100) muted.");

        var mute = new MuteProblems("guest-paused", "vm:100", TimeSpan.FromDays(1));
        Assert.Contains(api.Received<object>(), message => mute.Equals((message as Submit)?.Command));
        Assert.Contains(
            """akkaha_problem{kind="guest-paused",severity="critical",subject="vm:100",muted="false"} 1""",
            await api.Http.GetStringAsync("/metrics"),
            StringComparison.Ordinal);
    }

    [BrowserFact]
    public async Task All_unmanaged_guests_are_added_with_their_own_ids_and_states()
    {
        await using var api = await ServedApi.StartWithNetwork();
        var running = new FoundGuest("web01", Answers.Definition with { Name = "web01" });
        var off = new FoundGuest("db01", Answers.Definition with { Uuid = Guid.AllBitsSet }) { IsOff = true };
        api.Answer = message => message is FoundGuestsRequest
            ? new FoundGuestsReport([new(Answers.Node, [running, off])], [])
            : Answers.To(message);
        await using var browser = await chromium.SignIn(api.Address, "admin");

        await browser.Show("add");
        await browser.Sees("shut off");
        await browser.Page.ClickAsync("#add-all");
        await browser.IsTold("Addition of 2 guests requested.");

        var added = api.Submitted().Select(submit => (AddResource)submit.Command).ToList();
        Assert.Equal([RequestedState.Started, RequestedState.Stopped], added.Select(add => add.Requested));
        Assert.Distinct(added.Select(add => add.Definition.Id));
    }

    [BrowserFact]
    public async Task An_admin_sets_options_and_priorities_and_shuts_the_cluster_down()
    {
        await using var api = await ServedApi.StartWithNetwork();
        var displacing = Answers.Verdict(ResourceId.Vm(100), Reasons.Fits) with { Displaced = [ResourceId.Vm(7)] };
        api.Answer = message => message switch
        {
            ShutdownQuery { DryRun: null } =>
                new ShutdownStatus(default, api.Submitted().LastOrDefault()?.Command as BeginShutdown),
            StatusRequest =>
                Answers.Status with { Resources = [Answers.Status.Resources[0] with { Verdict = displacing }] },
            PlanRequest => new PlanReply(true, [new(displacing, "")]),
            _ => Answers.To(message),
        };
        await using var browser = await chromium.SignIn(api.Address, "admin");
        async Task Click(string control, string result)
        {
            await browser.Page.ClickAsync(control);
            await browser.Sees(result);
        }

        await browser.Show("what-if");
        await browser.Sees("would be shut down: vm:7");
        await browser.Show("protection");
        await browser.Sees("<b>db01</b>");
        await browser.Click("#autoProtect");
        await browser.IsTold("Automatic protection turned on");
        await browser.Show("edit/vm:100");
        await browser.Page.FillAsync("#priority", "7");
        await browser.Page.CheckAsync("#force");
        await Click("#save", "where it shuts down vm:7");
        await browser.Show("nodes");
        await Click("#plan-shutdown", "killed after 240 s");
        await Click("#begin-shutdown", "Shut all guests down?");
        await browser.Page.FillAsync("#typed", "shutdown");
        await Click("dialog .danger", "The shutdown began");
        await browser.Click("#cancel-shutdown");
        await browser.IsTold("Shutdown cancelled");

        Assert.True(api.Submitted() is
        [
        { Command: SetOptions { AutoProtect: true, AdmissionControl: null } },
        { Command: SetResource { Definition.Priority: 7 }, SkipsAdmission: true },
        { Command: BeginShutdown { PowersOff: false, Within.TotalSeconds: 300 } },
        { Command: EndShutdown },
        ]);
    }

    [BrowserFact]
    public async Task An_admin_sees_a_recovery_time_with_its_screenshot_and_rehearses()
    {
        await using var api = await ServedApi.StartWithNetwork();
        await using var browser = await chromium.SignIn(api.Address, "admin");

        await browser.Show("guest/vm:100");
        await browser.Sees("25.5 s, over its RTO of 8 s");
        await browser.Sees("the copy had no <vsock>");
        await browser.Page.Locator("img.console").EvaluateAsync("image => image.decode()");
        await browser.Page.ClickAsync("#rehearse-boot");
        await browser.IsTold("with boot started");
        await browser.Show("rehearsals");
        await browser.Sees("outdated");
        await browser.Click("#change-all", "#schedule-all");
        await browser.IsTold("Rehearsal scheduled");

        Assert.True(api.Submitted().Select(submit => submit.Command).ToList() is
            [BeginRehearsal { Request: { Boots: true, Guest.Number: 100 } },
            ScheduleRehearsal { Schedule.Request.Guest: null }]);
        Assert.Contains(
            "akkaha_rehearsal_recovery_seconds{resource=\"vm:100\"} 26",
            await api.Http.GetStringAsync("/metrics"),
            StringComparison.Ordinal);
    }

    private static async Task Photograph(IPage page, string name, ColorScheme theme)
    {
        if (Environment.GetEnvironmentVariable("AKKAHA_SCREENSHOTS") is not { } folder)
            return;
        await page.EmulateMediaAsync(new() { ColorScheme = theme });
        await page.ScreenshotAsync(new() { Path = Path.Combine(folder, name + ".png"), FullPage = true });
    }
}
