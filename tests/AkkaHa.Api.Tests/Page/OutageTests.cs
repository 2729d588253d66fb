using System.Collections.Immutable;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Outages;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Protocol.Operator;
using AkkaHa.TestSupport;

namespace AkkaHa.Api.Tests.Page;

/// <summary>The overview when it is needed. AKKAHA_SCREENSHOTS names a directory for screenshots.</summary>
[Trait("Tier", "System")]
public sealed class OutageTests(Chromium chromium) : IClassFixture<Chromium>
{
    private static readonly NodeName Pve3 = new("pve3");

    [BrowserFact]
    public async Task A_failover_of_60_guests_is_one_incident_above_the_guests_with_the_actions_that_help()
    {
        await using var api = await ServedApi.StartWithNetwork();
        var status = Cluster(Down("lost", "bmc-pve3 does not answer", NodeFacts.NeedsConfirmation), _ => ("fence", Pve3));
        var outage = Lost(Pve3, [.. Enumerable.Range(140, 20)]);
        status = status with { Outages = [outage] };
        api.Answer = message => message is StatusRequest ? status : Answers.To(message);
        await using var browser = await chromium.SignIn(api.Address, "admin");
        var page = browser.Page;

        await browser.Sees("0 of 20 guests running again");
        Assert.Contains("Prove that it is off", await page.InnerTextAsync(".incident [aria-current]"), StringComparison.Ordinal);
        await page.ClickAsync("#confirm-pve3");
        Assert.True(await page.Locator("dialog .danger").IsDisabledAsync());
        await page.FillAsync("#typed", "pve3");
        await page.ClickAsync("dialog .danger");
        await browser.IsTold("pve3 confirmed as off");
        Assert.Contains(api.Received<object>(), m => m is ConfirmOff { Boot.Value: "b3", IsForced: false });

        status = Cluster(
            Down("offline", "proven off by bmc-pve3", NodeFacts.IsFenced),
            n => n < 148 ? ("started", Answers.Node) : n < 152 ? ("starting", Answers.Node) : ("recovery", null)) with
        {
            Outages = [Recovered(Proven(outage), [.. Enumerable.Range(140, 8)])],
        };
        await browser.Sees("8 of 20 guests running again");
        foreach (var (width, height) in new[] { (390, 844), (1280, 800) })
        {
            await page.SetViewportSizeAsync(width, height);
            // On a loaded machine, the warning about a late poll may push the list down for a moment.
            await page.WaitForFunctionAsync(
                "() => document.querySelector('tbody tr').getBoundingClientRect().bottom + scrollY <= innerHeight");
            await Photograph(browser, $"failover-{width}");
        }

        Assert.Equal("vm:148", await page.InnerTextAsync(".guests tbody td >> nth=1"));
        await page.ClickAsync("#power-pve3");
        await page.ClickAsync("dialog .danger");
        await browser.IsTold("Power-on of pve3 requested");
        Assert.Contains(api.Received<object>(), m => m is Submit { Command: SwitchPower { On: true } });
    }

    [BrowserFact]
    public async Task When_its_node_dies_and_the_browser_refuses_the_others_the_page_links_to_them_and_has_no_verdict()
    {
        await using var api = await ServedApi.StartWithNetwork();
        api.Answer = message => message switch
        {
            StatusRequest => Healthy,
            _ => Answers.To(message),
        };
        var port = new Uri(api.Address).Port;
        new CertificateAuthority(api.File("ca"), TimeProvider.System)
            .Issue("pve2", ["127.0.0.2"], api.File("pve2.p12"), null, TimeSpan.FromDays(1));
        await using var peer = await api.Serve(new(IPAddress.Parse("127.0.0.2"), port), "pve2.p12");
        using var accepted = X509CertificateLoader.LoadPkcs12FromFile(api.File("pve1.p12"), null);
        var key = Convert.ToBase64String(SHA256.HashData(accepted.PublicKey.ExportSubjectPublicKeyInfo()));
        await using var wary = new Chromium { AcceptedKey = key };
        await using var browser = await wary.SignIn(api.Address, "viewer");
        await browser.Sees("Protected");

        await api.StopNetwork();

        await browser.Sees("No node is reachable");
        Assert.False(await browser.Page.IsVisibleAsync("#verdict"));
        Assert.Equal($"https://127.0.0.2:{port}/", await browser.Page.GetAttributeAsync("#away a", "href"));
        await using var again = await api.Serve(new(IPAddress.Loopback, port), "pve1.p12");
        await browser.Sees("Protected");
        Assert.False(await browser.Page.IsVisibleAsync("#away"));
        await browser.Page.ClickAsync("#sign-out");
        await browser.Page.ClickAsync("summary >> text=certificate");
        await browser.Sees("Import /etc/akkaha/ca.pem");
    }

