using System.Globalization;
using Vigil.Tests.Support;

namespace Vigil.Bench.Durable;

/// <summary>One Vigil or etcd member, started with the same flags. Its directory outlives its processes.</summary>
/// <param name="command">The executable and its first arguments.</param>
/// <param name="name">The member's name.</param>
/// <param name="folder">The member's directory.</param>
/// <param name="port">The client port; the next one is for peers, and the one after it for TLS.</param>
/// <param name="flags">Additional flags, which override the common ones.</param>
internal sealed class Server(
    IReadOnlyList<string> command, string name, string folder, int port, IReadOnlyList<string> flags) : IDisposable
{
    private ServerProcess? _process;

    public string Name => name;

    public string Url => Local(port);

    public string PeerUrl => Local(port + 1);

    /// <summary>The TLS equivalent of <see cref="Url"/>, if a flag enables it.</summary>
    public string SecureUrl => Local(port + 2).Replace("http:", "https:", StringComparison.Ordinal);

    public int Port => port;

    /// <summary>The processor time that its process has used.</summary>
    public TimeSpan Used => _process?.Used ?? TimeSpan.Zero;

    /// <summary>The memory that its process has in use, in MB.</summary>
    public long Megabytes => (_process?.Memory ?? 0) / 1_000_000;

    /// <summary>The most memory that its process has had in use, in bytes.</summary>
    public long PeakBytes => _process?.PeakMemory ?? 0;

    /// <summary>Whether its process has ended by itself.</summary>
    public bool HasEnded => _process?.ExitCode is not null;

    /// <summary>Starts a process with this directory.</summary>
    public void Start(string initialCluster)
    {
        _process = new ServerProcess(
        [
            .. command,
            "--name", name, "--data-dir", folder, "--initial-cluster", initialCluster,
            "--listen-client-urls", flags.Contains("--auto-tls") ? $"{Url},{SecureUrl}" : Url,
            "--advertise-client-urls", Url,
            "--listen-peer-urls", PeerUrl, "--initial-advertise-peer-urls", PeerUrl,
            "--heartbeat-interval", "100", "--election-timeout", "1000",
            "--quota-backend-bytes", "2147483648", "--log-level", "error",
            .. flags,
        ],
        line => Console.Error.WriteLine($"{name}: {line}"));
    }

    /// <summary>Kills the process with SIGKILL.</summary>
    public void Kill()
    {
        _process?.Dispose();
        _process = null;
    }

    public void Dispose() => Kill();

    private static string Local(int at) => string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{at}");
}
