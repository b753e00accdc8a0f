using System.Diagnostics;
using Vigil.Api;
using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Embedded;
using Vigil.Sim.Audit;

namespace Vigil.Interop.Heap;

/// <summary>A workload on a server. The server's process has the heap limit.</summary>
internal sealed class ServerWorkload(HeapCase test, VigilClient client, VigilStore store, TextWriter log)
    : Workload(test, store, log)
{
    private int _users;

    protected override IEnumerable<Func<Task<string>>> OwnSteps => [BackUpAsync, AddUsersAsync];

    /// <summary>Runs the workload, kills the server, starts it again, empties it, and uses it again.</summary>
    public static async Task RunAsync(HeapCase test, string vigil, string folder, TextWriter log)
    {
        var keys = 0L;
        await ServeAsync(test, vigil, folder, log, async (client, store) =>
        {
            await using var workload = new ServerWorkload(test, client, store, log);
            keys = await workload.RunAsync();
        });
        await ServeAsync(test, vigil, folder, log, (_, store) => RecoverAsync(store, keys));
    }

    protected override async Task ReadWatchAsync(string prefix, bool hasPrevious)
    {
        var options = ClientWatchOptions.For(KeySelector.Prefix(prefix)) with { PrevKv = hasPrevious };
        await client.WatchAsync(options, Ending).CountAsync(Ending);
    }

    private static async Task ServeAsync(
        HeapCase test, string vigil, string folder, TextWriter log, Func<VigilClient, VigilStore, Task> use)
    {
        var url = $"http://127.0.0.1:{Ports.Next()}";
        string[] words =
        [
            .. ServerProcess.CommandFor(vigil), "serve", "--data-dir", Path.Combine(folder, "data"),
            "--listen-client-urls", url, "--listen-peer-urls", $"http://127.0.0.1:{Ports.Next()}",
            "--log-level", "error",
        ];
        var ready = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var server = new ServerProcess(
            HeapCommand.Limit(new ProcessStartInfo(words[0], words[1..]), test),
            line => _ = line.StartsWith("ready", StringComparison.Ordinal) && ready.TrySetResult(),
            log.WriteLine);
        var exited = server.WaitForExitAsync(CancellationToken.None);
        if (await Task.WhenAny(exited, UseAsync()).WaitAsync(HeapCommand.Patience) is var first && first == exited)
        {
            throw new InvalidOperationException($"The server has exited with code {await exited}.");
        }

        await first;

        async Task UseAsync()
        {
            await ready.Task;
            await using var client = VigilChannel.Connect(
                [url], new VigilClientOptions { RequestTimeout = HeapCommand.Patience }, new VigilChannelOptions());
            await using var store = await VigilStore.ConnectAsync(client);
            await use(client, store);
        }
    }

    private async Task<string> BackUpAsync()
    {
        var unread = Test.Between(1, 16) - 1;
        for (var i = 0; i < unread; i++)
        {
            Keep(async () =>
            {
                await using var parts = client.SnapshotAsync(Ending).GetAsyncEnumerator(Ending);
                await parts.MoveNextAsync();
                await Task.Delay(Timeout.Infinite, Ending);
            });
        }

        var rejection = await RejectionOf(() => client.SnapshotAsync(Ending).CountAsync(Ending).AsTask());
        await client.HashKvAsync(revision: 0, Ending);
        return $"backs up beside {unread} unread backups; {rejection ?? "it fits"}";
    }

    private async Task<string> AddUsersAsync()
    {
        var nameBytes = Test.Between(8, 200_000);
        var count = Test.Between(1, Math.Min(2000, Test.HeapBytes / 8 / nameBytes));
        var rejection = await RejectionOf(async () =>
        {
            for (var i = 0; i < count; i++)
            {
                var name = $"{_users++}".PadRight(nameBytes, 'x');
                await client.AddUserAsync(name, password: null, Ending);
                await client.AddRoleAsync(name, Ending);
                await client.GrantPermissionAsync(name, Permission.Types.Type.Read, KeySelector.Prefix(name), Ending);
            }
        });
        return $"adds {count} users and roles with names of {nameBytes} bytes; {rejection ?? "all fit"}";
    }
}
