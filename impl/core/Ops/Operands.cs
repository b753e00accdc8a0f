namespace Vigil.Core;

/// <summary>
/// Reads the values in files that decide what one request does, before it is executed and outside the store's lock:
/// those that it compares, and those that a put keeps. Not thread-safe.
/// </summary>
internal sealed class Operands
{
    /// <summary>The start of the message when there is no memory for an operand.</summary>
    public const string Unreadable = "a value that the request compares or keeps can't be read";

    /// <summary>Only the results of comparisons are kept, since a range may have more values than fit.</summary>
    private readonly Dictionary<(Compare, Revision), bool> _verdicts = [];
    private readonly Dictionary<Revision, Bytes> _kept = [];

    /// <summary>The values that are yet to be read; without a comparison, they are kept.</summary>
    private readonly List<(IndexEntry Entry, Compare? Compare)> _missing = [];

    /// <summary>Whether values were noted, so that what was decided since is not certain.</summary>
    public bool AreMissing => _missing.Count > 0;

    /// <summary>Reads the operands of a request: in one round, and one more for each level of nesting.</summary>
    /// <returns>Null if it has none.</returns>
    /// <exception cref="InsufficientMemoryException">There is no memory for one.</exception>
    public static Operands? Read(Op op, StoreLock storeLock, MvccStore mvcc, ReadPins pins)
    {
        if (!AreUsedBy(op))
        {
            return null;
        }

        using var pin = pins.Take();
        var operands = new Operands();
        do
        {
            using (storeLock.Enter())
            {
                mvcc.Writes.FindOperands(op, operands);
            }
        }
        while (operands.ReadMissing());

        return operands;
    }

    /// <summary>Whether a comparison holds for a version; null if its value was not read.</summary>
    public bool? Holds(Compare compare, in IndexEntry entry) =>
        _verdicts.TryGetValue((compare, entry.Version.Revision), out var holds) ? holds : null;

    /// <summary>The value of a version that a put keeps; null if it was not read.</summary>
    public Bytes? FindKept(in IndexEntry entry) =>
        _kept.TryGetValue(entry.Version.Revision, out var value) ? value : (Bytes?)null;

    /// <summary>Notes a value to read for a comparison, or to keep if there is none.</summary>
    public void Note(in IndexEntry entry, Compare? compare) => _missing.Add((entry, compare));

    private static bool AreUsedBy(Op op) => op switch
    {
        PutOp put => put.IgnoreValue,
        TxnOp txn => txn.Compares.Any(static compare => compare.Target == CompareTarget.Value)
            || txn.Success.Any(AreUsedBy) || txn.Failure.Any(AreUsedBy),
        _ => false,
    };

    /// <returns>Whether any were missing.</returns>
    private bool ReadMissing()
    {
        var (reader, wereMissing) = (new ValueReader(), AreMissing);
        try
        {
            foreach (var (entry, compare) in _missing)
            {
                if (compare is null)
                {
                    _kept[entry.Version.Revision] = reader.ReadValue(entry);
                }
                else
                {
                    _verdicts[(compare, entry.Version.Revision)] = compare.HoldsFor(reader.Read(entry));
                }
            }
        }
        catch (OutOfMemoryException e)
        {
            throw new InsufficientMemoryException(Unreadable, e);
        }

        _missing.Clear();
        return wereMissing;
    }
}
