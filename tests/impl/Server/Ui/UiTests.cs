using Vigil.Api;
using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Server;
using Vigil.Server.Hosting;
using Vigil.Tests.Support;
using Xunit;
using static Vigil.Tests.Impl.Server.Ui.UiSteps;

namespace Vigil.Tests.Impl.Server.Ui;

/// <summary>The page at <c>/ui</c> in a real browser, used by keyboard where possible.</summary>
public sealed class UiTests : IAsyncLifetime
{
    private readonly CancellationTokenSource _timeout = new(Hang.Timeout);
    private VigilHost? _host;

    private VigilHost Host => _host ?? throw new InvalidOperationException("The server has not started.");

    private CancellationToken Token => _timeout.Token;

    public async Task InitializeAsync() => _host = await VigilHost.StartAsync(
        new VigilServerOptions
        {
            InMemory = true,
            ListenClientUrls = ["http://127.0.0.1:0"],
            Auth = new AuthOptions { BcryptCost = 4 },
        },
        Token);

    public async Task DisposeAsync()
    {
        await Host.DisposeAsync();
        _timeout.Dispose();
    }

    [Fact]
    [Trait("Category", "Tools")]
    public async Task Keys_can_be_browsed_read_edited_and_deleted()
    {
        await using var client = VigilChannel.Connect(Host.Urls[0]);
        foreach (var value in (string[])["red", "green"])
        {
            await client.PutAsync("app/config/colour", value, Token);
        }

        await client.PutAsync("motd", "<b>hello</b>", Token);
        await using var browser = await Browser.OpenAsync($"{Host.Urls[0]}/ui");
        await ShowsAsync(browser, "tree", "app/");
        await browser.EvaluateAsync("document.querySelector('[role=treeitem]').focus()");
        foreach (var child in (string[])["config/", "colour"])
        {
            await browser.PressAsync("ArrowRight");
            await ShowsAsync(browser, "tree", child);
            await MoveAsync(browser, "ArrowDown", child);
        }

        await browser.PressAsync("Enter");
        await ShowsAsync(browser, "value", "app/config/colour", "green", "red", "revision 2");
        await ClickAsync(browser, "Change…");
        await browser.EvaluateAsync("document.getElementById('new-value').value = 'blue'");
        await ClickAsync(browser, "Put");
        await ShowsAsync(browser, "value", "blue", "green", "red");
        Assert.Equal("blue", await ReadAsync(client, "app/config/colour"));

        // A concurrent change is detected and not overwritten.
        await ClickAsync(browser, "Change…");
        await client.PutAsync("app/config/colour", "black", Token);
        await ClickAsync(browser, "Put");
        await ShowsAsync(browser, "trouble", "This key was changed in the meantime");
        Assert.Equal("black", await ReadAsync(client, "app/config/colour"));

        // Values that a text field can't represent exactly can't be edited there.
        await client.PutAsync(
            new PutRequest { Key = Utf8("binary"), Value = Google.Protobuf.ByteString.CopyFrom(0xff, 0x00) }, Token);
        await browser.EvaluateAsync("goTo('keys', 'binary')");
        await ShowsAsync(browser, "value", "binary", "xff", "Delete…");
        Assert.DoesNotContain("Change…", await browser.TextAsync("document.getElementById('value').innerText"));
        await client.PutAsync("lines", "one\r\ntwo\r\n", Token);
        await browser.EvaluateAsync("goTo('keys', 'lines')");
        await ShowsAsync(browser, "value", "lines");
        await ClickAsync(browser, "Change…");
        await ClickAsync(browser, "Put");
        await ShowsAsync(browser, "value", "revision 9", "revision 8");
        Assert.Equal("one\r\ntwo\r\n", await ReadAsync(client, "lines"));

        // Integers beyond JavaScript's safe range are shown exactly.
        await client.PutAsync("json", "{\"id\":9007199254740993}", Token);
        await browser.EvaluateAsync("goTo('keys', 'json')");
        await ShowsAsync(browser, "value", "\\\"id\\\": 9007199254740993");

        await browser.EvaluateAsync("goTo('keys', 'motd')");
        await ShowsAsync(browser, "value", "<b>hello</b>");
        await ClickAsync(browser, "Delete…");
        await ClickAsync(browser, "Delete");
        await ShowsAsync(browser, "value", "This key does not exist.");
        Assert.Null(await ReadAsync(client, "motd"));
        AssertQuiet(browser);
    }

    [Fact]
    [Trait("Category", "Tools")]
    public async Task A_long_list_of_keys_can_be_navigated_by_keyboard()
    {
        await using var client = VigilChannel.Connect(Host.Urls[0]);
        for (var i = 0; i < 130; i++)
        {
            await client.PutAsync($"key{i:000}", "", Token);
        }

        await using var browser = await Browser.OpenAsync($"{Host.Urls[0]}/ui");
        await ShowsAsync(browser, "tree", "key099", "more");
        await browser.EvaluateAsync("document.querySelector('[role=treeitem]').focus()");
        await browser.PressAsync("End");
        await MoveAsync(browser, "Enter", "key100");
        await ShowsAsync(browser, "tree", "key129");

        // The skip link moves the focus, and doesn't change the view.
        await browser.EvaluateAsync("location.hash = 'members'");
        await browser.EvaluateAsync("document.querySelector('.skip').click()");
        await browser.EvaluateAsync(Until("document.activeElement.id === 'main'"));
        Assert.Equal("#members", await browser.TextAsync("location.hash"));
        AssertQuiet(browser);
    }

