using System.Globalization;
using System.Text.RegularExpressions;
using Grpc.Net.Client;
using Vigil.Tests.Support;

namespace Vigil.Interop.Fuzz;

/// <summary>One durable member in a separate process, and what can be observed from outside.</summary>
internal sealed partial class MemberProcess : IDisposable
{
    /// <summary>One of this many lines is shown.</summary>
    private const int MaxComplaints = 20;
    private const int MaxComplaint = 400;

    private readonly object _gate = new();
    private readonly List<string> _complaints = [];
    private readonly ServerProcess _process;
    private readonly GrpcChannel _channel;
    private int _lines;

    public MemberProcess(string server, string name, string folder, int clientPort, int peerPort, string cluster)
    {
        (Name, ClientPort, PeerPort) = (name, clientPort, peerPort);
        string[] serve =
        [
            "serve", "--name", name, "--data-dir", Path.Combine(folder, name), "--listen-client-urls", Url(clientPort),
            "--listen-peer-urls", Url(peerPort), "--initial-cluster", cluster, "--log-level", "warn",

            // A flood of messages makes calls slow, which is not an error.
            "--warning-unary-request-duration", "1h",
        ];
        _process = new ServerProcess([server, .. serve], Read);
        _channel = GrpcChannel.ForAddress(
            Url(clientPort), new GrpcChannelOptions { HttpHandler = new SocketsHttpHandler { UseProxy = false } });
        Kv = new Api.KV.KVClient(_channel);
        Cluster = new Api.Cluster.ClusterClient(_channel);
    }

    public string Name { get; }

    public int ClientPort { get; }

    public int PeerPort { get; }

    /// <summary>The member's id; 0 before it is known.</summary>
    public ulong Id { get; set; }

    public Api.KV.KVClient Kv { get; }

    public Api.Cluster.ClusterClient Cluster { get; }

    /// <summary>Its exit code; null while it runs.</summary>
    public int? Ended => _process.ExitCode;

    /// <summary>The number of lines on stderr at warning level or above; continuation lines count, too.</summary>
    public int Lines => Volatile.Read(ref _lines);

    /// <summary>Its current memory in bytes.</summary>
    public long Memory => _process.Memory;

    /// <summary>The highest value of <see cref="Memory"/> so far.</summary>
    public long MaxMemory { get; set; }

    /// <summary>Problems that no message may cause: broken invariants, exceptions and errors.</summary>
    public IReadOnlyList<string> Complaints
    {
        get
        {
            lock (_gate)
            {
                return [.. _complaints];
            }
        }
    }

    public static string Url(int port) => string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{port}");

    public void Dispose()
    {
        _channel.Dispose();
        _process.Dispose();
    }

    private void Read(string line)
    {
        Interlocked.Increment(ref _lines);
        lock (_gate)
        {
            if (Complaint().IsMatch(line) && _complaints.Count < MaxComplaints)
            {
                _complaints.Add(line[..Math.Min(line.Length, MaxComplaint)]);
            }
        }
    }

    [GeneratedRegex(@"Invariant|Unhandled|Exception|^\s*(fail|crit): |this is a bug|   at ")]
    private static partial Regex Complaint();
}
