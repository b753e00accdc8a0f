namespace Vigil.Sim.RaceFinder;

/// <summary>
/// A call such as <c>ToList</c> that copies a concurrent dictionary. .NET reads <c>Count</c> and then calls
/// <c>CopyTo</c>, and the dictionary can change in between.
/// </summary>
/// <remarks>Both members take the dictionary's first lock, so the second acquisition is the preemption point.</remarks>
internal sealed class DictionaryCopy
{
    private static readonly Dictionary<SharedUse, SharedUse> SecondHalves = [];

    private readonly object _firstLock;
    private readonly SharedUse _call;
    private int _acquisitions;

    private DictionaryCopy(object firstLock, SharedUse call) => (_firstLock, _call) = (firstLock, call);

    /// <summary>Returns the copy that an access may start; null for any other access.</summary>
    public static DictionaryCopy? Of(object owner, SharedUse use) =>
        use is { Member: LibraryCalls.ReadsAll, What: "System.Collections.Concurrent.ConcurrentDictionary`2" }
        && ThreadPoolInternals.FieldOf(ThreadPoolInternals.FieldOf(owner, "_tables"), "_locks") is object[] locks
            ? new DictionaryCopy(locks[0], use)
            : null;

    /// <summary>Returns the access for <c>CopyTo</c> if it starts with this lock; otherwise null.</summary>
    public SharedUse? BeforeLock(object monitor)
    {
        if (monitor != _firstLock || ++_acquisitions != 2)
        {
            return null;
        }

        if (!SecondHalves.TryGetValue(_call, out var copy))
        {
            const string Name = "ConcurrentDictionary.CopyTo (after Count)";
            SecondHalves[_call] = copy = new SharedUse(_call.What, Name, UseKind.Call, _call.Where)
            {
                Owner = _call.Owner,
                Number = _call.Number,
            };
        }

        return copy;
    }
}
