using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>
/// The evidence of unknown writes in other responses: pairs whose mod_revision is a hole, and revision intervals in
/// which a key did not change because the same version was observed before and after.
/// </summary>
internal sealed class WriteEvidence
{
    private readonly RevisionSweep _sweep;
    private readonly Dictionary<Blob, KeyTrace> _keys;
    private readonly Dictionary<long, List<KeyValue>> _pairs = [];
    private readonly Dictionary<long, HashSet<Blob>> _created = [];
    private readonly HashSet<(Blob Key, Blob Value)> _values = [];
    private readonly int[] _holesUpTo;

    /// <summary>Collects the evidence from all responses and events.</summary>
    /// <param name="operations">The operations of the history.</param>
    /// <param name="sweep">The sweep of the same operations.</param>
    /// <param name="watches">The watches that count as evidence.</param>
    /// <param name="keys">The keys to trace.</param>
    public WriteEvidence(
        IReadOnlyList<Operation> operations,
        RevisionSweep sweep,
        WatchEvidence watches,
        Dictionary<Blob, KeyTrace> keys)
    {
        _sweep = sweep;
        _keys = keys;
        _holesUpTo = new int[sweep.WriteAt.Length];
        for (var revision = 2; revision < _holesUpTo.Length; revision++)
        {
            _holesUpTo[revision] = _holesUpTo[revision - 1] + (sweep.WriteAt[revision] < 0 ? 1 : 0);
        }

        for (var i = 0; i < operations.Count; i++)
        {
            if (sweep.Roles[i] is not (OperationRole.Write or OperationRole.Read or OperationRole.StaleRead))
            {
                continue;
            }

            if (operations[i].Outcome.Response is { } response)
            {
                var isWrite = sweep.Roles[i] == OperationRole.Write;
                Visit(operations[i].Request, response, isWrite ? response.Revision - 1 : response.Revision);
            }
        }

        foreach (var sighting in watches.Observations)
        {
            AddWrite(sighting.Event.Kv.Key, sighting.Event.Revision);
            if (sighting.ShowsWholePairs)
            {
                AddPair(sighting.Event.Kv);
                Add(sighting.Event.PrevKv, sighting.Event.Revision - 1);
            }
        }
    }

    /// <summary>
    /// True when a range was deleted without reporting its keys, which makes observed absences weak evidence.
    /// </summary>
    public bool HasBlindDeletes { get; private set; }

    /// <summary>
    /// The pairs observed with the revision of a hole as their mod_revision; null when there are none.
    /// </summary>
    public List<KeyValue>? PairsAt(long revision) => _pairs.GetValueOrDefault(revision);

    /// <summary>The keys whose create_revision is a hole; null when there are none.</summary>
    public IReadOnlyCollection<Blob>? CreatedAt(long revision) => _created.GetValueOrDefault(revision);

    /// <summary>True when a traced key was observed with a value at any revision.</summary>
    public bool WasObserved(Blob key, Blob value) => _values.Contains((key, value));

    /// <summary>Collects the evidence from a response, which may be part of a transaction.</summary>
    /// <param name="request">The request.</param>
    /// <param name="response">Its answer.</param>
    /// <param name="quietUntil">The revision of the state that the response reflects.</param>
    /// <param name="isAfterWrite">
    /// True when the transaction had already written: the response reflects those writes, so a key that it did not
    /// find may have existed before.
    /// </param>
    /// <returns>The value of <paramref name="isAfterWrite"/> for the next operation.</returns>
    private bool Visit(Request request, Response response, long quietUntil, bool isAfterWrite = false)
    {
        switch (request, response)
        {
            case (PutRequest put, PutResponse answer):
                Add(answer.PrevKv, quietUntil);
                AddAbsence(!isAfterWrite && put.PrevKv && answer.PrevKv is null, KeyRange.Of(put.Key), quietUntil);
                AddWrite(put.Key, quietUntil + 1);
                return true;
            case (DeleteRangeRequest delete, DeleteRangeResponse answer):
                AddAll(answer.PrevKvs, quietUntil);
                AddAbsence(!isAfterWrite && answer.Deleted == 0, delete.Range, quietUntil);
                AddDelete(delete.Range, answer, quietUntil + 1);
                return isAfterWrite || answer.Deleted > 0;
            case (RangeRequest { KeysOnly: false } range, RangeResponse answer):
                var until = range.Revision > 0 ? Math.Min(quietUntil, range.Revision) : quietUntil;
                AddAll(answer.Kvs, until);
                AddAbsence(!isAfterWrite && answer.Count == 0, range.Range, until);
                return isAfterWrite;
            case (TxnRequest txn, TxnResponse answer):
                var branch = answer.Succeeded ? txn.Success : txn.Failure;
                for (var i = 0; i < Math.Min(branch.Count, answer.Responses.Count); i++)
                {
                    isAfterWrite = Visit(branch[i], answer.Responses[i], quietUntil, isAfterWrite);
                }

                return isAfterWrite;
            default:
                return isAfterWrite;
        }
    }

