using AkkaHa.Client;
using AkkaHa.Core.State;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.Node.GuestProperties;
using AkkaHa.Protocol.Operator;
using AkkaHa.TestSupport;

namespace AkkaHa.Api.Tests.Page;

/// <summary>The page's forms, with a real node behind them. Each test has its own guests, groups and rules.</summary>
[Collection(RealTimeCollection.Name)]
[Trait("Tier", "System")]
public sealed class FormTests(Chromium chromium, RealNode node) : IClassFixture<Chromium>, IClassFixture<RealNode>
{
    private static readonly Group Restricted =
        new() { Nodes = new Dictionary<string, int> { ["pve1"] = 1 }, Restricted = true };

    [BrowserFact]
    public async Task A_group_with_an_existing_name_is_refused_and_is_changed_with_its_Edit_button()
    {
        await node.Cluster.PutGroupAsync("office", Restricted);
        await using var api = await node.Serve();
        await using var browser = await chromium.SignIn(api.Address, "admin");
        await browser.Show("rules");

        await browser.Page.FillAsync("#group-name", "office");
        await browser.Page.FillAsync("#group-nodes", "pve1");
        await browser.Click("#save-group");
        await browser.IsTold("the group already exists");
        Assert.True((await node.Cluster.GetGroupsAsync())["office"].Restricted);
        Assert.DoesNotContain("akkaha", await browser.Page.InnerTextAsync("#notice"), StringComparison.Ordinal);

        await browser.Click("#edit-group-office", "#group-failback");
        await node.Cluster.PutGroupAsync("office", Restricted with { Restricted = false });
        await browser.Click("#save-group");
        await browser.IsTold("someone else has changed the group office");
        await browser.Click("#save-group");
        await browser.IsTold("Group office saved");
        Assert.True((await node.Cluster.GetGroupsAsync())["office"] is { Restricted: true, Failback: true });
    }

    [BrowserFact]
    public async Task A_second_schedule_for_one_drill_is_refused_and_an_edit_of_its_kind_leaves_one()
    {
        await using var api = await node.Serve();
        await using var browser = await chromium.SignIn(api.Address, "admin");
        async Task Save(string kind, string cron, string result)
        {
            await browser.Page.SelectOptionAsync("#plan-kind", kind);
            await browser.Page.FillAsync("#plan-cron", cron);
            await browser.Click("#plan");
            await browser.IsTold(result);
        }

        async Task<IEnumerable<string>> Schedules() =>
            (await node.Cluster.GetDrillSchedulesAsync()).Select(s => $"{s.Kind} {s.Times.Cron}");
        await browser.Show("drills");
        await Save("migrate", "0 3 1 * *", "Drill on pve1 scheduled");

        await Save("migrate", "0 4 2 * *", "already scheduled ('0 3 1 * *')");
        await browser.Click("#change-migrate-pve1");
        await Save("partition", "daily", "is not a cron expression");
        Assert.Equal(["Migrate 0 3 1 * *"], await Schedules());

        await Save("partition", "0 5 3 * *", "Drill on pve1 scheduled");
        Assert.Equal(["Partition 0 5 3 * *"], await Schedules());
    }

    [BrowserFact]
    public async Task A_second_schedule_for_one_rehearsal_is_refused_and_the_first_can_be_edited()
    {
        await using var api = await node.Serve();
        await using var browser = await chromium.SignIn(api.Address, "admin");
        await browser.Show("rehearsals");
        await browser.Click("#schedule-all");
        await browser.IsTold("Rehearsal scheduled");

        await browser.Page.FillAsync("#cron", "0 1 * * 1");
        await browser.Click("#schedule-all");
        await browser.IsTold("already scheduled ('0 12 * * 0')");

        await browser.Click("#change-all");
        await browser.Page.FillAsync("#cron", "0 2 * * 2");
        await browser.Click("#schedule-all");
        await browser.Sees("td", "0 2 * * 2");
    }

    [BrowserFact]
    public async Task An_edit_keeps_what_a_command_changes_meanwhile_even_during_the_save()
    {
        var id = await node.Add(new() { Name = "mail" });
        await using var api = await node.Serve();
        await using var browser = await chromium.SignIn(api.Address, "admin");
        await browser.Show($"edit/{id}");
        await browser.Page.FillAsync("#priority", "7");

        await node.Set(id, guest => guest with { RtoSeconds = 45 });
        await browser.Page.WaitForFunctionAsync("() => document.getElementById('rtoSeconds').value === '45'");
        OvertakeNextChange(api, id, guest => guest with { Cpus = 3 });
        await browser.Click("#save");

        await browser.IsTold($"mail ({id}) saved");
        Assert.True(await node.Guest(id) is { Priority: 7, RtoSeconds: 45, Cpus: 3 });
    }

