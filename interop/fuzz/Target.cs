using System.Text.RegularExpressions;
using Grpc.Net.Client;
using Vigil.Sim.Audit;
using Vigil.Tests.Support;

namespace Vigil.Interop.Fuzz;

/// <summary>A member that receives fuzzed messages.</summary>
/// <param name="name">The name in reports.</param>
/// <param name="member">The member's process.</param>
internal sealed partial class Target(string name, MemberProcess member) : IDisposable
{
    private const int MaxComplaints = 20;
    private const int MaxComplaintLength = 400;

    private readonly GrpcChannel _channel = Direct.Channel(member.Url);
    private readonly List<string> _complaints = [];
    private int _lines;

    public string Name => name;

    public int ClientPort { get; } = new Uri(member.Url).Port;

    public int PeerPort { get; } = new Uri(member.Place.PeerUrl).Port;

    /// <summary>The member's id; 0 before it is known.</summary>
    public ulong Id { get; set; }

    public Api.KV.KVClient Kv => new(_channel);

    public Api.Cluster.ClusterClient Cluster => new(_channel);

    /// <summary>Its exit code; null while it runs.</summary>
    public int? Ended => member.EndedBy;

    /// <summary>The number of lines on stderr at warning level or above; continuation lines count, too.</summary>
    public int Lines => Volatile.Read(ref _lines);

    /// <summary>Its current memory in bytes.</summary>
    public long Memory => member.Memory;

    /// <summary>The highest value of <see cref="Memory"/> so far.</summary>
    public long MaxMemory { get; set; }

    /// <summary>Problems that no message may cause: broken invariants, exceptions and errors.</summary>
    public IReadOnlyList<string> Complaints
    {
        get
        {
            lock (_complaints)
            {
                return [.. _complaints];
            }
        }
    }

    /// <summary>Starts the member, and examines its standard error.</summary>
    public void Start()
    {
        member.ErrorWritten += Read;
        member.Start();
    }

    public void Dispose() => _channel.Dispose();

    private void Read(string line)
    {
        Interlocked.Increment(ref _lines);
        lock (_complaints)
        {
            if (Complaint().IsMatch(line) && _complaints.Count < MaxComplaints)
            {
                _complaints.Add(line[..Math.Min(line.Length, MaxComplaintLength)]);
            }
        }
    }

    [GeneratedRegex(@"Invariant|Unhandled|Exception|^\s*(fail|crit): |this is a bug|   at ")]
    private static partial Regex Complaint();
}
