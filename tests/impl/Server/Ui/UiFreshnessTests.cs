using Google.Protobuf;
using Vigil.Api;
using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Server;
using Vigil.Server.Hosting;
using Vigil.Sim.Audit;
using Vigil.Tests.Impl.Cli;
using Vigil.Tests.Support;
using Xunit;
using static Vigil.Tests.Impl.Server.Ui.UiSteps;

namespace Vigil.Tests.Impl.Server.Ui;

/// <summary>In a real browser, <c>/ui</c> shows no silent gap, no old value and no other user's data.</summary>
[Trait("Category", "Tools")]
public sealed class UiFreshnessTests : IAsyncLifetime
{
    private readonly CancellationTokenSource _timeout = new(Hang.Timeout);
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("vigil-ui-");
    private readonly string _url = $"http://127.0.0.1:{Ports.Next()}";
    private VigilHost? _host;

    private CancellationToken Token => _timeout.Token;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await (_host?.DisposeAsync() ?? default);
        _timeout.Dispose();
        _folder.Delete(recursive: true);
    }

    [Fact]
    public async Task A_watch_reports_rows_that_it_drops_and_revisions_that_it_rejects()
    {
        await using var client = await RestartAsync();
        await Parallel.ForAsync(0, 2001, Token, async (i, token) => await client.PutAsync($"big/{i}", "", token));
        await using var browser = await Browser.OpenAsync($"{_url}/ui#watch");
        await TypeAsync(browser, "since", "12345678901234567890123");
        await ClickAsync(browser, "Watch");
        await ShowsAsync(browser, "watch-state", "The revision is too large");

        await TypeAsync(browser, "since", "");
        await ClickAsync(browser, "Watch");
        await ShowsAsync(browser, "watch-state", "Watching all keys");
        await client.PutAsync("big/0", "", Token);
        await client.DeleteAsync(KeySelector.Prefix("big/"), Token);

        await ShowsAsync(browser, "dropped", "newest 2,000 rows", "not shown: 2.");
    }

    [Fact]
    public async Task A_watch_resumes_or_reports_its_gap_after_each_kind_of_restart()
    {
        await (await RestartAsync("data")).DisposeAsync();
        await using var browser = await Browser.OpenAsync($"{_url}/ui#watch");
        await TypeAsync(browser, "since", "0");
        await ClickAsync(browser, "Watch");
        await ShowsAsync(browser, "watch-state", "Watching all keys from revision 2.");

        await WhileAwayAsync("data", client => client.PutAsync("k", "while away", Token));
        await ShowsAsync(browser, "changes", "while away");

        await WhileAwayAsync("data", async client =>
        {
            await client.PutAsync("k", "lost", Token);
            await client.CompactAsync((await client.PutAsync("k", "kept", Token)).Header.Revision, Token);
        });
        await ShowsAsync(browser, "notices", "changes of revision 3 were compacted");
        await ShowsAsync(browser, "changes", "kept");

        // The same flags give the same cluster ID, and the revision is higher. Only the last put differs.
        await WhileAwayAsync("other", async client =>
        {
            for (var i = 0; i < 5; i++)
            {
                await client.PutAsync("k", $"other {i}", Token);
            }
        });
        await ShowsAsync(browser, "changes", "The store was reset or restored", "other 0", "other 4");

        await using var empty = await RestartAsync();
        await empty.PutAsync("k", "in memory", Token);
        await ShowsAsync(browser, "changes", "in memory");
    }

    /// <summary>Both restores have the same cluster ID, and the lost revision looks like a compacted one.</summary>
    [Fact]
    public async Task The_notice_of_a_repeated_restore_outlasts_the_rows()
    {
        var backup = Path.Combine(_folder.FullName, "backup.db");
        await using (var first = await RestartAsync())
        {
            await Parallel.ForAsync(0, 2001, Token, async (i, token) => await first.PutAsync($"{i}", "", token));
            Assert.Equal(0, (await FlagTests.RunAsync("--endpoints", _url, "snapshot", "save", backup)).Code);
        }

        await using var client = await RestoreAsync("one");
        await using var browser = await Browser.OpenAsync($"{_url}/ui#watch");
        await ClickAsync(browser, "Watch");
        await ShowsAsync(browser, "watch-state", "Watching all keys");
        await client.PutAsync("k", "gone", Token);
        await ShowsAsync(browser, "changes", "gone");

        await (await RestoreAsync("two")).DisposeAsync();

        await ShowsAsync(browser, "dropped", "not shown: 3.");
        Assert.Matches(
            "^The store was reset or restored[^\n]*may be lost[^\n]*$",
            await browser.TextAsync("document.getElementById('notices').innerText"));

        async Task<VigilClient> RestoreAsync(string directory)
        {
            var (code, _, errors) = await FlagTests.RunAsync(
                "snapshot", "restore", backup, "--data-dir", Path.Combine(_folder.FullName, directory),
                "--initial-advertise-peer-urls", "http://127.0.0.1:1");
            Assert.True(code == 0, errors);
            return await RestartAsync(directory);
        }
    }

    [Fact]
    public async Task The_tree_and_the_value_follow_the_store()
    {
        await using var client = await RestartAsync();
        var lease = await client.GrantLeaseAsync(TimeSpan.FromMinutes(10), Token);
        await client.PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8("app/leased"), Lease = lease.ID }, Token);
        await client.PutAsync("app/k", "first", Token);
        await using var browser = await Browser.OpenAsync($"{_url}/ui");
        await browser.EvaluateAsync("Promise.all([showTree('a'), showTree('a')])");
        await ShowsAsync(browser, "tree", "app/");
        Assert.Equal("1", await browser.TextAsync("document.getElementById('tree').childElementCount"));
        await SelectAsync(browser, "app/");
        await SelectAsync(browser, "k");
        await ShowsAsync(browser, "value", "first");

        await client.PutAsync("app/k", "second", Token);
        await client.RevokeLeaseAsync(lease.ID, Token);
        await ShowsAsync(browser, "value", "second");
        await browser.EvaluateAsync(Until("!document.getElementById('tree').innerText.includes('leased')"));

        // The form isn't refreshed, so only the click loads the value that caused the conflict.
        await ClickAsync(browser, "Change…");
        await client.PutAsync("app/k", "third", Token);
        await ClickAsync(browser, "Put");
        await ShowsAsync(browser, "trouble", "reload it");
        await SelectAsync(browser, "k");
        await ShowsAsync(browser, "value", "third");

        await ClickAsync(browser, "Change…");
        await TypeAsync(browser, "new-value", "fourth");
        await ClickAsync(browser, "Put");
        await ShowsAsync(browser, "versions", "fourth", "If it was deleted before");
        Assert.Equal("app/,k", await browser.TextAsync(
            "[...document.querySelectorAll('[role=treeitem]')].map(item => item.ariaLabel)"));

        await client.DeleteAsync("app/k", Token);
        await ShowsAsync(browser, "value", "This key does not exist.");
        await ClickAsync(browser, "Show the full history");
        await ShowsAsync(browser, "changes", "first", "fourth", "delete");
        Assert.Empty(browser.Errors);
    }

    [Fact]
    public async Task Binary_values_are_marked_and_large_values_fit_the_page()
    {
        await using var client = await RestartAsync();
        await client.PutAsync("text", @"\x00\x01\xff", Token);
        var large = ByteString.CopyFrom([0, 1, 0xff, .. new byte[1 << 20]]);
        await client.PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8("large"), Value = large }, Token);
        await using var browser = await Browser.OpenAsync($"{_url}/ui");

        await SelectAsync(browser, "large");
        await ShowsAsync(browser, "value", "binary", "xff", "Show all 1,048,579 bytes");
        Assert.InRange(int.Parse(await browser.TextAsync("document.getElementById('value').scrollHeight")), 1, 2000);

        await SelectAsync(browser, "text");
        await ShowsAsync(browser, "value", "text", "xff");
        Assert.DoesNotContain("binary", await browser.TextAsync("document.getElementById('value').innerText"));
    }

    [Fact]
    public async Task Another_user_sees_nothing_of_the_previous_user()
    {
        await using var client = await RestartAsync();
        await client.PutAsync("private", "classified", Token);
        await client.AddUserAsync("root", "r", Token);
        await client.GrantRoleAsync("root", "root", Token);
        await client.AddUserAsync("bob", "b", Token);
        await client.EnableAuthAsync(Token);
        await using var root = VigilChannel.Connect(
            [_url], new VigilClientOptions { User = "root", Password = "r" }, new());
        await using var browser = await Browser.OpenAsync($"{_url}/ui");
        await LogInAsync(browser, "root", "r");
        await SelectAsync(browser, "private");
        await ClickAsync(browser, "Show the full history");
        await ShowsAsync(browser, "changes", "classified");

        await root.ChangePasswordAsync("root", "new", Token);
        await ShowsAsync(browser, "login", "This cluster requires a user");
        await browser.EvaluateAsync(Until("document.getElementById('login').open"));
        Assert.DoesNotContain("classified", await browser.TextAsync("document.body.innerText"));
        await LogInAsync(browser, "bob", "b");
        await ShowsAsync(browser, "user", "Log bob out");

        Assert.DoesNotMatch("classified|private", await browser.TextAsync(
            "document.getElementById('main').innerHTML"
            + " + [...document.querySelectorAll('input')].map(one => one.value)"));
    }

    /// <summary>Changes a directory's store at another port, where the page can't see it, and then serves it.</summary>
    private async Task WhileAwayAsync(string directory, Func<VigilClient, Task> change)
    {
        await using (var client = await RestartAsync(directory, "http://127.0.0.1:0"))
        {
            await change(client);
        }

        await (await RestartAsync(directory)).DisposeAsync();
    }

    /// <summary>Replaces the server, and connects to it. Without a directory, the server is in memory.</summary>
    private async Task<VigilClient> RestartAsync(string? directory = null, string? url = null)
    {
        await (_host?.DisposeAsync() ?? default);
        _host = await VigilHost.StartAsync(
            new VigilServerOptions
            {
                ListenClientUrls = [url ?? _url],
                InMemory = directory is null,
                DataDir = directory is null ? null : Path.Combine(_folder.FullName, directory),
                Cluster = directory is null
                    ? new ClusterOptions()
                    : new ClusterOptions
                    {
                        ListenPeerUrls = ["http://127.0.0.1:0"],
                        AdvertisePeerUrls = ["http://127.0.0.1:1"],
                    },
                Auth = new AuthOptions { BcryptCost = 4 },
            },
            Token);
        return VigilChannel.Connect(_host.Urls[0]);
    }
}