    [Fact]
    public async Task A_patch_without_a_digest_is_applied_to_a_definition_that_changes_meanwhile()
    {
        var id = await node.Add(new());
        await using var api = await node.Serve();
        OvertakeNextChange(api, id, guest => guest with { Cpus = 3 });

        using var response = await api.Http.PatchAsJsonAsync($"/v1/resources/{id}", new { priority = 7 });

        Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
        Assert.True(await node.Guest(id) is { Priority: 7, Cpus: 3 });
    }

    [BrowserFact]
    public async Task Two_changes_of_one_setting_are_shown_as_a_conflict_and_the_input_stays()
    {
        var id = await node.Add(new() { Name = "wiki" });
        await using var api = await node.Serve();
        await using var browser = await chromium.SignIn(api.Address, "admin");
        await browser.Show($"edit/{id}");
        await browser.Page.FillAsync("#priority", "7");
        await browser.Page.FillAsync("#cpus", "4");

        OvertakeNextChange(api, id, guest => guest with { Priority = 9, Cpus = 2 });
        await browser.Click("#save");
        await browser.IsTold("Not saved");
        await browser.Sees("Someone else has changed this to 9.");
        Assert.True(await node.Guest(id) is { Priority: 9, Cpus: 2 });

        await browser.Click("label:has(#priority) + * >> text=Keep mine", "text=Use theirs", "#save");
        await browser.IsTold($"wiki ({id}) saved");
        Assert.True(await node.Guest(id) is { Priority: 7, Cpus: 2 });
    }

    [BrowserFact]
    public async Task The_form_has_every_option_of_set_and_folds_the_rare_ones_away()
    {
        var (first, id) = (await node.Add(new() { Name = "main db" }), await node.Add(new() { Name = "shop" }));
        await using var api = await node.Serve();
        await using var browser = await chromium.SignIn(api.Address, "admin");
        var page = browser.Page;
        await browser.Show($"edit/{id}");

        var offered = await page.EvaluateAsync<string[]>(
            "[...document.querySelectorAll('[data-option]')].map(control => control.dataset.option)");
        Assert.Empty(GuestPropertyTable.All.Select(property => property.Option?.Name).OfType<string>().Except(offered));
        Assert.False(await page.IsVisibleAsync("#maxRestart"));
        foreach (var summary in await page.Locator("summary").AllAsync())
            await summary.ClickAsync();
        await page.SelectOptionAsync("#health-kind", "tcp");
        await page.SelectOptionAsync("#onShutdown", "stop");
        await page.FillAsync("#after", "main db");
        await page.FillAsync("#health-target", "127.0.0.1:1");
        string[] numbers =
        [
            "maxRestart", "stopTimeoutSeconds", "health-timeoutSeconds", "health-intervalSeconds",
            "health-graceSeconds", "health-failures", "health-resets", "health-windowSeconds",
        ];
        foreach (var (index, name) in numbers.Index())
            await page.FillAsync($"#{name}", $"{index + 11}");
        await browser.Click("#save");

        await browser.Click("summary >> text=Policies");
        await browser.Sees("#about dd", "main db");
        var saved = await node.Guest(id);
        Assert.True(saved is { MaxRestart: 11, StopTimeoutSeconds: 12, OnShutdown: GuestShutdownPolicy.Stop });
        Assert.Equal([first], saved.After);
        Assert.True(saved.Health is { Kind: HealthKind.Tcp, Target: "127.0.0.1:1", TimeoutSeconds: 13 }
            and { IntervalSeconds: 14, GraceSeconds: 15, Failures: 16, Resets: 17, WindowSeconds: 18 });

        await browser.Click("#edit", "summary >> text=Health check");
        await page.SelectOptionAsync("#health-kind", "");
        await browser.Click("#save", "summary >> text=Policies");
        await browser.Sees("#about dt:text-is('Health check') + dd", "none");
    }

