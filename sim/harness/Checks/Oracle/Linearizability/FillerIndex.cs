using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>An index of the unknown writes by their possible effects, in classes of indistinguishable ones.</summary>
/// <param name="components">The components of the keys of all unknown writes.</param>
internal sealed class FillerIndex(KeyComponents components)
{
    private readonly Dictionary<Shape, FillerClass> _byShape = [];
    private readonly Dictionary<Blob, List<FillerClass>> _byKey = [];
    private readonly Dictionary<(Blob Key, Blob Value), List<FillerClass>> _byPair = [];
    private readonly Dictionary<(Blob Key, long Mod), List<FillerClass>> _swapsByMod = [];
    private readonly Dictionary<(Blob Key, Blob Value), List<FillerClass>> _swapsByValue = [];
    private readonly List<FillerClass> _several = [];

    /// <summary>The classes of writes that touch several keys.</summary>
    public IReadOnlyList<FillerClass> Several => _several;

    /// <summary>The classes of single-key writes other than compare-and-swaps, deletions first.</summary>
    public IReadOnlyList<FillerClass> OfKey(Blob key) => _byKey.TryGetValue(key, out var classes) ? classes : [];

    /// <summary>The classes of writes that may put this pair.</summary>
    public IReadOnlyList<FillerClass> OfPair(Blob key, Blob value) =>
        _byPair.TryGetValue((key, value), out var classes) ? classes : [];

    /// <summary>
    /// The compare-and-swaps that may succeed given the key's current pair; null when the key does not exist.
    /// </summary>
    public IEnumerable<FillerClass> Swaps(Blob key, KeyValue? live)
    {
        if (_swapsByMod.TryGetValue((key, live?.ModRevision ?? 0), out var byMod))
        {
            foreach (var one in byMod)
            {
                yield return one;
            }
        }

        if (live is not null && _swapsByValue.TryGetValue((key, live.Value), out var byValue))
        {
            foreach (var one in byValue)
            {
                yield return one;
            }
        }
    }

    /// <summary>Adds an operation. Operations must be added in order of invocation.</summary>
    /// <param name="operation">The operation's index in the history.</param>
    /// <param name="request">The request.</param>
    /// <param name="isValueObservable">True when the written value can affect a response.</param>
    /// <param name="latest">
    /// The last revision at which it can have been applied. Only unique operations may have a limit below the
    /// maximum.
    /// </param>
    public void Add(int operation, Request request, bool isValueObservable, long latest)
    {
        var shape = Shape.Of(request, isValueObservable);
        if (shape is not { } known || !_byShape.TryGetValue(known, out var filler))
        {
            filler = AddClass(request, latest);
            if (shape is { } first)
            {
                _byShape.Add(first, filler);
            }
        }

        filler.Add(operation);
        AddPairs(request, filler);
    }

    private FillerClass AddClass(Request request, long latest)
    {
        var keys = new List<Blob>(1);
        var isList = RequestKeys.Collect(request, keys);
        var filler = new FillerClass(request, components.Of(keys[0]), latest);
        if (!isList || !AreEqual(keys))
        {
            _several.Add(filler);
        }
        else if (Swap.Of(request) is not { } swap)
        {
            var classes = List(_byKey, keys[0]);
            classes.Insert(filler.IsDelete ? 0 : classes.Count, filler);
        }
        else if (swap.Value is { } value)
        {
            List(_swapsByValue, (keys[0], value)).Add(filler);
        }
        else
        {
            List(_swapsByMod, (keys[0], swap.Mod)).Add(filler);
        }

        return filler;
    }

    private void AddPairs(Request request, FillerClass filler)
    {
        switch (request)
        {
            case PutRequest put:
                var classes = List(_byPair, (put.Key, put.Value));
                if (classes.Count == 0 || classes[^1] != filler)
                {
                    classes.Add(filler);
                }

                break;
            case TxnRequest txn:
                foreach (var inner in txn.Success)
                {
                    AddPairs(inner, filler);
                }

                foreach (var inner in txn.Failure)
                {
                    AddPairs(inner, filler);
                }

                break;
        }
    }

    private static List<FillerClass> List<TKey>(Dictionary<TKey, List<FillerClass>> lists, TKey key)
        where TKey : notnull
    {
        if (!lists.TryGetValue(key, out var list))
        {
            lists.Add(key, list = new List<FillerClass>(1));
        }

        return list;
    }

    private static bool AreEqual(List<Blob> keys)
    {
        foreach (var key in keys)
        {
            if (key != keys[0])
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>
    /// The properties that distinguish plain writes; a null value stands for all values that can't be distinguished.
    /// </summary>
    private readonly record struct Shape(
        KeyRange Range, Blob? Value, bool IsDelete, long Lease, bool IgnoreValue, bool IgnoreLease)
    {
        public static Shape? Of(Request request, bool isValueObservable) => request switch
        {
            DeleteRangeRequest delete => new Shape(delete.Range, null, IsDelete: true, 0, false, false),
            PutRequest put => new Shape(
                KeyRange.Of(put.Key),
                isValueObservable ? put.Value : null,
                IsDelete: false,
                put.Lease,
                put.IgnoreValue,
                put.IgnoreLease),
            _ => null,
        };
    }
}
