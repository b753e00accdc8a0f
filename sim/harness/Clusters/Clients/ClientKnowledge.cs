using Vigil.Model;
using Vigil.Sim.Harness.Checks.History;
using Vigil.Sim.Harness.Workloads;

namespace Vigil.Sim.Harness.Clusters.Clients;

/// <summary>What a client has learned from responses. Its next requests are relative to this state.</summary>
internal sealed class ClientKnowledge
{
    private readonly int _number;
    private readonly SortedDictionary<int, long> _seen = [];
    private long _compacted;
    private int _values;

    /// <param name="number">The number of the client.</param>
    /// <param name="leases">The leases of all clients.</param>
    public ClientKnowledge(int number, LeaseBook leases)
    {
        _number = number;
        Requests = new StepRequests(leases, () => Newest, _seen, NewValue);
    }

    /// <summary>Creates the requests of reads, writes and transactions.</summary>
    public StepRequests Requests { get; }

    /// <summary>The highest revision in a response so far.</summary>
    public long Newest { get; private set; } = 1;

    /// <summary>Creates a value that no other put has.</summary>
    public Blob NewValue(int padding) => Blob.Utf8($"c{_number}.{++_values}{new string('.', padding)}");

    public CompactRequest RequestOf(CompactStep step) =>
        new(step.Exact == 0 ? Math.Max(1, Newest - step.Back) : step.Exact);

    public WatchRequest RequestOf(WatchStep step) => new(EdgeCaseKeys.RangeOf(step.Key, step.Count))
    {
        StartRevision = step.Exact != 0 ? step.Exact
            : step.FromCompacted && _compacted > 0 ? _compacted
            : step.Back == 0 ? 0 : Math.Max(1, Newest - step.Back + (step.Back > 0 ? 1 : 0)),
        PrevKv = step.PrevKv,
        NoPut = step.NoPut,
        NoDelete = step.NoDelete,
    };

    /// <summary>Learns from the outcome of a request.</summary>
    public void Learn(Request request, Outcome outcome)
    {
        if (outcome is { IsOk: true, Response: { } response })
        {
            Newest = Math.Max(Newest, response.Revision);
            Remember(request, response);
        }
    }

    private void Remember(Request request, Response response)
    {
        switch (request, response)
        {
            case (PutRequest put, PutResponse):
                Remember(put.Key, response.Revision);
                break;
            case (CompactRequest compact, CompactResponse):
                _compacted = Math.Max(_compacted, compact.Revision);
                break;
            case (RangeRequest { Revision: 0 }, RangeResponse range):
                foreach (var kv in range.Kvs)
                {
                    Remember(kv.Key, kv.ModRevision);
                }

                break;
            default:
                break;
        }
    }

    private void Remember(Blob key, long modRevision)
    {
        if (key.Span is [(byte)'k', _])
        {
            _seen[key.Span[1] - '0'] = modRevision;
        }
    }
}