    [BrowserFact]
    public async Task Guests_are_named_in_a_rule_and_shown_by_name()
    {
        var (web1, web2) = (await node.Add(new() { Name = "web1" }), await node.Add(new() { Name = "web2" }));
        await node.Add(new() { Name = "twin" });
        await node.Add(new() { Name = "twin" });
        await using var api = await node.Serve();
        await using var browser = await chromium.SignIn(api.Address, "admin");
        async Task Create(string guests, string result)
        {
            await browser.Page.FillAsync("#rule-name", "webs");
            await browser.Page.FillAsync("#rule-guests", guests);
            await browser.Click("#save-rule");
            await browser.IsTold(result);
        }

        await browser.Show("rules");
        await Create("web1, web3", "No managed guest is named 'web3'");
        await Create("web1, twin", "Several guests are named 'twin'");
        await Create("web1 web2", "Rule webs saved");

        await browser.Sees("#rules td", "web1, web2");
        Assert.Equal([web1, web2], (await node.Cluster.GetAffinityAsync())["webs"].Resources);
        await browser.Show("guest/web2");
        await browser.Sees("h1", $"web2 ({web2})");
        await browser.Sees("main li", $"web1 ({web1})");
    }

    [BrowserFact]
    public async Task A_guest_in_a_rule_and_a_group_in_use_are_removed_after_the_dialog_has_listed_the_effects()
    {
        await node.Cluster.PutGroupAsync("lab", Restricted);
        var dns = await node.Add(new() { Name = "dns" });
        var ntp = await node.Add(new() { Name = "ntp", Group = "lab", After = [dns] });
        await node.Cluster.PutAffinityAsync("basics", new() { Kind = AffinityKind.Together, Resources = [dns, ntp] });
        await using var api = await node.Serve();
        await using var browser = await chromium.SignIn(api.Address, "admin");

        await browser.Show($"guest/{dns}");
        await browser.Click("#remove");
        await browser.Sees("dialog", "Rule basics is removed.No longer started after it: ntp.");
        await browser.Click("dialog .danger");
        await browser.IsTold($"dns ({dns}) removed");
        await browser.Sees("h2", "Guests");
        await browser.Show("rules");
        await browser.Click("#remove-group-lab");
        await browser.Sees("dialog", "can then run on any node: ntp.");
        await browser.Click("dialog .danger");
        await browser.IsTold("Removed group lab");

        Assert.True(await node.Guest(ntp) is { Group: null, After: [] });
        Assert.DoesNotContain("basics", await node.Cluster.GetAffinityAsync());
    }

    [BrowserFact]
    public async Task An_open_guest_and_the_rules_follow_commands()
    {
        var id = await node.Add(new() { Name = "git" });
        await using var api = await node.Serve();
        await using var browser = await chromium.SignIn(api.Address, "viewer");
        await browser.Show($"guest/{id}");

        await node.Set(id, guest => guest with { MemoryMib = 768 });
        await browser.Sees("#about dd", "768 MiB");
        await browser.Sees(".events li", "768");

        await browser.Show("rules");
        await node.Cluster.PutGroupAsync("late", Restricted);
        await browser.Sees("#groups td", "late");
    }

    [BrowserFact]
    public async Task A_drill_without_a_canary_first_adds_one()
    {
        await using var api = await node.Serve();
        await using var browser = await chromium.SignIn(api.Address, "admin");
        await browser.Show("drills");
        await browser.Sees("#add-canary", "Add a canary");

        await browser.Page.SelectOptionAsync("#run-kind", "power-off");
        await browser.Click("#run", "dialog >> text=Add a canary and run");

        // No drill can take down the only node.
        await browser.IsTold("would lose quorum");
        await browser.Misses("#add-canary");
        Assert.True(await node.Cluster.GetResourceAsync("vm:900") is { Actual: "started", Guest.Canary: true });
        Assert.True(CanaryDisk.IsBootSector(await File.ReadAllBytesAsync($"{node.Storage}/akkaha-canary.raw")));
    }

    /// <summary>Commits another change between the read and the write of the next one.</summary>
    private void OvertakeNextChange(ServedApi api, string id, Func<Guest, Guest> change)
    {
        api.Answer = message => message is Submit { Command: SetResource } ? Overtake(message) : node.Ask(message);

        async Task<object> Overtake(object message)
        {
            api.Answer = node.Ask;
            await node.Set(id, change);
            return await node.Ask(message);
        }
    }
}