    [BrowserFact]
    public async Task An_unmanaged_guest_and_one_that_is_being_added_are_shown_and_are_no_problem()
    {
        await using var api = await ServedApi.StartWithNetwork();
        var added = new ResourceStatus(ResourceId.Vm(7), "mail", "started", "recovery", null, "") { IsBeingAdded = true };
        var unmanaged = new FoundGuest("<b>db01</b>", Answers.Definition with { Uuid = Guid.AllBitsSet });
        api.Answer = message => message switch
        {
            StatusRequest => Healthy with { Resources = [added] },
            FoundGuestsRequest => new FoundGuestsReport([new(Pve3, [unmanaged])], []),
            _ => Answers.To(message),
        };
        await using var browser = await chromium.SignIn(api.Address, "admin");

        await browser.Sees("1 unmanaged guest will not fail over: <b>db01</b>");

        Assert.Contains("1 unmanaged", await browser.Page.InnerTextAsync("#node-pve3"), StringComparison.Ordinal);
        Assert.EndsWith("adding", await browser.Page.InnerTextAsync(".guests .state.busy"), StringComparison.Ordinal);
        Assert.Equal(0, await browser.Page.Locator("h1.bad").CountAsync());
        await browser.Page.ClickAsync("#add-unmanaged");
        await browser.Sees("Existing guests");
    }

    [BrowserFact]
    public async Task Guests_are_sorted_and_the_selected_ones_that_the_filter_shows_are_stopped()
    {
        await using var api = await ServedApi.StartWithNetwork();
        api.Answer = message => message switch
        {
            StatusRequest => Healthy,
            Submit { Command: SetRequested { Id.Number: 151 } } => new CommandRefused("it is busy"),
            _ => Answers.To(message),
        };
        await using var browser = await chromium.SignIn(api.Address, "operator");
        var page = browser.Page;

        await page.SelectOptionAsync("#select-sort", "name");
        Assert.Equal("app2", await page.InnerTextAsync(".guests tbody a"));
        await page.CheckAsync("[id='choose-vm:101']");
        await page.FillAsync("#search", "vm:15");
        await page.CheckAsync("[id='choose-vm:150']");
        foreach (var control in new[] { "#choose-all", "#stop-chosen", "dialog .danger" })
            await page.ClickAsync(control);

        await browser.IsTold("Shutdown of 9 of 10 guests requested.app52: Refused: it is busy");
        await browser.Sees("1 guest selected");
        var stopped = api.Submitted().Select(submit => ((SetRequested)submit.Command).Id.Number);
        Assert.Equal(Enumerable.Range(150, 10), stopped.Order());
    }

    [BrowserFact]
    public async Task A_guest_that_waits_for_its_host_is_not_counted_for_a_host_that_fails_later()
    {
        await using var api = await ServedApi.StartWithNetwork();
        var pve2 = new NodeName("pve2");
        var down = Down("offline", "proven off by bmc", NodeFacts.IsFenced);
        var status = Cluster(down, n => n == 140 ? ("recovery", null) : ("started", Answers.Node)) with
        {
            Nodes = [Up(1), down with { Name = pve2 }, down],
            Outages = [Recovered(Proven(Lost(Pve3, 140, 141)), 141), Recovered(Proven(Lost(pve2, 120)), 120)],
        };
        api.Answer = message => message is StatusRequest ? status : Answers.To(message);
        await using var browser = await chromium.SignIn(api.Address, "viewer");

        await browser.Sees("#incident-pve3", "1 of 2 guests running againStill down: guest140");
        await browser.Sees("#incident-pve2", "1 of 1 guest running again");
    }

    [BrowserFact]
    public async Task The_incident_of_a_host_in_maintenance_goes_on_to_Power_on()
    {
        await using var api = await ServedApi.StartWithNetwork();
        var status = Cluster(Down("maintenance", "", NodeFacts.None), _ => ("started", Answers.Node));
        api.Answer = message => message is StatusRequest ? status : Answers.To(message);
        await using var browser = await chromium.SignIn(api.Address, "admin");
        await browser.Sees(".incident [aria-current]", "Detect the failure");

        status = Cluster(Down("maintenance", "proven off by bmc", NodeFacts.IsFenced), _ => ("started", Answers.Node));

        await browser.Sees("#power-pve3", "Power on");
        Assert.Equal(3, await browser.Page.Locator(".incident li .good").CountAsync());
    }

