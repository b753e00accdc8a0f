using Grpc.Core;
using Grpc.Net.Client;
using Vigil.Sim.Audit.Servers;
using Vigil.Tests.Support;

namespace Vigil.Interop.Differential;

/// <summary>One member in a separate process, with its own directory.</summary>
internal sealed class Server : IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly ServerProcess _process;
    private readonly DirectoryInfo _directory;
    private readonly GrpcChannel _channel;

    private Server(string program, bool isEtcd)
    {
        _directory = Directory.CreateTempSubdirectory("differential-");
        var (client, peer) = ($"http://127.0.0.1:{Ports.Next()}", $"http://127.0.0.1:{Ports.Next()}");
        _process = new ServerProcess(
        [
            program,
            .. isEtcd ? Array.Empty<string>() : ["serve"],
            "--name", "one",
            "--data-dir", Path.Combine(_directory.FullName, "data"),
            "--listen-client-urls", client,
            "--advertise-client-urls", client,
            "--listen-peer-urls", peer,
            "--initial-advertise-peer-urls", peer,
            "--initial-cluster", $"one={peer}",
        ]);
        _channel = GrpcChannel.ForAddress(
            client, new GrpcChannelOptions { HttpHandler = new SocketsHttpHandler { UseProxy = false } });
    }

    /// <summary>The invoker for calls to this server.</summary>
    public CallInvoker Invoker => _channel.CreateCallInvoker();

    /// <summary>Starts a server and returns once it answers.</summary>
    /// <exception cref="InvalidOperationException">It doesn't answer, or has ended.</exception>
    public static async Task<Server> StartAsync(string name, string program, bool isEtcd)
    {
        var server = new Server(program, isEtcd);
        try
        {
            var kv = new Api.KV.KVClient(server.Invoker);
            using var range = kv.RangeAsync(
                new Api.RangeRequest { Key = Google.Protobuf.ByteString.CopyFromUtf8("a") },
                new CallOptions(deadline: DateTime.UtcNow + Timeout).WithWaitForReady());
            await range.ResponseAsync;
            return server;
        }
        catch (RpcException failure)
        {
            server.Dispose();
            throw new InvalidOperationException($"{name} ({program}) does not answer: {failure.Status}", failure);
        }
    }

    /// <summary>The version that it reports, such as <c>3.5.16</c>.</summary>
    public async Task<string> ReadVersionAsync()
    {
        using var status = new Api.Maintenance.MaintenanceClient(Invoker).StatusAsync(new Api.StatusRequest());
        return (await status.ResponseAsync).Version;
    }

    public void Dispose()
    {
        _channel.Dispose();
        _process.Dispose();
        _directory.Delete(recursive: true);
    }
}
