using System.Diagnostics;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Vigil.Api;
using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Embedded;
using Vigil.Sim.Audit;
using Vigil.Tests.Support;

namespace Vigil.Interop.Heap;

/// <summary>A workload on a server. The server's process has the heap limit.</summary>
internal sealed class ServerWorkload(HeapCase test, VigilClient client, VigilStore store, string url, TextWriter log)
    : Workload(test, store, log)
{
    private static readonly Marshaller<byte[]> Raw = Marshallers.Create(static bytes => bytes, static bytes => bytes);
    private static readonly RangeRequest SmallRead = new() { Key = ByteString.CopyFromUtf8("-"), Serializable = true };

    private readonly List<GrpcChannel> _channels = [];
    private int _users;

    protected override IEnumerable<Func<Task<string>>> OwnSteps =>
        [BackUpAsync, AddUsersAsync, CallAsync, CallAsync, CallAsync, ConnectAsync];

    /// <summary>Runs the workload, kills a durable server and starts it again, and then checks the server.</summary>
    /// <remarks>However full it is, the server must save every kind of backup, and must be usable again.</remarks>
    public static async Task RunAsync(HeapCase test, string vigil, string folder, TextWriter log)
    {
        var keys = 0L;
        await ServeAsync(test, vigil, folder, log, async (client, store, url) =>
        {
            await using (var workload = new ServerWorkload(test, client, store, url, log))
            {
                keys = await workload.RunAsync();
            }

            await (test.Subject == Subject.Server ? Task.CompletedTask : CheckAsync(client, store, url));
        });
        await (test.Subject == Subject.Server ? ServeAsync(test, vigil, folder, log, CheckAsync) : Task.CompletedTask);

        async Task CheckAsync(VigilClient client, VigilStore store, string url)
        {
            await client.SnapshotAsync().CountAsync();
            await client.SnapshotForEtcdAsync().CountAsync();
            await RecoverAsync(store, keys);
        }
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        _channels.ForEach(static channel => channel.Dispose());
    }

    protected override async Task ReadWatchAsync(string prefix, bool hasPrevious)
    {
        var options = ClientWatchOptions.For(KeySelector.Prefix(prefix)) with { PrevKv = hasPrevious };
        await client.WatchAsync(options, Ending).CountAsync(Ending);
    }

    private static async Task ServeAsync(
        HeapCase test, string vigil, string folder, TextWriter log, Func<VigilClient, VigilStore, string, Task> use)
    {
        var url = $"http://127.0.0.1:{Ports.Next()}";
        string[] durable =
            ["--data-dir", Path.Combine(folder, "data"), "--listen-peer-urls", $"http://127.0.0.1:{Ports.Next()}"];
        string[] words =
        [
            .. ServerProcess.CommandFor(vigil), "serve", "--listen-client-urls", url, "--log-level", "error",
            .. test.Subject == Subject.InMemoryServer ? ["--in-memory"] : durable,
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
            await use(client, store, url);
        }
    }

    /// <summary>Whether a call has failed for another reason than its arguments or the limits of the server.</summary>
    private static bool IsViolation(RpcException failure) => !Rejections.Includes(failure)
        && (failure.Status.Detail.Contains("out of memory", StringComparison.Ordinal)
            || failure.Status.Detail.Contains("Exception was thrown", StringComparison.Ordinal));

    private GrpcChannel Connect()
    {
        _channels.Add(Direct.Channel(url));
        return _channels[^1];
    }

    private async Task<string> CallAsync()
    {
        var (server, calls) = (Connect().CreateCallInvoker(), new List<string>());
        for (var left = Test.Between(3, 12); left > 0; left--)
        {
            calls.Add(await CallAsync(server));
        }

        return $"calls {string.Join(", ", calls)}";
    }

    /// <summary>Sends drawn calls of one method. Their clients read all responses, or none.</summary>
    private async Task<string> CallAsync(CallInvoker server)
    {
        var (draws, reads) = (new WireDraws(Test, Draws), Test.Chance(40));
        var drawn = draws.Method();
        var method = new Method<byte[], byte[]>(
            MethodType.DuplexStreaming, drawn.Service.FullName, drawn.Name, Raw, Raw);

        // Each call of the maintenance service can read the whole store.
        var count = Test.Between(1, drawn.Service == Maintenance.Descriptor ? 8 : drawn.IsClientStreaming ? 1000 : 64);
        for (var i = 0; i < count; i++)
        {
            var request = draws.Message(drawn.InputType).ToByteArray();
            Keep(() => SendAsync(request));
        }

        // The calls continue beside the later steps. This gives the server a turn to begin them.
        Task turn = new KV.KVClient(server).RangeAsync(SmallRead).ResponseAsync;
        await turn.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return $"{drawn.Name} {count} times{(reads ? "" : " without reading")}";

        async Task SendAsync(byte[] request)
        {
            try
            {
                using var call = server.AsyncDuplexStreamingCall(method, host: null, new(cancellationToken: Ending));
                await call.RequestStream.WriteAsync(request);
                await (drawn.IsClientStreaming ? Task.CompletedTask : call.RequestStream.CompleteAsync());
                await (reads ? Task.CompletedTask : Task.Delay(Timeout.Infinite, Ending));
                await call.ResponseStream.ReadAllAsync().CountAsync();
            }
            catch (Exception e) when (e is RpcException failure ? !IsViolation(failure) : e is IOException)
            {
                // Drawn arguments are often invalid, and the server may abort a stalled call or reject a connection.
            }
        }
    }

    /// <summary>Opens connections that each read one key and stay idle, until the server rejects one.</summary>
    private async Task<string> ConnectAsync()
    {
        var (count, open) = (Test.Between(500, 12_000), 0);
        try
        {
            for (; open < count; open += 50)
            {
                await Task.WhenAll(Enumerable.Range(0, 50)
                    .Select(_ => new KV.KVClient(Connect()).RangeAsync(SmallRead).ResponseAsync));
            }
        }
        catch (RpcException e) when (!IsViolation(e) && _channels.Count > Test.HeapBytes / (400 << 10))
        {
            // The server is at its limit. If it has exited instead, the case fails.
        }

        return $"opens {open} of {count} idle connections";
    }

    private async Task<string> BackUpAsync()
    {
        var unread = Test.Between(1, 16) - 1;
        for (var i = 0; i < unread; i++)
        {
            var backup = Test.Chance(50) ? client.SnapshotAsync(Ending) : client.SnapshotForEtcdAsync(Ending);
            Keep(async () =>
            {
                await using var parts = backup.GetAsyncEnumerator(Ending);
                await parts.MoveNextAsync();
                await Task.Delay(Timeout.Infinite, Ending);
            });
        }

        // This backup may wait for the others to be aborted, so the later steps run beside it.
        Keep(() => client.SnapshotAsync(Ending).CountAsync(Ending).AsTask());
        await client.HashKvAsync(revision: 0, Ending);
        return $"backs up beside {unread} unread backups";
    }

    private async Task<string> AddUsersAsync()
    {
        var nameBytes = Test.Between(8, 200_000);
        var count = Test.Between(1, Math.Min(2000, Test.HeapBytes / 8 / nameBytes));
        var all = Enumerable.Range(0, count).Select(_ => $"{_users++}".PadRight(nameBytes, 'x'));
        var rejection = await RejectionOf(async () =>
        {
            foreach (var names in all.Chunk(20))
            {
                await Task.WhenAll(names.Select(async name =>
                {
                    await client.AddUserAsync(name, password: null, Ending);
                    await client.AddRoleAsync(name, Ending);
                    await client.GrantPermissionAsync(
                        name, Permission.Types.Type.Read, KeySelector.Prefix(name), Ending);
                }));
            }
        });
        return $"adds {count} users and roles with names of {nameBytes} bytes; {rejection ?? "all fit"}";
    }
}
