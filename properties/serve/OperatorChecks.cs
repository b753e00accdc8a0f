using System.Net;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Cli;
using Vigil.Client.Hosting;
using Vigil.Sim.Testing;
using Xunit;

namespace Vigil.Properties.Serve;

/// <summary>Ends an execution with one of the procedures of the docs for operators, and checks its outcome.</summary>
internal sealed class OperatorChecks(SimWorld world, ServeCluster cluster, ServeMember member)
{
    private const int Bump = 1000;

    public async Task RunAsync()
    {
        Func<Task>[] procedures =
        [
            RestartAllAsync, () => RestoreAsync([]), () => RestoreAsync(["--etcd-format"]), SecureAsync, ForceAsync,
            RaiseLimitAsync,
        ];
        await procedures[world.Choose("serve.procedure", procedures.Length)]();
    }

    private static async Task VigilAsync(MachineProcess process, params string[] arguments) => Assert.True(
        await ServeMember.VigilAsync(process, arguments) == ExitCodes.Success,
        $"`vigil {string.Join(' ', arguments)}` fails.");

    /// <summary>Members that were stopped have written their audit log, and keep their data.</summary>
    private async Task RestartAllAsync()
    {
        await member.Client.DefragmentAsync(default);
        await member.Client.PutAsync("last-write", "", default);
        var before = await member.Client.GetAsync(HttpChecks.All, default);
        await Task.WhenAll(cluster.Members.Select(static one => one.StopAsync()));
        var log = ReadAuditLog();
        Assert.Equal(cluster.Flags.Has("audit-log"), log.Contains("last-write", StringComparison.Ordinal));

        cluster.Members.ToList().ForEach(static one => one.Machine.CutPower());
        log = ReadAuditLog();
        await cluster.HealAsync();
        Assert.Equal(before.Kvs, (await member.Client.GetAsync(HttpChecks.All, default)).Kvs);
        await member.Client.PutAsync("next-write", "", default);
        Assert.True(ReadAuditLog().StartsWith(log, StringComparison.Ordinal), "The audit log has lost lines.");

        string ReadAuditLog() => Path.Combine(member.Machine.Folder, "audit.log") is var path && File.Exists(path)
            ? File.ReadAllText(path)
            : "";
    }

    /// <summary>A backup has all keys. It and the restored directory are durable when their commands end.</summary>
    private async Task RestoreAsync(string[] format)
    {
        var before = await member.Client.GetAsync(HttpChecks.All, default);
        string[] command = [.. cluster.Flags.Endpoint(member.Name), "snapshot", "save", "backup.db", .. format];
        var spare = world.Start("spare", process => VigilAsync(process, command));
        await ThenAsync(
            "snapshot", "restore", "backup.db", "--data-dir=data", $"--bump-revision={Bump}", "--mark-compacted");
        await ThenAsync("serve", "--data-dir=data", "--listen-client-urls=http://0.0.0.0:2379");
        await Task.Delay(TimeSpan.FromSeconds(2));
        await using var client = VigilChannel.Connect("http://spare:2379");
        var after = await client.GetAsync(HttpChecks.All, default);
        Assert.Equal(before.Kvs, after.Kvs);
        Assert.InRange(after.Header.Revision - before.Header.Revision, Bump + 1, long.MaxValue);

        async Task ThenAsync(params string[] next)
        {
            await cluster.UntilAsync("the command has ended", () => Task.FromResult(!spare.IsAlive));
            command = next;
            spare.CutPower();
        }
    }

    /// <summary>With authentication, also after a restart, only a user's calls are answered.</summary>
    private async Task SecureAsync()
    {
        var endpoint = cluster.Flags.Endpoint(member.Name);
        await world.Start("operator", async process =>
        {
            await VigilAsync(process, [.. endpoint, "user", "add", "root:secret"]);
            await VigilAsync(process, [.. endpoint, "auth", "enable"]);
            member.Machine.Restart();
            await Task.Delay(TimeSpan.FromSeconds(15));
            await VigilAsync(process, [.. endpoint, "--user=root:secret", "put", "secured", "yes"]);
            Assert.Equal(ExitCodes.Error, await ServeMember.VigilAsync(process, [.. endpoint, "get", "secured"]));
        }).Completion;

        using var http = cluster.Flags.Browse();
        Assert.False((await PostAsync("kv/range", HttpChecks.All)).IsSuccessStatusCode);
        var login = await PostAsync("auth/authenticate", """{"name": "root", "password": "secret"}""");
        http.DefaultRequestHeaders.TryAddWithoutValidation(
            "Authorization", $"{JsonNode.Parse(await login.Content.ReadAsStringAsync())?["token"]}");
        Assert.Equal(HttpStatusCode.OK, (await PostAsync("kv/range", HttpChecks.All)).StatusCode);

        Task<HttpResponseMessage> PostAsync(string path, object body) =>
            http.PostAsync($"{cluster.Flags.UrlOf(member.Name)}/v3/{path}", new StringContent($"{body}"));
    }

    /// <summary>While a flag is changed member by member, all apply what any of them admits.</summary>
    private async Task RaiseLimitAsync()
    {
        const int Limit = 200;
        member.Flags["max-txn-ops"] = $"{Limit}";
        await cluster.StopAsync(member);
        await cluster.HealAsync();
        var puts = Enumerable.Range(0, Limit + 1)
            .Select(static i => new RequestOp { RequestPut = new() { Key = ByteString.CopyFromUtf8($"{i}") } });
        await Assert.ThrowsAnyAsync<RpcException>(
            () => member.Client.TxnAsync(new TxnRequest { Success = { puts } }, default));
        var done = await member.Client.TxnAsync(new TxnRequest { Success = { puts.Take(Limit) } }, default);
        foreach (var one in cluster.Members)
        {
            Assert.Equal(done.Header.Revision, (await one.Client.GetAsync(HttpChecks.All, default)).Header.Revision);
        }
    }

    /// <summary>Without a majority a member is alive but not ready, and can be forced to go on alone.</summary>
    private async Task ForceAsync()
    {
        var before = await member.Client.GetAsync(HttpChecks.All, default);
        cluster.Members.Except([member]).ToList().ForEach(static one => one.Machine.Kill());
        using var http = cluster.Flags.Browse();
        foreach (var (page, isFine) in new[] { ("health", false), ("readyz", false), ("livez", true) })
        {
            var answer = await http.GetAsync($"{cluster.Flags.UrlOf(member.Name)}/{page}");
            Assert.Equal((page, isFine), (page, answer.IsSuccessStatusCode));
        }

        await member.StopAsync();
        member.Flags["force-new-cluster"] = "true";
        member.Machine.Restart();
        await cluster.UntilAsync("the last member leads", async () => await cluster.FindLeaderAsync() == member);
        Assert.Equal(before.Kvs, (await member.Client.GetAsync(HttpChecks.All, default)).Kvs);
    }
}
