using Vigil.Model;
using Vigil.Sim.Harness;
using static Vigil.Sim.Etcd.AdapterFeatures;

namespace Vigil.Sim.Etcd;

/// <summary>Replaces each step and fault with the nearest one that a store supports.</summary>
/// <remarks>It also avoids the few requests for which etcd's response is an accident of its code.</remarks>
/// <param name="support">What the store supports.</param>
/// <param name="hasGrants">Whether some step grants a lease.</param>
internal sealed class Narrowing(Support support, bool hasGrants)
{
    /// <inheritdoc cref="EdgeCaseWorkloads.AllKeys"/>
    public const int AllKeys = EdgeCaseWorkloads.AllKeys;

    /// <summary>The features that the steps and faults so far need.</summary>
    public AdapterFeatures Used { get; private set; }

    /// <summary>Narrows the scripts and the faults. No watch uses the client library afterward.</summary>
    public Workload Apply(Workload workload) => workload with
    {
        Clients =
        [
            .. workload.Clients.Select(client =>
                new ClientScript([.. client.Steps.Select(StreamStep.WithoutLibrary).SelectMany(Apply)])),
        ],
        Faults = [.. workload.Faults.SelectMany(fault => Apply(fault, workload.Clients.Count))],
    };

    /// <summary>Returns the steps that take the place of a step.</summary>
    public IEnumerable<ScriptStep> Apply(ScriptStep step) => step switch
    {
        PutStep or DeleteStep or GetStep => [OfKeys(step)],
        TxnStep txn when Keeps(Transactions) => [Narrow(txn, new TxnWrites(Keeps(Validation, when: MayClash(txn))))],

        // A range delete is the other request that changes several keys in one revision.
        TxnStep { Puts.Count: > AllKeys } large => Has(RangeDeletes)
            ? [.. large.Puts.Take(large.Puts.Count / 2).Select(Put), OfKeys(new DeleteStep(0, AllKeys, false))]
            : large.Puts.Select(Put),
        TxnStep { Puts: [var first, ..] } txn =>
            [.. txn.Puts.Count > 1 && first > 0 ? Apply(new DeleteStep(0, AllKeys, false)) : [], Put(first)],
        TxnStep => Apply(new DeleteStep(Key: 0, AllKeys, PrevKv: true)),
        CompactStep compact when support.HasCompaction => [Narrow(compact)],
        WatchStep watch when Keeps(SharedStreams) => [Narrow(watch)],
        WatchStep => Apply(StreamStep.WithoutLibrary(step)),
        StreamStep stream => Narrow(stream),
        GrantStep grant when Keeps(Leases) =>
            [grant.Seconds is >= 2 and <= 3_600 || Keeps(Validation) ? grant : grant with { Seconds = 2 }],
        KeepStep keep when Has(Leases) => [new KeepAliveStep(keep.Lease)],
        RevokeStep or KeepAliveStep when Has(Leases) => [step],
        PauseStep or SleepStep or StopWatchStep => [step],
        _ => [],
    };

    /// <summary>Whether a transaction without nested ones can write a key twice, which etcd rejects.</summary>
    private static bool MayClash(TxnStep txn) =>
        !txn.Nests && txn.Then.Count + txn.Else.Count > 0 && !txn.Then.Concat(txn.Else).OfType<TxnStep>().Any();

    private bool Has(AdapterFeatures feature) => support.Features.HasFlag(feature);

    /// <summary>Whether a step that needs a feature can stay as it is. If so, the feature counts as used.</summary>
    private bool Keeps(AdapterFeatures feature, bool when = true)
    {
        Used |= when && Has(feature) ? feature : None;
        return when && Has(feature);
    }

    private PutStep Put(int key) => new(KeyOf(key), PrevKv: false);

    /// <summary>Without restarts, all connections break at once instead.</summary>
    private IEnumerable<FaultStep> Apply(FaultStep fault, int clients) =>
        fault.Kind is not (FaultKind.Restart or FaultKind.SilentRestart) || Keeps(Restarts)
            ? [fault]
            : Enumerable.Range(0, clients).Select(client => client == 0
                ? fault with { Kind = FaultKind.Reset, Client = 0 }
                : new FaultStep(FaultKind.Reset, client, After: 0, LastsMs: 0));

    private int KeyOf(int key) =>
        key is >= 0 and < EdgeCaseKeys.FirstSpecial || Keeps(key < 0 ? BinaryKeys : SpecialKeys) ? key : 0;

    /// <summary>A range that ends at <c>k10</c> or later is empty, because keys are ordered as text.</summary>
    private (int Key, int Count) RangeOf(int key, int count) =>
        KeyOf(key) is var first && (first >= AllKeys || first + count <= AllKeys || Keeps(Validation))
            ? (first, count)
            : (first, AllKeys - first);

    private ScriptStep OfKeys(ScriptStep step) => step switch
    {
        PutStep put => put with
        {
            Key = KeyOf(put.Key),
            PrevKv = Keeps(PrevKv, when: put.PrevKv),
            IgnoreValue = Keeps(IgnoreValue, when: put.IgnoreValue),
            IgnoreLease = Keeps(IgnoreValue, when: put.IgnoreLease),
        },
        DeleteStep delete when RangeOf(delete.Key, delete.Count) is var (key, count) =>
            new DeleteStep(key, Keeps(RangeDeletes, when: count > 1) ? count : 1, Keeps(PrevKv, when: delete.PrevKv)),
        _ => Narrow((GetStep)step),
    };

