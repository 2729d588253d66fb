using System.Diagnostics;
using AkkaHa.TestSupport;
using Microsoft.Playwright;

namespace AkkaHa.Cli.Tests;

/// <summary>
/// The page in a real browser, with a real cluster behind it. AKKAHA_SCREENSHOT names a file for the picture
/// in the README.
/// </summary>
[Collection(LabCollection.Name)]
[Trait("Tier", "Long")]
public sealed class WebPageTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [BrowserFact]
    public async Task An_administrator_sees_and_changes_the_cluster_and_the_page_outlives_its_node()
    {
        await using var cluster = await TlsLab.Up(_scratch.Folder, "--hypervisor", "embedded", "--vms", "3");
        var lab = cluster.Lab;
        await using var chromium = new Chromium();
        await using var browser = await chromium.SignIn(lab.Page, "admin", lab.PagePassword);
        var page = browser.Page;

        await browser.Sees("3 guests running on 3 nodes");
        await browser.Sees("every managed guest that runs can fail over");
        await page.Locator(".card meter").Nth(5).WaitForAsync();
        if (Environment.GetEnvironmentVariable("AKKAHA_SCREENSHOT") is { } picture)
            await page.ScreenshotAsync(new() { Path = picture, FullPage = true });
        await StopsEditsAndAddsAGuest(browser);
        // Before later events push it off the first page.
        await browser.Open("History", "remove vm:100 (mail) from HA");
        await TestsPowerAndMakesRules(browser);
        await browser.Open("What if", "Nothing is changed");
        await page.Locator(".card.failed").WaitForAsync();
        await Drills(browser);
        await PowersOnAHostThatFailedInMaintenance(browser, lab);

        await browser.Open("Overview", "guests running on");
        using (var daemon = Process.GetProcessById(lab.DaemonPid("pve1")))
            daemon.Kill();
        await browser.Sees("This node is unreachable");
        await page.Locator("#node-pve1 >> text=offline").WaitForAsync();
        await page.Locator(".guests .good").Nth(3).WaitForAsync();
        await browser.Sees("#incident-pve1", "running again");

        await browser.Open("History", "pve1 failed");
        await browser.Sees(".failover", "Still open: pve1 has not returned");
        await browser.Sees(".failover", "guests started");
        await browser.Open("Drills", "crm of");
        await browser.Open("Nodes", "Votes: 2 of 3");
    }

    private static async Task StopsEditsAndAddsAGuest(Browser browser)
    {
        var page = browser.Page;
        await page.ClickAsync("#guest-vm\\:100");
        await browser.Sees("Placement");
        await page.ClickAsync("#stop");
        await page.ClickAsync("dialog button.danger");
        await browser.Sees("stopped");
        await page.ClickAsync("#start");
        await browser.Sees("started on");

        await page.ClickAsync("#edit");
        await page.FillAsync("#name", "mail");
        await page.FillAsync("#rtoSeconds", "120");
        await page.ClickAsync("#save");
        await browser.Sees("mail (vm:100)");
        // It ends up on the node that serves this page, whose failure it must survive.
        await Relocate(page, "pve3");
        await Relocate(page, "pve1");
        await page.ClickAsync("#remove");
        await page.ClickAsync("dialog button.danger");
        await browser.Open("Overview", "2 guests running on 3 nodes");
        await page.ClickAsync("a[href='#/add']");
        await page.FillAsync("#disk", "/mnt/vm/1.qcow2");
        Assert.Equal("qcow2", await page.InputValueAsync("#select-format"));
        await page.SelectOptionAsync("#select-format", "raw");
        await browser.Sees("The file name says qcow2");
        await page.FillAsync("#disk", "/mnt/vm/1.img");
        Assert.Equal(1, await page.Locator("#select-format:invalid").CountAsync());
        await page.ClickAsync("#take-vm-100");
        await browser.Sees("mail (vm:100)");
        await browser.Sees("started on");
    }

    private static async Task PowersOnAHostThatFailedInMaintenance(Browser browser, RunningLab lab)
    {
        await browser.Show("nodes");
        await browser.Click("#maintenance-pve3", "dialog .danger");
        await browser.Sees("#maintenance-pve3", "End maintenance");
        await lab.Until(
            "pve1",
            status => status["resources"]!.AsArray().All(
                guest => (string?)guest!["actual"] == "started" && (string?)guest["node"] != "pve3"),
            "an empty pve3");
        await browser.Show("");
        using (var daemon = Process.GetProcessById(lab.DaemonPid("pve3")))
            daemon.Kill();

        await browser.Click("#power-pve3", "dialog .danger");

        await browser.Misses("#incident-pve3");
        await browser.Open("Nodes", "Votes: 3 of 3");
        await browser.Click("#maintenance-pve3");
        await browser.Sees("#maintenance-pve3", "Start maintenance");
    }

    private static async Task Relocate(IPage page, string target)
    {
        var there = page.Locator("main p:has(.state)", new() { HasText = $"started on {target}" });
        if (await there.IsVisibleAsync())
            return;
        await page.SelectOptionAsync("#select-target", target);
        await page.ClickAsync("#relocate");
        await page.ClickAsync("dialog button.danger");
        await there.WaitForAsync();
    }

    private static async Task TestsPowerAndMakesRules(Browser browser)
    {
        var page = browser.Page;
        await browser.Open("Protection", "Fence devices");
        await browser.Sees("Minimum requirements: 3 of 3");
        await page.ClickAsync("#fence-test");
        await browser.Sees("exec");

        await browser.Open("Rules", "Node groups");
        await page.FillAsync("#group-name", "<b>office</b>");
        await page.FillAsync("#group-nodes", "pve2, pve3");
        await page.ClickAsync("#save-group");
        await browser.Sees("expected");
        await page.FillAsync("#group-name", "office");
        await page.ClickAsync("#save-group");
        await browser.Sees("pve2, pve3");
    }

    /// <summary>The only drill that stops no guest on any hypervisor: another CRM takes over.</summary>
    private static async Task Drills(Browser browser)
    {
        var page = browser.Page;
        await browser.Open("Drills", "No drills have been run");
        await browser.Click("#add-canary");
        await browser.IsTold("The canary vm:900 runs.");
        await page.SelectOptionAsync("#run-kind", "crm");
        await page.ClickAsync("#run");
        await page.ClickAsync("dialog button.danger");
        await browser.Sees("Drill: crm of");
        await page.Locator("main .state >> text=passed").WaitForAsync();

        await browser.Open("Drills", "Failover times");
        await page.Locator(".chart circle").WaitForAsync();
        await page.SelectOptionAsync("#plan-kind", "power-off");
        await page.SelectOptionAsync("#plan-node", "pve2");
        await page.FillAsync("#plan-cron", "every day");
        await page.ClickAsync("#plan");
        await browser.Sees("'every day' is not a cron expression");
        await page.FillAsync("#plan-cron", "0 3 1 * *");
        await page.ClickAsync("#plan");
        await page.ClickAsync("#change-power-off-pve2");
        await page.FillAsync("#plan-cron", "30 4 * * 0");
        await page.ClickAsync("#plan");
        await page.Locator("td >> text=30 4 * * 0").WaitForAsync();
        await browser.Click("#end-power-off-pve2", "dialog .danger");
        await browser.Sees("No drills are scheduled");
    }
}
