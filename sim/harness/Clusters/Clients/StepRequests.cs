using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>Turns script steps into requests, based on what the client knows at that time.</summary>
/// <param name="client">The client's index, from 0.</param>
/// <param name="leases">The leases of all clients.</param>
internal sealed class StepRequests(int client, LeaseBook leases)
{
    /// <summary>The mod_revision of each key when the client last saw it.</summary>
    private readonly Dictionary<Blob, long> _seen = [];
    private int _values;

    /// <summary>The highest revision in a response so far.</summary>
    public long Newest { get; private set; } = 1;

    /// <summary>The highest revision that the client has compacted; 0 for none.</summary>
    public long Compacted { get; private set; }

    /// <summary>The lowest positive revision at which a watch may start.</summary>
    public long MinWatchStart { get; set; } = 1;

    /// <summary>Learns from the outcome of a request.</summary>
    public void Learn(Request request, Outcome outcome)
    {
        if (outcome is not { IsOk: true, Response: { } response })
        {
            return;
        }

        Newest = Math.Max(Newest, response.Revision);
        switch (request, response)
        {
            case (PutRequest put, PutResponse):
                _seen[put.Key] = response.Revision;
                break;
            case (CompactRequest compact, CompactResponse):
                Compacted = Math.Max(Compacted, compact.Revision);
                break;
            case (RangeRequest { Revision: 0 }, RangeResponse range):
                range.Kvs.ToList().ForEach(kv => _seen[kv.Key] = kv.ModRevision);
                break;
            default:
                break;
        }
    }

    /// <summary>Returns the request of a read, a write or a transaction.</summary>
    public KvRequest OfKeys(ScriptStep step) => step switch
    {
        PutStep put => Of(put),
        DeleteStep(var key, var count, var prevKv) =>
            new DeleteRangeRequest(EdgeCaseKeys.RangeOf(key, count)) { PrevKv = prevKv },
        GetStep get => Of(get),
        TxnStep txn => Of(txn),
        _ => throw Seams.Invariant.Unreachable("The step is not about keys."),
    };

    public CompactRequest Of(CompactStep step) =>
        new(step.Exact == 0 ? Math.Max(1, Newest - step.Back) : step.Exact);

    public WatchRequest Of(WatchStep step) => new(EdgeCaseKeys.RangeOf(step.Key, step.Count))
    {
        StartRevision = step.Exact < 0 ? step.Exact
            : step.Exact > 0 ? Math.Max(MinWatchStart, step.Exact)
            : step.FromCompacted && Compacted > 0 ? Math.Max(MinWatchStart, Compacted)
            : step.Back == 0 ? 0 : Math.Max(MinWatchStart, Newest - step.Back + (step.Back > 0 ? 1 : 0)),
        PrevKv = step.PrevKv,
        NoPut = step.NoPut,
        NoDelete = step.NoDelete,
    };

    private PutRequest Of(PutStep put)
    {
        var value = put.IgnoreValue ? default : put.Value is { } text ? Blob.Utf8(text) : NewValue(put.Padding);
        return new PutRequest(EdgeCaseKeys.KeyOf(put.Key), value)
        {
            PrevKv = put.PrevKv,
            Lease = put.IgnoreLease ? 0 : LeaseFor(put.Key, put.Lease),
            IgnoreValue = put.IgnoreValue,
            IgnoreLease = put.IgnoreLease,
        };
    }

    public RangeRequest Of(GetStep get)
    {
        var (order, target) = get.Order == 0 ? default : ReadOrders.All[get.Order - 1];
        var number = get.IsExact ? get.Value : Math.Max(1, Newest - get.Value);
        return new RangeRequest(EdgeCaseKeys.RangeOf(get.Key, get.Count))
        {
            Revision = get.Number == ReadNumber.Revision ? number : At(get.Back),
            Limit = get.Number == ReadNumber.Limit ? number : get.Limit,
            Serializable = get.Serializable,
            SortOrder = order,
            SortTarget = target,
            KeysOnly = get.KeysOnly,
            CountOnly = get.CountOnly,
            MinModRevision = get.Number == ReadNumber.MinMod ? number : 0,
            MaxModRevision = get.Number == ReadNumber.MaxMod ? number : 0,
            MinCreateRevision = get.Number == ReadNumber.MinCreate ? number : 0,
            MaxCreateRevision = get.Number == ReadNumber.MaxCreate ? number : 0,
        };
    }