    private void AddAll(IReadOnlyList<KeyValue> kvs, long quietUntil)
    {
        for (var i = 0; i < kvs.Count; i++)
        {
            Add(kvs[i], quietUntil);
        }
    }

    private void Add(KeyValue? kv, long quietUntil)
    {
        if (kv is null || !IsRevision(kv.ModRevision))
        {
            return;
        }

        AddPair(kv);
        AddAbsence(kv.IsCreate && kv.ModRevision <= quietUntil, KeyRange.Of(kv.Key), kv.ModRevision - 1);
        var holds = IsRevision(quietUntil) && quietUntil > kv.ModRevision
            && _holesUpTo[quietUntil] > _holesUpTo[kv.ModRevision];
        if (holds && _keys.TryGetValue(kv.Key, out var trace))
        {
            trace.AddQuiet(kv.ModRevision, quietUntil);
        }
    }

    private void AddDelete(KeyRange range, DeleteRangeResponse answer, long revision)
    {
        if (range.IsSingleKey)
        {
            AddWrite(range.Key, revision);
        }
        else if (answer.Deleted != answer.PrevKvs.Count)
        {
            HasBlindDeletes = true;
        }

        for (var i = 0; i < answer.PrevKvs.Count; i++)
        {
            AddWrite(answer.PrevKvs[i].Key, revision);
        }
    }

    private void AddWrite(Blob key, long revision)
    {
        if (IsRevision(revision) && _keys.TryGetValue(key, out var trace))
        {
            trace.AddWrite(revision);
        }
    }

    private void AddAbsence(bool isAbsent, KeyRange range, long revision)
    {
        if (isAbsent && IsRevision(revision) && range.IsSingleKey && _keys.TryGetValue(range.Key, out var trace))
        {
            trace.AddAbsence(revision);
        }
    }

    private void AddCreation(KeyValue kv)
    {
        if (kv.IsTombstone || !IsRevision(kv.CreateRevision) || _sweep.WriteAt[kv.CreateRevision] >= 0)
        {
            return;
        }

        if (!_created.TryGetValue(kv.CreateRevision, out var keys))
        {
            _created.Add(kv.CreateRevision, keys = []);
        }

        keys.Add(kv.Key);
    }

    private void AddPair(KeyValue kv)
    {
        AddCreation(kv);
        if (_keys.ContainsKey(kv.Key))
        {
            _values.Add((kv.Key, kv.Value));
        }

        if (!kv.IsTombstone && kv.CreateRevision < kv.ModRevision && _keys.TryGetValue(kv.Key, out var trace))
        {
            trace.AddUpdate(kv);
        }

        if (!IsRevision(kv.ModRevision) || _sweep.WriteAt[kv.ModRevision] >= 0)
        {
            return;
        }

        if (!_pairs.TryGetValue(kv.ModRevision, out var pairs))
        {
            _pairs.Add(kv.ModRevision, pairs = []);
        }

        if (!pairs.Contains(kv))
        {
            pairs.Add(kv);
        }
    }

    private bool IsRevision(long revision) => revision >= 2 && revision < _holesUpTo.Length;
}
