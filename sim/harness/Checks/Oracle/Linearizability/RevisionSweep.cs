namespace Vigil.Sim.Harness;

/// <summary>
/// The part of the linearizability check that does not depend on keys: determines the role of each operation, whether
/// the returned revisions respect real time, and which revisions have no known writer.
/// </summary>
internal sealed class RevisionSweep
{
    private readonly IReadOnlyList<Operation> _operations;
    private readonly long[] _latest;

    private readonly IReadOnlyList<WatchRecord> _watches;
    private readonly bool _mayEndEarly;

    private RevisionSweep(
        IReadOnlyList<Operation> operations, IReadOnlyList<WatchRecord> watches, bool mayEndEarly)
    {
        _operations = operations;
        _watches = watches;
        _mayEndEarly = mayEndEarly;
        Roles = new OperationRole[operations.Count];
        Earliest = new long[operations.Count];
        _latest = new long[operations.Count];
        WriteAt = [];
    }

    /// <summary>The role of each operation, by index in the history.</summary>
    public OperationRole[] Roles { get; }

    /// <summary>For each operation, the largest revision that had been returned when it was called.</summary>
    public long[] Earliest { get; }

    /// <summary>The operation that created each revision; −1 for a hole, and for revisions 0 and 1.</summary>
    public int[] WriteAt { get; private set; }

    /// <summary>The largest revision observed by anyone, at least 1.</summary>
    public long LastRevision { get; private set; } = 1;

    /// <summary>The number of holes: revisions without a known writer.</summary>
    public int Holes { get; private set; }

    /// <inheritdoc cref="ExecutionHistory.MaxSkippedRevisions"/>
    public int MaxSkipped { get; private init; }

    /// <summary>The number of writes with an unknown outcome.</summary>
    public int UnknownWrites { get; private set; }

    /// <summary>The last revision at which a refused operation can have been refused.</summary>
    public long Latest(int operation) => Math.Min(_latest[operation], LastRevision);

    /// <summary>True when a later operation bounds the revision at which this one was refused.</summary>
    public bool IsLimited(int operation) => _latest[operation] != long.MaxValue;

    /// <summary>Examines the operations in a single pass over time.</summary>
    /// <param name="history">The history.</param>
    /// <param name="seenRevision">The largest revision observed other than by operations; 0 for none.</param>
    /// <param name="watches">
    /// The trusted watches. Deletions that they delivered before a lease's TTL had passed were not caused by its
    /// expiry.
    /// </param>
    /// <param name="mayEndEarly">True to permit leases to end early, to find out whether one did.</param>
    /// <param name="sweep">The results; complete only when there is no violation.</param>
    /// <returns>The first violation that no order of writes can explain; null when there is none.</returns>
    public static Violation? Run(
        ExecutionHistory history,
        long seenRevision,
        IReadOnlyList<WatchRecord> watches,
        bool mayEndEarly,
        out RevisionSweep sweep)
    {
        sweep = new(history.Operations, watches, mayEndEarly) { MaxSkipped = history.MaxSkippedRevisions };
        var writes = sweep.Classify();
        sweep.LastRevision = Math.Max(sweep.LastRevision, seenRevision);
        return sweep.CheckTime() ?? sweep.CheckCount(writes) ?? sweep.PlaceWrites();
    }

    private long RevisionOf(int operation) => _operations[operation].Outcome.Response?.Revision ?? 0;

    private int Classify()
    {
        var writes = 0;
        for (var i = 0; i < Roles.Length; i++)
        {
            var role = OperationRoles.Of(_operations[i]);
            Roles[i] = role;
            writes += role == OperationRole.Write ? 1 : 0;
            UnknownWrites += role == OperationRole.UnknownWrite ? 1 : 0;
            LastRevision = Math.Max(LastRevision, RevisionOf(i));
        }

        return writes;
    }

    private Violation? CheckTime()
    {
        var (times, ends) = InTime();
        var largest = 1L;
        var largestOperation = -1;
        for (var t = 0; t < times.Length; t++)
        {
            var operation = ends[t] >> 1;
            var revision = RevisionOf(operation);
            if ((ends[t] & 1) != 0)
            {
                if (revision > largest)
                {
                    (largest, largestOperation) = (revision, operation);
                }

                continue;
            }

            Earliest[operation] = _operations[operation].Client == Operation.TheStore
                ? EarliestEnd(operation, largest)
                : largest;
            var needed = Roles[operation] switch
            {
                OperationRole.Write => largest + 1,
                OperationRole.Read => largest,
                OperationRole.StaleRead => 1,
                _ => 0,
            };
            if (revision < needed)
            {
                return TooOld(operation, revision, largestOperation, largest);
            }
        }

        SetLatest(ends);
        return null;
    }

