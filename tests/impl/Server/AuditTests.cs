using System.Text.Json;
using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Server;
using Vigil.Server.Hosting;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>The audit log: which user changed what.</summary>
[Trait("Category", "Slow")]
public sealed class AuditTests : IAsyncLifetime
{
    private readonly CancellationTokenSource _timeout = new(Hang.Timeout);
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("vigil-audit-");
    private VigilHost? _host;

    private CancellationToken Token => _timeout.Token;

    private string File => Path.Combine(_folder.FullName, "audit.json");

    private string Url => _host?.Urls[0] ?? throw new InvalidOperationException("The server has not started.");

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        if (_host is not null)
        {
            await _host.DisposeAsync();
        }

        _timeout.Dispose();
        _folder.Delete(recursive: true);
    }

    [Fact]
    public async Task Each_change_is_logged_with_its_user_and_without_secrets()
    {
        await StartAsync(new ObservingOptions { AuditLog = File });
        await using var root = VigilChannel.Connect(
            [Url], new VigilClientOptions { User = "root", Password = "pass-r" }, new VigilChannelOptions());
        await using (var nobody = VigilChannel.Connect(Url))
        {
            await nobody.AddUserAsync("root", "pass-r", Token);
            await nobody.AddUserAsync("alice", "pass-a", Token);
            await nobody.GrantRoleAsync("root", "root", Token);
            await nobody.EnableAuthAsync(Token);
            await Assert.ThrowsAsync<RpcException>(() => nobody.PutAsync("a", "value-1", Token));
        }

        await root.PutAsync("a", "value-2", Token);
        await root.GetAsync("a", Token);
        await root.DeleteAsync(KeySelector.Prefix("a"), Token);
        var text = ReadLog();
        Assert.DoesNotContain("value-", text, StringComparison.Ordinal);
        Assert.DoesNotContain("pass-", text, StringComparison.Ordinal);
        Assert.Equal(
            [
                "- UserAdd {\"name\":\"root\"} OK",
                "- UserAdd {\"name\":\"alice\"} OK",
                "- UserGrantRole {\"user\":\"root\",\"role\":\"root\"} OK",
                "- AuthEnable {} OK",
                "- Put {\"key\":\"a\"} InvalidArgument",
                "- Authenticate {\"name\":\"root\"} OK",
                "root Put {\"key\":\"a\"} OK",
                "root DeleteRange {\"key\":\"a\",\"range_end\":\"b\"} OK",
            ],
            Lines());
    }

    /// <summary>A client that can't log in must not be able to fill the disk.</summary>
    [Fact]
    public async Task Only_the_size_is_logged_of_a_long_request_that_was_refused()
    {
        await StartAsync(new ObservingOptions { AuditLog = File });
        await using var nobody = VigilChannel.Connect(Url);
        await Assert.ThrowsAsync<RpcException>(() => nobody.PutAsync("", new string('v', 2000), Token));
        await nobody.PutAsync(new string('k', 2000), "", Token);
        Assert.Collection(
            Lines(),
            line => Assert.Matches("^- Put {\"bytes\":20[0-9]+} InvalidArgument$", line),
            line => Assert.Matches("^- Put {\"key\":\"k{2000}\"} OK$", line));
    }

    [Fact]
    public async Task Transactions_and_JSON_requests_are_logged_but_reads_are_not()
    {
        await StartAsync(new ObservingOptions { AuditLog = File });
        using var http = Direct.Http();
        using var json = new StringContent("{\"key\":\"YQ==\",\"value\":\"YQ==\"}");
        using var answer = await http.PostAsync(new Uri($"{Url}/v3/kv/put"), json, Token);
        using var channel = Direct.Channel(Url);
        var kv = new KV.KVClient(channel);
        var put = new RequestOp { RequestPut = new PutRequest { Key = ByteString.CopyFrom(0xff) } };
        var read = new RequestOp { RequestRange = new RangeRequest { Key = ByteString.CopyFromUtf8("a") } };
        await kv.TxnAsync(new TxnRequest { Success = { put, read } }, cancellationToken: Token);
        await kv.TxnAsync(new TxnRequest { Success = { read } }, cancellationToken: Token);
        Assert.Equal(
            [
                "- Put {\"key\":\"a\"} OK",
                "- Txn {\"success\":[{\"request_put\":{\"key\":{\"base64\":\"/w==\"}}},{}]} OK",
            ],
            Lines());
    }

    [Fact]
    public async Task A_full_audit_file_is_rotated_and_the_oldest_is_deleted()
    {
        await StartAsync(new ObservingOptions { AuditLog = File, AuditLogBytesMax = 1, AuditLogFilesMax = 2 });
        await using var client = VigilChannel.Connect(Url);
        foreach (var key in new[] { "a", "b", "c", "d" })
        {
            await client.PutAsync(key, "", Token);
        }

        Assert.Equal(
            ["audit.json", "audit.json.1", "audit.json.2"],
            _folder.GetFiles().Select(file => file.Name).Order(StringComparer.Ordinal));
        Assert.Equal(["- Put {\"key\":\"d\"} OK"], Lines());
        Assert.Contains("\"b\"", await System.IO.File.ReadAllTextAsync($"{File}.2", Token), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_full_audit_file_is_deleted_when_no_old_files_are_kept()
    {
        await StartAsync(new ObservingOptions { AuditLog = File, AuditLogBytesMax = 1, AuditLogFilesMax = 0 });
        await using var client = VigilChannel.Connect(Url);
        await client.PutAsync("a", "", Token);
        await client.PutAsync("b", "", Token);
        Assert.Equal(["audit.json"], _folder.GetFiles().Select(file => file.Name));
        Assert.Equal(["- Put {\"key\":\"b\"} OK"], Lines());
    }

    /// <summary>A folder at the place of an earlier file can't be renamed to a file, nor replaced by one.</summary>
    [Fact]
    public async Task A_full_audit_file_that_can_not_be_renamed_grows()
    {
        var blocked = Directory.CreateDirectory($"{File}.1");
        await StartAsync(new ObservingOptions { AuditLog = File, AuditLogBytesMax = 1, AuditLogFilesMax = 1 });
        await using var client = VigilChannel.Connect(Url);
        foreach (var key in new[] { "a", "b", "c" })
        {
            await client.PutAsync(key, "", Token);
        }

        Assert.Equal(["- Put {\"key\":\"a\"} OK", "- Put {\"key\":\"b\"} OK", "- Put {\"key\":\"c\"} OK"], Lines());
        blocked.Delete();
        await client.PutAsync("d", "", Token);
        Assert.Equal(["- Put {\"key\":\"d\"} OK"], Lines());
    }

    /// <summary><c>/dev/full</c> fails every write as a full disk does.</summary>
    [Fact]
    [Trait("Category", "Linux")]
    public async Task Writes_continue_and_lost_audit_lines_are_counted_when_the_disk_is_full()
    {
        await StartAsync(new ObservingOptions { AuditLog = "/dev/full" });
        await using var client = VigilChannel.Connect(Url);
        await client.PutAsync("a", "", Token);
        await client.PutAsync("a", "", Token);
        using var http = Direct.Http();
        var page = new Scrape(await http.GetStringAsync(new Uri($"{Url}/metrics"), Token));
        Assert.Equal(2, page.Sum("vigil_audit_lines_lost_total"));
    }

    [Fact]
    public async Task An_unwritable_audit_file_is_refused_at_startup()
    {
        var refusal = await Assert.ThrowsAsync<StartException>(
            () => StartAsync(new ObservingOptions { AuditLog = _folder.FullName }));
        Assert.StartsWith(
            $"--audit-log {_folder.FullName} can't be written: ", refusal.Message, StringComparison.Ordinal);
    }

    private async Task StartAsync(ObservingOptions observing) => _host = await VigilHost.StartAsync(
        new VigilServerOptions
        {
            InMemory = true,
            ListenClientUrls = ["http://127.0.0.1:0"],
            Auth = new AuthOptions { BcryptCost = 4 },
            Observing = observing,
        },
        Token);

    /// <summary>Reads the log while the server has it open for writing.</summary>
    private string ReadLog()
    {
        using var reader = new StreamReader(new FileStream(File, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        return reader.ReadToEnd();
    }

    /// <summary>User, method, request and status of each line.</summary>
    private IEnumerable<string> Lines() => ReadLog().Split('\n')[..^1].Select(line =>
    {
        var json = JsonDocument.Parse(line).RootElement;
        Assert.StartsWith("127.0.0.1:", json.GetProperty("client").GetString(), StringComparison.Ordinal);
        var method = json.GetProperty("method").GetString() ?? "";
        return $"{json.GetProperty("user").GetString() ?? "-"} {method.Split('/')[^1]}"
            + $" {json.GetProperty("request")} {json.GetProperty("status")}";
    });
}