    private GetStep Narrow(GetStep get)
    {
        var (key, count) = Keeps(KeyRanges) ? RangeOf(get.Key, get.Count) : (0, AllKeys);

        // With a target but no order, etcd applies the limit before it sorts.
        var (order, target) = get.Order == 0 ? default : ReadOrders.All[get.Order - 1];
        var canLimit = order != SortOrder.None || target == SortTarget.Key || !Has(Sorting);
        var isKept = (!get.IsExact || Has(Validation)) && get.Number switch
        {
            ReadNumber.None => false,
            ReadNumber.Revision => !get.IsExact || Keeps(FutureRevisions),
            ReadNumber.Limit => Keeps(Limits, when: canLimit),
            _ => Keeps(RevisionFilters),
        };

        var isSorted = Keeps(Sorting, when: (order, target) != (SortOrder.None, SortTarget.Key));
        return new GetStep(key, count, get.Back < 0 && !Keeps(FutureRevisions) ? 0 : get.Back, Limit: 0)
        {
            Limit = Keeps(Limits, when: canLimit && get.Limit > 0) ? get.Limit : 0,
            CountOnly = Keeps(Limits, when: get.CountOnly),
            Serializable = get.Serializable,
            Order = isSorted ? get.Order : 0,

            // The versions of etcd differ in whether they omit the lease with the value.
            KeysOnly = Keeps(KeysOnly, when: get.KeysOnly && !(hasGrants && Has(Leases))),
            Number = isKept ? get.Number : ReadNumber.None,
            Value = isKept ? get.Value : 0,
            IsExact = Keeps(Validation, when: isKept && get.IsExact),
        };
    }

    private TxnStep Narrow(TxnStep txn, TxnWrites writes)
    {
        var (then, otherwise) = (writes, writes.Fork());
        return txn with
        {
            Puts = [.. txn.Puts.Where(key => then.TryPut(key))],
            Deletes = [.. txn.Deletes.Except(txn.Puts).Where(key => then.TryDelete(key, count: 1))],
            Otherwise = [.. txn.Otherwise.Where(key => otherwise.TryPut(key))],
            Nests = Keeps(NestedTransactions, when: txn.Nests),
            Compares = Keeps(NestedTransactions, when: txn.Compares.Count > 0) ? [.. txn.Compares.Select(Narrow)] : [],
            Then = [.. txn.Then.SelectMany(step => Nested(step, then))],
            Else = [.. txn.Else.SelectMany(step => Nested(step, otherwise))],
            ReadsBack = txn.ReadsBack < 0 && !Keeps(FutureRevisions) ? 0 : txn.ReadsBack,
            Fill = Keeps(Validation, when: txn.Fill > 0) ? txn.Fill : 0,
        };
    }

    private IEnumerable<ScriptStep> Nested(ScriptStep step, TxnWrites writes) => step switch
    {
        TxnStep txn => Keeps(NestedTransactions) ? [Narrow(txn, writes.Nest())] : [],

        // Within a transaction, etcd takes a negative revision for a compacted one.
        GetStep { Number: ReadNumber.Revision, IsExact: true, Value: < 0 } => [],
        _ => OfKeys(step) switch
        {
            PutStep put when !writes.TryPut(put.Key) => [],
            DeleteStep delete when !writes.TryDelete(delete.Key, delete.Count) => [],
            var narrowed => [narrowed],
        },
    };

    private ComparedRange Narrow(ComparedRange compared)
    {
        var (key, count) = RangeOf(compared.Key, compared.Count);
        return compared with { Key = key, Count = count };
    }

    private CompactStep Narrow(CompactStep compact) => compact with
    {
        Back = compact.Back < 0 && !Keeps(FutureRevisions) ? 0 : compact.Back,
        Exact = Keeps(Validation | FutureRevisions, when: compact.Exact != 0) ? compact.Exact : 0,
    };

    private IEnumerable<ScriptStep> Narrow(StreamStep stream)
    {
        var isShared = Keeps(SharedStreams, when: stream.Watches.Count > 1);
        var narrowed = stream with
        {
            Watches = [.. stream.Watches.Select(Narrow)],
            ChoosesIds = Keeps(WatchIds, when: isShared && stream.ChoosesIds),
            CancelsAfter = isShared ? stream.CancelsAfter : 0,
            AsksEvery = Keeps(ProgressRequests, when: stream.AsksEvery > 0) ? stream.AsksEvery : 0,
            Fragments = stream.Fragments && Has(SharedStreams),
        };
        return isShared ? [narrowed] : narrowed.Watches.Select(watch => narrowed with { Watches = [watch] });
    }

    private WatchStep Narrow(WatchStep watch)
    {
        var isKept = watch.Count == 1 ? Keeps(KeyWatches) : Keeps(KeyRanges);
        var (key, count) = isKept ? RangeOf(watch.Key, watch.Count) : (0, AllKeys);

        // An offset of -1 is the next revision that the client knows of.
        var needsStart = watch.Back == 0 ? !Keeps(WatchFromNow) : watch.Back < -1 && !Keeps(FutureWatches);
        return watch with
        {
            Key = key,
            Count = count,
            Back = needsStart ? -1 : watch.Back,
            Exact = watch.Exact is 0 or 1 || Keeps(FutureWatches | Validation) ? watch.Exact : 0,
            PrevKv = Keeps(PrevKv, when: watch.PrevKv),
            NoPut = Keeps(WatchFilters, when: watch.NoPut),
            NoDelete = Keeps(WatchFilters, when: watch.NoDelete),
            ProgressNotify = Keeps(ProgressNotifications, when: watch.ProgressNotify),
        };
    }
}
