using System.Net;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Protocol.Operator;
using AkkaHa.TestSupport;

namespace AkkaHa.Api.Tests.Page;

/// <summary>Signing in and out, and the loss of the node that served the page.</summary>
[Trait("Tier", "System")]
public sealed class SessionTests(Chromium chromium) : IClassFixture<Chromium>
{
    [BrowserFact]
    public async Task While_the_serving_node_is_down_a_refusal_stays_and_the_note_about_the_node_ends_with_its_return()
    {
        await using var api = await ServedApi.StartWithNetwork();
        api.Answer = message => message is Submit ? new CommandRefused("it is busy") : Answers.To(message);
        var port = new Uri(api.Address).Port;
        await using var peer = await ServePeer(api);
        await using var browser = await chromium.SignIn(api.Address, "admin");
        await browser.Show("nodes");

        await api.StopNetwork();
        await browser.Sees("#relay", "This node is unreachable");
        await browser.Click("#maintenance-pve1", "dialog .danger");
        await browser.IsTold("it is busy");
        await using var again = await api.Serve(new(IPAddress.Loopback, port), "pve1.p12");

        await browser.Page.WaitForFunctionAsync(
            "() => ['relay', 'away'].every(id => document.getElementById(id).hidden)");
        await browser.Sees("#notice", "it is busy");
    }

    [BrowserFact]
    public async Task Signing_out_and_in_works_while_the_serving_node_is_down()
    {
        await using var api = await ServedApi.StartWithNetwork();
        await using var peer = await ServePeer(api);
        await using var browser = await chromium.SignIn(api.Address, "admin");
        await api.StopNetwork();

        await browser.Click("#sign-out");

        await browser.Sees("h1", "Sign in");
        Assert.Equal(0, await browser.Page.Locator("main table, nav a").CountAsync());
        Assert.Null(await browser.Page.EvaluateAsync<string?>("sessionStorage.getItem('authorization')"));
        await browser.Page.FillAsync("#name", "viewer");
        await browser.Page.FillAsync("#password", "wrong");
        await browser.Click("#sign-in");
        await browser.Sees("#sign-in-problem", "wrong user name or password");
        await browser.SignIn("viewer", "secret");
        await browser.Sees("#who", "viewer@");
    }

    [BrowserFact]
    public async Task After_wrong_passwords_the_form_waits_and_sends_nothing_by_itself()
    {
        var time = new ManualTime();
        await using var api = await ServedApi.StartWithNetwork(time: time);
        await using var browser = await chromium.Open(api.Address);
        var (page, attempts) = (browser.Page, 0);
        page.Request += (_, request) => attempts += request.Headers.ContainsKey("authorization") ? 1 : 0;
        await page.Clock.InstallAsync(new() { TimeDate = DateTime.UnixEpoch });
        await page.Clock.PauseAtAsync(DateTime.UnixEpoch.AddDays(1));
        async Task Try(string password, int waitSeconds)
        {
            await page.FillAsync("#password", password);
            await page.PressAsync("#password", "Enter");
            await browser.Sees("#sign-in:disabled", $"Wait {waitSeconds} s");
            await page.PressAsync("#password", "Enter");
            await page.Clock.RunForAsync(1000 * waitSeconds);
        }

        await page.FillAsync("#name", "admin");
        foreach (var seconds in new[] { 1, 2, 4 })
        {
            await Try("wrong", seconds);
            time.Advance(TimeSpan.FromSeconds(seconds));
        }

        await Try("wrong", 8);
        // The node's delay has not passed, as after a reload.
        await Try("secret", 8);
        await browser.Sees("#sign-in-problem", "too many failed sign-ins");
        await page.Clock.RunForAsync(60_000);

        Assert.False(await page.IsVisibleAsync("#away"));
        Assert.Equal(
            ("admin", "secret"), (await page.InputValueAsync("#name"), await page.InputValueAsync("#password")));
        Assert.Equal(5, attempts);
        time.Advance(TimeSpan.FromSeconds(8));
        await browser.Click("#sign-in");
        await browser.Sees("#who", "admin@");
    }

    private static Task<ApiServer> ServePeer(ServedApi api)
    {
        new CertificateAuthority(api.File("ca"), TimeProvider.System)
            .Issue("pve2", ["127.0.0.2"], api.File("pve2.p12"), null, TimeSpan.FromDays(1));
        return api.Serve(new(IPAddress.Parse("127.0.0.2"), new Uri(api.Address).Port), "pve2.p12");
    }
}