    private long EarliestEnd(int operation, long largest)
    {
        if (_mayEndEarly)
        {
            return 1;
        }

        foreach (var watch in _watches)
        {
            foreach (var item in watch.Items)
            {
                if (item is WatchEvents events && item.Seq < _operations[operation].Invoked)
                {
                    largest = Math.Max(largest, events.Events[^1].Revision);
                }
            }
        }

        return largest;
    }

    /// <summary>
    /// Iterates backwards, because the operations that bound another one are called after it returned.
    /// </summary>
    private void SetLatest(int[] ends)
    {
        var smallest = long.MaxValue;
        for (var t = ends.Length - 1; t >= 0; t--)
        {
            var operation = ends[t] >> 1;
            if ((ends[t] & 1) != 0)
            {
                _latest[operation] = smallest;
            }
            else if (Roles[operation] is OperationRole.Write or OperationRole.Read)
            {
                var before = RevisionOf(operation) - (Roles[operation] == OperationRole.Write ? 1 : 0);
                smallest = Math.Min(smallest, before);
            }
        }
    }

    private (long[] Times, int[] Ends) InTime()
    {
        var returns = 0;
        for (var i = 0; i < Roles.Length; i++)
        {
            returns += IsReturnKnown(i) ? 1 : 0;
        }

        var times = new long[Roles.Length + returns];
        var ends = new int[times.Length];
        var next = 0;
        for (var i = 0; i < Roles.Length; i++)
        {
            times[next] = _operations[i].Invoked;
            ends[next++] = i << 1;
            if (IsReturnKnown(i))
            {
                times[next] = _operations[i].Returned;
                ends[next++] = (i << 1) | 1;
            }
        }

        Array.Sort(times, ends);
        return (times, ends);
    }

    private bool IsReturnKnown(int operation) =>
        Roles[operation] is not (OperationRole.UnknownWrite or OperationRole.Silent);

    private Violation? CheckCount(int writes)
    {
        if (LastRevision - 1 <= (long)writes + UnknownWrites + MaxSkipped)
        {
            return null;
        }

        var text = $"Revision {LastRevision} was observed, but at most {writes + UnknownWrites} writes happened"
            + $" ({writes} acknowledged, {UnknownWrites} unknown), and "
            + (MaxSkipped == 0 ? "the first takes revision 2." : $"at most {MaxSkipped} numbers can be skipped.");
        return new Violation(Law.LinearizableRevisions, text) { Revision = LastRevision };
    }

    private Violation? PlaceWrites()
    {
        WriteAt = new int[LastRevision + 1];
        Array.Fill(WriteAt, -1);
        Holes = (int)LastRevision - 1;
        for (var i = 0; i < Roles.Length; i++)
        {
            if (Roles[i] != OperationRole.Write)
            {
                continue;
            }

            var revision = RevisionOf(i);
            var other = WriteAt[revision];
            if (other >= 0)
            {
                return new Violation(
                    Law.LinearizableRevisions,
                    $"Two writes have revision {revision}: {_operations[other]} and {_operations[i]}.")
                {
                    Operations = [_operations[other].Id, _operations[i].Id],
                    Revision = revision,
                    Seq = _operations[i].Returned,
                };
            }

            WriteAt[revision] = i;
            Holes--;
        }

        return null;
    }

    private Violation TooOld(int operation, long revision, int largestOperation, long largest)
    {
        var text = largestOperation < 0
            ? $"{_operations[operation]} has an impossible revision: a store starts at 1."
            : $"{_operations[operation]} returned revision {revision}, though revision {largest} had been returned "
                + $"before it was called, by {_operations[largestOperation]}.";
        return new Violation(Law.LinearizableRevisions, text)
        {
            Operations = largestOperation < 0
                ? [_operations[operation].Id]
                : [_operations[largestOperation].Id, _operations[operation].Id],
            Revision = revision,
            Seq = _operations[operation].Returned,
        };
    }
}