    [Fact]
    [Trait("Category", "Tools")]
    public async Task Watched_changes_appear_live_and_leases_can_be_revoked()
    {
        await using var client = VigilChannel.Connect(Host.Urls[0]);
        await using var browser = await Browser.OpenAsync($"{Host.Urls[0]}/ui#watch");
        await browser.EvaluateAsync("document.getElementById('watched').value = 'a'");
        await ClickAsync(browser, "Watch");
        await ShowsAsync(browser, "watch-state", "Watching a from revision 2.");
        var lease = await client.GrantLeaseAsync(TimeSpan.FromMinutes(10), Token);
        await client.PutAsync(
            new PutRequest { Key = Utf8("a/1"), Value = Utf8("here"), Lease = lease.ID }, Token);
        await ShowsAsync(browser, "changes", "put", "a/1", "here");

        await browser.EvaluateAsync("location.hash = 'leases'");
        await ShowsAsync(browser, "lease-list", "600 s", "a/1");
        await ClickAsync(browser, "Revoke…");
        await ShowsAsync(browser, "question", "deletes 1 key.");
        await ClickAsync(browser, "Revoke");
        await ShowsAsync(browser, "lease-hint", "No leases.");
        await browser.EvaluateAsync("location.hash = 'watch'");
        await ShowsAsync(browser, "changes", "delete");
        AssertQuiet(browser);
    }

    [Fact]
    [Trait("Category", "Tools")]
    public async Task Members_and_alarms_fit_a_narrow_screen_in_dark_mode()
    {
        await using var client = VigilChannel.Connect(Host.Urls[0]);
        var alarm = new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Activate, Alarm = AlarmType.Nospace };
        await client.AlarmAsync(alarm, Token);
        await using var browser = await Browser.OpenAsync($"{Host.Urls[0]}/ui#members", width: 400, isDark: true);
        await ShowsAsync(browser, "member-list", "default", "reachable", "leader");
        await ShowsAsync(browser, "alarms", "NOSPACE");
        await ClickAsync(browser, "Disarm");
        await ShowsAsync(browser, "alarms", "No alarms.");
        (string View, string Text)[] views =
            [("members", "No alarms."), ("keys", "no keys yet"), ("watch", "Watch"), ("leases", "No leases.")];
        foreach (var (view, text) in views)
        {
            await browser.EvaluateAsync($"location.hash = '{view}'");
            await browser.EvaluateAsync(Until($"document.getElementById('{view}').checkVisibility()"));
            await ShowsAsync(browser, view, text);
            var wider = await browser.TextAsync("document.documentElement.scrollWidth - innerWidth");
            Assert.True(int.Parse(wider) <= 0, $"{view} is {wider} pixels too wide.");
        }

        AssertQuiet(browser);
    }

    /// <summary>Another member is another origin, which doesn't answer this page's calls.</summary>
    [Fact]
    [Trait("Category", "Tools")]
    public async Task Another_member_is_reachable_without_CORS_until_it_stops()
    {
        await using var other = await VigilHost.StartForTestAsync(Token);
        await using var browser = await Browser.OpenAsync($"{Host.Urls[0]}/ui#members");
        var status = $"statusOf({{ clientURLs: ['{other.Urls[0]}'] }}).then(status => window.found = status)";

        await browser.EvaluateAsync(status);
        Assert.Equal("{}", await browser.TextAsync("JSON.stringify(found)"));

        await other.DisposeAsync();
        await browser.EvaluateAsync(status);
        Assert.Equal("null", await browser.TextAsync("JSON.stringify(found)"));
    }

    [Fact]
    [Trait("Category", "Tools")]
    public async Task A_logged_in_user_sees_only_permitted_keys()
    {
        await using var client = VigilChannel.Connect(Host.Urls[0]);
        await client.PutAsync("a", "secret", Token);
        await client.AddUserAsync("root", "r", Token);
        await client.GrantRoleAsync("root", "root", Token);
        await client.AddUserAsync("bob", "b", Token);
        await client.EnableAuthAsync(Token);
        await using var browser = await Browser.OpenAsync($"{Host.Urls[0]}/ui");
        await LogInAsync(browser, "bob", "wrong");
        await ShowsAsync(browser, "login-hint", "authentication failed");
        await LogInAsync(browser, "bob", "b");
        await ShowsAsync(browser, "tree-hint", "Type a prefix");
        Assert.DoesNotContain("secret", await browser.TextAsync("document.body.innerText"));
        await ClickAsync(browser, "Log bob out");
        await ShowsAsync(browser, "login", "This cluster requires a user");
        await LogInAsync(browser, "root", "r");
        await ShowsAsync(browser, "tree", "a");
        await ShowsAsync(browser, "user", "Log root out");
    }

    private static Google.Protobuf.ByteString Utf8(string text) => Google.Protobuf.ByteString.CopyFromUtf8(text);

    private async Task<string?> ReadAsync(VigilClient client, string key) =>
        (await client.GetAsync(key, Token)).Kvs.FirstOrDefault()?.Value.ToStringUtf8();

    private void AssertQuiet(Browser browser)
    {
        Assert.Empty(browser.Errors);
        Assert.All(browser.Requests, request => Assert.Matches($"^(data:|{Host.Urls[0]}/)", request));
    }
}
