using Google.Protobuf;
using Vigil.Api;
using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Server;
using Vigil.Tests.Impl.Server.Tls;
using Vigil.Tests.Support;
using Xunit;
using static Vigil.Tests.Impl.Server.Ui.UiSteps;

namespace Vigil.Tests.Impl.Server.Ui;

/// <summary>Drafts, names and logins at <c>/ui</c>, in a real browser, over TLS and with signed tokens.</summary>
[Trait("Category", "Tools")]
public sealed class UiOverTlsTests : IAsyncLifetime
{
    private readonly TlsServer _server = new();

    private CancellationToken Token => _server.Token;

    public Task InitializeAsync()
    {
        var jwt = new JwtOptions { SignMethod = "ES256", PrivateKeyFile = _server.Authority.Issue("tokens").Key };
        return _server.StartAsync(auth: new AuthOptions { BcryptCost = 4, Jwt = jwt });
    }

    public async Task DisposeAsync() => await _server.DisposeAsync();

    [Fact]
    public async Task A_draft_stays_until_the_user_discards_it()
    {
        await using var root = Connect();
        await root.PutAsync("k", "stored", Token);
        await using var browser = await Browser.OpenAsync($"{_server.Url}/ui");
        await SelectAsync(browser, "k");
        await ClickAsync(browser, "Change…");
        await TypeAsync(browser, "new-value", "draft");

        await browser.EvaluateAsync("location.hash = 'watch'");
        await browser.EvaluateAsync(Until("document.getElementById('keys').hidden"));
        await browser.EvaluateAsync("history.back()");
        await browser.EvaluateAsync(Until("!document.getElementById('keys').hidden"));
        await SelectAsync(browser, "k");
        await browser.EvaluateAsync(Until("document.getElementById('question').open"));
        Assert.Equal("draft", await browser.TextAsync("document.getElementById('new-value').value"));

        await ClickAsync(browser, "Discard");
        await ShowsAsync(browser, "value", "stored");
        Assert.Empty(browser.Errors);
    }

    [Fact]
    public async Task Different_keys_have_different_names_and_each_folder_has_a_count()
    {
        var stem = new string('x', 300);
        string[] keys =
        [
            "a b", "a  b", "a\tb", "a b ", " ", "␣", "a\u00a0b", @"a\u{a0}b", "a\nb", "a\r\nb", "\u00e9", "e\u0301",
            $"{stem}1", $"{stem}2", .. Enumerable.Range(0, 70).Select(static folder => $"f{folder}/k"),
        ];
        await using var root = Connect();
        await Task.WhenAll(keys.Select(key => root.PutAsync(key, "", Token)));
        await using var browser = await Browser.OpenAsync($"{_server.Url}/ui#keys/%%");
        await ShowsAsync(browser, "trouble", "This link is damaged");
        await browser.EvaluateAsync(
            Until("[...document.querySelectorAll('.count')].filter(one => one.innerText === '1').length === 70"));

        Assert.Equal($"{keys.Length}", await browser.TextAsync(
            "new Set([...document.querySelectorAll('.row > :nth-child(2)')]"
            + ".map(name => name.innerText.trim().normalize()).filter(name => name)).size"));
        await browser.EvaluateAsync($"goTo('keys', '{stem}2')");
        await ClickAsync(browser, "Show all");
        await ShowsAsync(browser, "value", $"{stem}2");
    }

    [Fact]
    public async Task A_restricted_user_gets_no_earlier_rows_and_no_errors()
    {
        await using var root = Connect();
        await using var browser = await Browser.OpenAsync($"{_server.Url}/ui#watch");
        await WatchAsync(browser, "secret/");
        var lease = await root.GrantLeaseAsync(TimeSpan.FromMinutes(10), Token);
        await root.PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8("secret/pw"), Lease = lease.ID }, Token);
        await ShowsAsync(browser, "changes", "secret/pw");
        await EnableAuthAsync(root);

        await LogInAsync(browser, "alice", "a");
        await ShowsAsync(browser, "user", "Log alice out");
        Assert.DoesNotContain("secret", await browser.TextAsync("document.getElementById('main').innerHTML"));
        foreach (var (view, hint) in new[] { ("keys", "Type a prefix"), ("leases", "You may not") })
        {
            await browser.EvaluateAsync($"location.hash = '{view}'");
            await ShowsAsync(browser, view, hint);
            Assert.Equal("true", await browser.TextAsync("document.getElementById('trouble').hidden"));
        }

        await browser.EvaluateAsync("location.hash = 'watch'");
        await WatchAsync(browser, "app/other");
        await WatchAsync(browser, "app/");
        await root.ChangePasswordAsync("alice", "b", Token);
        await root.PutAsync("app/k", "", Token);
        await LogInAsync(browser, "alice", "b");
        await ShowsAsync(browser, "changes", "app/k");

        await ClickAsync(browser, "Log alice out");
        await browser.EvaluateAsync(Until("document.getElementById('login').open"));
    }

    /// <summary>Starts a watch with the Enter key, whether or not another one is running.</summary>
    private static async Task WatchAsync(Browser browser, string key)
    {
        await TypeAsync(browser, "watched", key);
        await browser.EvaluateAsync(Until("document.getElementById('watched').checkVisibility()"));
        await browser.EvaluateAsync("document.getElementById('watched').focus()");
        await browser.PressAsync("Enter");
        await ShowsAsync(browser, "watch-state", $"Watching {key} from");
    }

    private async Task EnableAuthAsync(VigilClient root)
    {
        await root.AddUserAsync("root", "r", Token);
        await root.GrantRoleAsync("root", "root", Token);
        await root.AddUserAsync("alice", "a", Token);
        await root.AddRoleAsync("app", Token);
        await root.GrantPermissionAsync("app", Permission.Types.Type.Read, KeySelector.Prefix("app/"), Token);
        await root.GrantRoleAsync("alice", "app", Token);
        await root.EnableAuthAsync(Token);
    }

    private VigilClient Connect() => VigilChannel.Connect(
        [_server.Url], new VigilClientOptions { User = "root", Password = "r" }, new() { Tls = _server.Client() });
}
