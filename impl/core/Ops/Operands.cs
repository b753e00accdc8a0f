namespace Vigil.Core;

/// <summary>
/// Reads the values that decide what one request does, before it is executed and outside the store's lock: those that
/// it compares, and those that a put keeps. Not thread-safe.
/// </summary>
/// <remarks>Its memory depends on the size of the request, and not on the number of keys that it compares.</remarks>
/// <param name="maxNoted">The most versions that one comparison notes in a round, and that stop further ones.</param>
/// <param name="compares">The expected number of comparisons.</param>
internal sealed class Operands(int maxNoted, int compares)
{
    /// <summary>The message when there is no memory for an operand.</summary>
    public const string Unreadable = "a value that the request compares or keeps can't be read";

    /// <summary>The versions that a round may note, however small the request is.</summary>
    private const int MinNoted = 1024;

    private readonly Dictionary<Compare, Comparison> _compared = new(compares, ReferenceEqualityComparer.Instance);
    private readonly Dictionary<Revision, Bytes> _kept = [];

    /// <summary>The values that are yet to be read; without a comparison, they are kept.</summary>
    private readonly List<(IndexEntry Entry, Comparison? Comparison)> _missing = new(compares);

    /// <summary>The comparison that a round could not finish, and its remaining keys; null for none.</summary>
    private (Comparison Comparison, KeyRange Range)? _unfinished;

    /// <summary>Whether values were noted, so that what was decided since is not certain.</summary>
    public bool AreMissing => _missing.Count > 0;

    /// <summary>Reads the operands of a request, in rounds: what it needs depends on its comparisons.</summary>
    /// <returns>Null if it has none.</returns>
    /// <exception cref="InsufficientMemoryException">There is no memory for one.</exception>
    public static Operands? Read(Op op, StoreLock storeLock, MvccStore mvcc, ReadPins pins)
    {
        if (!AreUsedBy(op))
        {
            return null;
        }

        using var pin = pins.Take();

        // Each round visits the whole request, so the total stays linear only if a round reads as many values.
        var operands = new Operands(Math.Max(MinNoted, CountElements(op)), (op as TxnOp)?.Compares.Count ?? 0);
        while (true)
        {
            var unfinished = operands._unfinished;
            operands._unfinished = null;
            using (storeLock.Enter())
            {
                if (unfinished is ({ FailedAt: null } comparison, var rest))
                {
                    operands.NoteRound(comparison, mvcc.Writes.FindLive(rest));
                }
                else
                {
                    mvcc.Writes.FindOperands(op, operands);
                }
            }

            if (!operands.ReadMissing() && unfinished is null)
            {
                return operands;
            }
        }
    }

    /// <summary>Notes the versions for a comparison of values, unless they were read.</summary>
    /// <param name="compare">The comparison.</param>
    /// <param name="live">The current versions of its keys, in order.</param>
    /// <param name="revision">The current revision.</param>
    /// <returns>Whether it holds; true if that is not known yet.</returns>
    public bool Note(Compare compare, IEnumerable<IndexEntry> live, long revision)
    {
        if (!_compared.TryGetValue(compare, out var comparison) && _missing.Count < maxNoted)
        {
            var before = _missing.Count;
            _compared[compare] = comparison = new Comparison(compare, revision);
            NoteRound(comparison, live);
            comparison.IsEmpty = _missing.Count == before;
        }

        return comparison is null or { IsEmpty: false, FailedAt: null };
    }

    /// <summary>Notes a version whose value a put keeps, unless that was read.</summary>
    public void Note(in IndexEntry entry)
    {
        if (!_kept.ContainsKey(entry.Version.Revision))
        {
            _missing.Add((entry, null));
        }
    }

    /// <summary>Whether a comparison holds for the current version of a key; null if that was not read.</summary>
    public bool? Holds(Compare compare, in IndexEntry live) =>
        !_compared.TryGetValue(compare, out var comparison) || live.Version.ModRevision > comparison.Revision ? null
        : comparison.FailedAt is not { } failed || live.Key < failed ? true
        : live.Key == failed ? false
        : null;

    /// <summary>The value of a version that a put keeps; null if it was not read.</summary>
    public Bytes? FindKept(in IndexEntry entry) =>
        _kept.TryGetValue(entry.Version.Revision, out var value) ? value : (Bytes?)null;

    private static bool AreUsedBy(Op op) => op switch
    {
        PutOp put => put.IgnoreValue,
        TxnOp txn => txn.Compares.Any(static compare => compare.Target == CompareTarget.Value)
            || txn.Success.Any(AreUsedBy) || txn.Failure.Any(AreUsedBy),
        _ => false,
    };

    private static int CountElements(Op op) => op is TxnOp txn
        ? 1 + txn.Compares.Count + txn.Success.Sum(CountElements) + txn.Failure.Sum(CountElements)
        : 1;

    private void NoteRound(Comparison comparison, IEnumerable<IndexEntry> live)
    {
        var left = maxNoted;
        foreach (var entry in live)
        {
            if (left-- == 0)
            {
                _unfinished = (comparison, comparison.Compare.Range with { Key = entry.Key });
                return;
            }

            _missing.Add((entry, comparison));
        }
    }

    /// <returns>Whether any were missing.</returns>
    private bool ReadMissing()
    {
        var (reader, wereMissing) = (new ValueReader(), AreMissing);
        try
        {
            foreach (var (entry, comparison) in _missing)
            {
                if (comparison is null)
                {
                    _kept[entry.Version.Revision] = reader.CopyValue(entry);
                }
                else if (comparison.FailedAt is null && !comparison.Compare.HoldsFor(entry.With(reader.Borrow(entry))))
                {
                    comparison.FailedAt = entry.Key;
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

    /// <summary>The result of a comparison at a revision. Its values are not kept, since they may not fit.</summary>
    private sealed record Comparison(Compare Compare, long Revision)
    {
        /// <summary>Whether its range has no keys.</summary>
        public bool IsEmpty { get; set; }

        /// <summary>The first key for which it does not hold; null for none.</summary>
        public Bytes? FailedAt { get; set; }
    }
}
