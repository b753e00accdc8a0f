using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Sim.Audit.Servers;
using Vigil.Tests.Support;

namespace Vigil.Bench.Versus;

/// <summary>A server in a separate process, with an in-memory folder that is deleted when it is disposed.</summary>
internal sealed class Server : IDisposable
{
    private readonly ServerProcess _process;
    private readonly DirectoryInfo _folder;

    private Server(string name, Func<string, string, string[]> command)
    {
        Name = name;
        _folder = Directory.CreateDirectory(Path.Combine("/dev/shm", $"versus-{Environment.ProcessId}-{name}"));
        Url = $"http://127.0.0.1:{Ports.Next()}";
        _process = new ServerProcess(command(Url, _folder.FullName));
    }

    public string Name { get; }

    public string Url { get; }

    /// <summary>The processor time that it has used.</summary>
    public TimeSpan Used => _process.Used;

    /// <summary>Starts Vigil with an in-memory store.</summary>
    /// <param name="path">Its <c>vigil.dll</c>.</param>
    public static Server StartVigil(string path) =>
        new("vigil", (url, _) => [path, "serve", "--listen-client-urls", url]);

    /// <summary>Starts Debian's etcd, whose directory is in memory too, so that syncing costs nothing.</summary>
    public static Server StartEtcd() => new("etcd", (url, folder) =>
    [
        "etcd",
        "--data-dir", folder,
        "--listen-client-urls", url,
        "--advertise-client-urls", url,
        "--listen-peer-urls", $"http://127.0.0.1:{Ports.Next()}",
        "--log-level", "error",
    ]);

    /// <summary>Waits until the server answers.</summary>
    public async Task AwaitAsync()
    {
        using var client = VigilChannel.Connect(Url);
        while (true)
        {
            try
            {
                await client.GetAsync(KeySelector.Exactly("ready"), CancellationToken.None);
                return;
            }
            catch (Grpc.Core.RpcException) when (_process.ExitCode is null)
            {
                // The server doesn't answer yet.
            }
        }
    }

    public void Dispose()
    {
        _process.Dispose();
        _folder.Delete(recursive: true);
    }
}
