using System.Collections.Concurrent;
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

/// <summary>A Chromium that starts when it is first needed. As a fixture, it serves all tests of a class.</summary>
public sealed class Chromium : IAsyncLifetime, IAsyncDisposable
{
    private IPlaywright? _playwright;
    private IBrowser? _process;

    /// <summary>
    /// The SHA-256 of a public key. The browser accepts only that certificate, as after a click through one warning.
    /// </summary>
    internal string? AcceptedKey { get; init; }

    Task IAsyncLifetime.InitializeAsync() => Task.CompletedTask;

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    public async ValueTask DisposeAsync()
    {
        if (_process is not null)
            await _process.DisposeAsync();
        _playwright?.Dispose();
    }

    /// <summary>Opens the page in a fresh profile, and signs in.</summary>
    internal async Task<Browser> SignIn(string address, string name, string password = "secret")
    {
        var browser = await Open(address);
        await browser.SignIn(name, password);
        return browser;
    }

    /// <summary>Opens the sign-in form in a fresh profile.</summary>
    internal async Task<Browser> Open(string address)
    {
        string[] arguments = AcceptedKey is null ? [] : [$"--ignore-certificate-errors-spki-list={AcceptedKey}"];
        _playwright ??= await Playwright.CreateAsync();
        _process ??= await _playwright.Chromium.LaunchAsync(new() { ExecutablePath = Browser.Path, Args = arguments });
        // The browser does not trust the cluster's private authority.
        var context = await _process.NewContextAsync(new()
        {
            IgnoreHTTPSErrors = AcceptedKey is null,
            ViewportSize = new() { Width = 1100, Height = 560 },
        });
        var browser = new Browser(await context.NewPageAsync());
        await browser.Go(address);
        return browser;
    }
}

/// <summary>A real browser with the web page of a node open. An uncaught error in a script fails the test.</summary>
internal sealed class Browser : IAsyncDisposable
{
    private const float Patience = 60_000;

    private readonly ConcurrentQueue<string> _errors = [];

    public Browser(IPage page)
    {
        Page = page;
        page.SetDefaultTimeout(Patience);
        page.PageError += (sender, error) =>
        {
            _errors.Enqueue(error);
            // Ends every wait at once.
            _ = page.CloseAsync();
        };
    }

    public static string? Path { get; } = ToolPath.Find("chromium");

    public IPage Page { get; }

    public async Task SignIn(string name, string password)
    {
        await Page.FillAsync("#name", name);
        await Page.FillAsync("#password", password);
        await Page.ClickAsync("#sign-in");
        await Page.Locator("main[aria-busy=false]").WaitForAsync();
    }

    // Chromium aborts loads when a host interface appears or disappears, as those of concurrent labs do.
    public async Task Go(string address)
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

    /// <summary>Opens a view, such as <c>guest/vm:100</c>, and waits until it shows its data.</summary>
    public async Task Show(string view)
    {
        const string Script = """
            view => {
              document.getElementById('content').setAttribute('aria-busy', 'true');
              location.hash = '#/' + view;
            }
            """;
        await Page.EvaluateAsync(Script, view);
        await Page.Locator("main[aria-busy=false]").WaitForAsync();
    }

    public Task Sees(string text) => Page.Locator($"text={text} >> visible=true").First.WaitForAsync();

    /// <summary>Waits until an element has a text.</summary>
    public Task Sees(string selector, string text) =>
        Page.Locator(selector, new() { HasText = text }).First.WaitForAsync();

    /// <summary>Waits for the result of a command. A stalled test still finds it after it has faded.</summary>
    public Task IsTold(string text) =>
        Page.Locator("#notice", new() { HasText = text }).WaitForAsync(new() { State = WaitForSelectorState.Attached });

    public Task Misses(string selector) =>
        Page.Locator(selector).WaitForAsync(new() { State = WaitForSelectorState.Hidden });

    public async Task Click(params string[] selectors)
    {
        foreach (var selector in selectors)
            await Page.ClickAsync(selector);
    }

    public async ValueTask DisposeAsync()
    {
        await Page.Context.DisposeAsync();
        Assert.Empty(_errors);
    }
}
