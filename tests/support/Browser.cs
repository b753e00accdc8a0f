using System.Collections.Concurrent;
using PuppeteerSharp;

namespace Vigil.Tests.Support;

/// <summary>A page in a headless browser, with its errors and requests since it was opened.</summary>
internal sealed class Browser : IAsyncDisposable
{
    /// <summary>
    /// The delay of each response from a server. A test that doesn't wait for a response then fails on every
    /// machine, instead of only on a busy one.
    /// </summary>
    private const int LatencyMilliseconds = 150;

    /// <summary>
    /// As root, Chromium starts only without its sandbox; the other flags disable connections to the Internet.
    /// </summary>
    private static readonly string[] Flags =
    [
        "--no-sandbox",
        "--disable-gpu",
        "--disable-dev-shm-usage",
        "--disable-quic",
        "--no-first-run",
        "--disable-background-networking",
        "--disable-component-update",
        "--disable-sync",
    ];

    private readonly IBrowser _browser;
    private readonly IPage _page;
    private readonly ConcurrentQueue<string> _errors = new();
    private readonly ConcurrentQueue<string> _requests = new();

    private Browser(IBrowser browser, IPage page)
    {
        _browser = browser;
        _page = page;
        page.DefaultTimeout = Hang.Milliseconds;
        page.PageError += (_, error) => _errors.Enqueue(error.Message);
        page.Console += (_, said) => Note(said.Message);
        page.RequestFailed += (_, failed) => _errors.Enqueue($"{failed.Request.Url}: {failed.Request.FailureText}");
        page.Request += (_, made) => _requests.Enqueue(made.Request.Url);
    }

    /// <summary>The page's errors: exceptions, console errors and failed requests.</summary>
    public IReadOnlyCollection<string> Errors => _errors;

    /// <summary>The URLs that the page requested.</summary>
    public IReadOnlyCollection<string> Requests => _requests;

    /// <summary>Starts a browser with a new profile and opens a page.</summary>
    /// <param name="file">The path or URL of the page.</param>
    /// <param name="width">The width of the window in pixels.</param>
    /// <param name="isDark">Whether the user prefers dark mode.</param>
    /// <param name="height">The height of the window in pixels.</param>
    public static async Task<Browser> OpenAsync(string file, int width = 1400, bool isDark = false, int height = 1200)
    {
        var browser = await Puppeteer.LaunchAsync(new LaunchOptions
        {
            ExecutablePath = Tool.PathOf(Tool.Chromium),
            Headless = true,
            AcceptInsecureCerts = true,
            Args = Flags,
            DefaultViewport = new ViewPortOptions { Width = width, Height = height },
            Timeout = Hang.Milliseconds,
        });
        try
        {
            var shown = new Browser(browser, await browser.NewPageAsync());
            var scheme = new MediaFeatureValue
            {
                MediaFeature = MediaFeature.PrefersColorScheme,
                Value = isDark ? "dark" : "light",
            };
            await shown._page.EmulateMediaFeaturesAsync([scheme]);
            await shown._page.EmulateNetworkConditionsAsync(
                new NetworkConditions { Latency = LatencyMilliseconds, Download = -1, Upload = -1 });

            // A busy machine can exceed the few seconds that a page allows for a request.
            await shown._page.EvaluateExpressionOnNewDocumentAsync(
                $"AbortSignal.timeout = AbortSignal.timeout.bind(AbortSignal, {Hang.Milliseconds})");
            await shown._page.GoToAsync(new Uri(file).AbsoluteUri, WaitUntilNavigation.Load);
            return shown;
        }
        catch
        {
            await browser.DisposeAsync();
            throw;
        }
    }

    /// <summary>Evaluates an expression in the page, and awaits it if it is a promise.</summary>
    public Task EvaluateAsync(string expression) => _page.EvaluateExpressionAsync(expression);

    /// <summary>Evaluates an expression and converts it to a string.</summary>
    public Task<string> TextAsync(string expression) => _page.EvaluateExpressionAsync<string>($"String({expression})");

    /// <summary>
    /// Waits for an error that contains these words, since errors may be reported after the page is shown.
    /// </summary>
    /// <exception cref="TimeoutException">No such error was reported in time.</exception>
    public async Task WaitForComplaintAsync(string words)
    {
        for (var waited = 0; !_errors.Any(error => error.Contains(words, StringComparison.Ordinal)); waited += 20)
        {
            if (waited > Hang.Milliseconds)
            {
                throw new TimeoutException($"The page did not say {words}, but: {string.Join("; ", _errors)}");
            }

            await EvaluateAsync("new Promise(done => setTimeout(done, 20))");
        }
    }

    /// <summary>Presses and releases a key.</summary>
    /// <param name="key">The key's name, such as ArrowLeft.</param>
    public Task PressAsync(string key) => _page.Keyboard.PressAsync(key);

    public ValueTask DisposeAsync() => _browser.DisposeAsync();

    private void Note(ConsoleMessage said)
    {
        if (said.Type is ConsoleType.Error or ConsoleType.Warning)
        {
            _errors.Enqueue(said.Text);
        }
    }
}