    [BrowserFact]
    public async Task The_history_and_a_guest_show_the_record_of_an_outage_and_what_is_missing()
    {
        await using var api = await ServedApi.StartWithNetwork();
        var drill = Recovered(Proven(Lost(new("pve2"), 120)), 120) with { Id = 1, Drill = 9, BackAt = Answers.Fault };
        api.Answer = message => message switch
        {
            StatusRequest => Healthy,
            OutageQuery => new OutageReply([drill, Recovered(Proven(Lost(Pve3, 140, 141)), 141)]),
            HistoryRequest => new EventsReply([Answers.Event(1)]) { Gaps = [new(Pve3, null)] },
            _ => Answers.To(message),
        };
        await using var browser = await chromium.SignIn(api.Address, "viewer");

        await browser.Show("history");
        await browser.Click("#outage-50 summary");

        await browser.Sees("#outage-50", "pve3 failed; 1 of 2 guests run again after 7 s");
        await browser.Sees("#outage-50", "Proven off by its fence device bmc.Still open:");
        await browser.Sees("#outage-50 tr", "guest141runs on pve1 after 7.0 s");
        await browser.Sees("#outage-1", "Drill: pve2 failed");
        await browser.Sees("#events .banner", "pve3");
        Assert.Equal(
            ["detected +3.0 s", "proven off +2.0 s", "guests started +2.0 s"],
            await browser.Page.Locator("#outage-50 .step").AllInnerTextsAsync());
        foreach (var width in new[] { 390, 1280 })
        {
            await browser.Page.SetViewportSizeAsync(width, 900);
            await Photograph(browser, $"outages-{width}");
        }

        await browser.Show("guest/vm:140");
        await browser.Sees("with pve3; still down");
        await browser.Sees("main .banner", "pve3");
    }

    [BrowserFact]
    public async Task Nothing_is_green_beside_a_lost_node_an_ignored_guest_or_a_host_that_cannot_be_fenced()
    {
        await using var api = await ServedApi.StartWithNetwork();
        var (status, id) = (Healthy, ResourceId.Vm(100));
        api.Answer = message => message switch
        {
            StatusRequest => status,
            PlanRequest => new PlanReply(true, [new(Answers.Verdict(id, Reasons.NoFencing), "no fence device")]),
            _ => Answers.To(message),
        };
        await using var browser = await chromium.SignIn(api.Address, "viewer");
        await browser.Sees("✓ Protected");

        status = Cluster(Down("lost", "under way", NodeFacts.None), _ => ("started", Answers.Node));
        await browser.Sees("The guests can fail over, but the cluster has problems");

        var ignored =
            Healthy.Resources[0] with { Requested = "ignored", Verdict = Answers.Verdict(id, Reasons.Ignored) };
        status = Healthy with { Resources = Healthy.Resources.SetItem(0, ignored) };
        await browser.Sees("Not protected: 1 of 60 guests");

        await browser.Open("What if", "1 of 1 guest could not fail over");
        Assert.Equal(0, await browser.Page.Locator("main .good").CountAsync());
    }

    private static StatusReply Healthy => Cluster(Up(3), _ => ("started", Pve3)) with { Votes = 3 };

    private static NodeStatus Up(int number) => new(new($"pve{number}"), "online", $"b{number}", "", true, true, "", number == 1);

    private static NodeStatus Down(string condition, string fence, NodeFacts facts) =>
        new(Pve3, condition, "b3", "it has left the cluster", false, false, fence, false) { Facts = facts | NodeFacts.Known };

    /// <summary>Three nodes with 20 guests each. Those from 140 on belong to the third.</summary>
    private static StatusReply Cluster(NodeStatus third, Func<int, (string State, NodeName? Node)> ofThird)
    {
        string[] roles = ["web", "app", "db", "mail", "dns"];
        var guests =
            from n in Enumerable.Range(100, 60)
            let at = n >= 140 ? ofThird(n) : (State: "started", Node: Up(n < 120 ? 1 : 2).Name)
            select new ResourceStatus(ResourceId.Vm(n), $"{roles[n % 5]}{n - 99}", "started", at.State, at.Node, "")
            {
                Verdict = Answers.Verdict(ResourceId.Vm(n), at.State == "started" ? Reasons.Fits : Reasons.NotRunning),
            };
        var healthy = Answers.Status.WithFindings([]);
        return healthy with { Nodes = [Up(1), Up(2), third], Resources = [.. guests], Incidents = [] };
    }

    private static Outage Lost(NodeName node, params int[] guests) => new(50, OutageCause.Lost, node, Answers.Fault)
    {
        DetectedAt = Answers.Fault.AddSeconds(3),
        Reason = "it has left the cluster",
        Guests = guests.ToImmutableSortedDictionary(ResourceId.Vm, n => new OutageGuest(ResourceId.Vm(n), $"guest{n}")),
    };

    private static Outage Proven(Outage outage) =>
        outage with { Proof = new(ProofKind.Device, "bmc", Answers.Fault.AddSeconds(5)) };

    private static Outage Recovered(Outage outage, params int[] numbers)
    {
        var runsAt = Answers.Fault.AddSeconds(7);
        var recovered = numbers.Select(ResourceId.Vm).ToDictionary(
            id => id,
            id => outage.Guests[id] with { State = GuestOutcome.Recovered, To = Answers.Node, RunsAt = runsAt });
        return outage with { Guests = outage.Guests.SetItems(recovered) };
    }

    private static async Task Photograph(Browser browser, string name)
    {
        if (Environment.GetEnvironmentVariable("AKKAHA_SCREENSHOTS") is { } directory)
            await browser.Page.ScreenshotAsync(new() { Path = Path.Combine(directory, $"{name}.png") });
    }
}