    private TxnRequest Of(TxnStep txn)
    {
        var success = new List<KvRequest>();
        foreach (var key in txn.Puts)
        {
            var lease = LeaseFor(key, txn.Lease);
            success.Add(new PutRequest(EdgeCaseKeys.KeyOf(key), NewValue(0)) { PrevKv = true, Lease = lease });
        }

        var deletes = txn.Deletes.Where(key => txn.Nests || !txn.Puts.Contains(key))
            .Select(key => new DeleteRangeRequest(KeyRange.Of(EdgeCaseKeys.KeyOf(key))) { PrevKv = true }).ToArray();
        if (txn.Nests)
        {
            success = [new TxnRequest { Success = success }, new TxnRequest { Success = deletes }];
        }
        else
        {
            success.AddRange(deletes);
        }

        if (txn.Reads)
        {
            success.Add(new RangeRequest(KeyRange.All) { Revision = At(txn.ReadsBack) });
        }

        success.AddRange(txn.Then.Select(OfKeys));
        var range = KeyRange.Of(EdgeCaseKeys.KeyOf(txn.Key));
        while (success.Count < txn.Fill)
        {
            success.Add(new RangeRequest(range) { CountOnly = true });
        }

        var otherwise = txn.Otherwise.Select(
            key => new PutRequest(EdgeCaseKeys.KeyOf(key), NewValue(txn.OtherwisePadding)));
        return new TxnRequest
        {
            Compares = [.. OfCondition(txn, range), .. txn.Compares.Select(Of)],
            Success = success,
            Failure = [.. otherwise, .. txn.Else.Select(OfKeys), new RangeRequest(range)],
        };
    }

    private long LeaseFor(int key, int back)
    {
        var lease = leases.Find(back);
        leases.Putting(lease, EdgeCaseKeys.KeyOf(key));
        return lease;
    }

    /// <summary>Creates a value that no other put has.</summary>
    private Blob NewValue(int padding) => Blob.Utf8($"c{client}.{++_values}{new string('.', padding)}");

    private Compare Of(ComparedRange compared)
    {
        var range = EdgeCaseKeys.RangeOf(compared.Key, compared.Count);
        return compared.Target == CompareTarget.Value
            ? new Compare(range, compared.Target, compared.Result, 0, Blob.Utf8($"c0.{compared.Number}"))
            : new Compare(range, compared.Target, compared.Result, compared.Target switch
            {
                CompareTarget.Version => compared.Number,
                CompareTarget.Lease => leases.Find(compared.Number),
                _ => Math.Max(0, Newest - compared.Number),
            });
    }

    private IEnumerable<Compare> OfCondition(TxnStep txn, KeyRange range) => txn.Condition switch
    {
        TxnCondition.Exists => [new Compare(range, CompareTarget.Version, CompareResult.Greater, 0, default)],
        TxnCondition.Missing => [new Compare(range, CompareTarget.Version, CompareResult.Equal, 0, default)],
        TxnCondition.Unchanged =>
            [new Compare(range, CompareTarget.Mod, CompareResult.Equal, SeenOf(txn.Key), default)],
        _ => [],
    };

    /// <summary>Conditions on edge-case keys always expect an absent key.</summary>
    private long SeenOf(int key) => key < 0 ? 0 : _seen.GetValueOrDefault(EdgeCaseKeys.KeyOf(key));

    /// <summary>
    /// The revision at an offset back from the newest one that the client knows; 0 stays 0, which means the current
    /// one.
    /// </summary>
    private long At(int back) => back == 0 ? 0 : Math.Max(1, Newest - back);
}
