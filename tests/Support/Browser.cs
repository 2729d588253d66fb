using AkkaHa.Devices.Linux.Processes;
using Microsoft.Playwright;

namespace AkkaHa.TestSupport;

/// <summary>Runs only if a browser is installed.</summary>
internal sealed class BrowserFactAttribute : FactAttribute
{
    public BrowserFactAttribute()
    {
        if (Browser.Path is null)
            Skip = "needs a browser (Debian: chromium)";
    }
}

/// <summary>A real browser with the web page of a node open.</summary>
internal sealed class Browser : IAsyncDisposable
{
    private const float Patience = 60_000;

    private readonly IPlaywright _playwright;
    private readonly IBrowser _chromium;

    private Browser(IPlaywright playwright, IBrowser chromium, IPage page) => (_playwright, _chromium, Page) = (playwright, chromium, page);

    public static string? Path { get; } = ToolPath.Find("chromium");

    public IPage Page { get; }

    /// <summary>
    /// Opens the page and signs in. With <paramref name="acceptedKey"/>, the SHA-256 of a public key, the browser accepts
    /// only that certificate, as after a click through one warning.
    /// </summary>
    public static async Task<Browser> SignIn(string address, string name, string password, string? acceptedKey = null)
    {
        var playwright = await Playwright.CreateAsync();
        string[] arguments = acceptedKey is null ? [] : [$"--ignore-certificate-errors-spki-list={acceptedKey}"];
        var chromium = await playwright.Chromium.LaunchAsync(new() { ExecutablePath = Path, Args = arguments });
        // The browser does not trust the cluster's private authority.
        var context = await chromium.NewContextAsync(new()
        {
            IgnoreHTTPSErrors = acceptedKey is null,
            ViewportSize = new() { Width = 1100, Height = 560 },
        });
        context.SetDefaultTimeout(Patience);
        var browser = new Browser(playwright, chromium, await context.NewPageAsync());
        await browser.Go(address);
        await browser.Page.FillAsync("#name", name);
        await browser.Page.FillAsync("#password", password);
        await browser.Page.ClickAsync("text=Sign in >> nth=-1");
        await browser.Page.Locator("#sign-out").WaitForAsync();
        return browser;
    }

    // Chromium aborts loads when a host interface appears or disappears, as those of concurrent labs do.
    private async Task Go(string address)
    {
        for (var patience = 5; ; patience--)
        {
            try
            {
                await Page.GotoAsync(address);
                await Page.Locator("#name").WaitForAsync(new() { Timeout = 20_000 });
                return;
            }
            catch (Exception e) when (patience > 0 && (e is TimeoutException || (e is PlaywrightException && e.Message.Contains("ERR_NETWORK_CHANGED", StringComparison.Ordinal))))
            {
                // Retry.
            }
        }
    }

    /// <summary>Follows a link of the menu.</summary>
    public async Task Open(string name, string expected)
    {
        await Page.ClickAsync($"nav >> text={name}");
        await Sees(expected);
    }

    public Task Sees(string text) => Page.Locator($"text={text}").First.WaitForAsync();

    public async ValueTask DisposeAsync()
    {
        await _chromium.DisposeAsync();
        _playwright.Dispose();
    }
}
