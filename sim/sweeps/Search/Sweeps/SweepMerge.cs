using System.Globalization;

namespace Vigil.Sim.Sweeps;

/// <summary>Merges the parts of a sweep into the results that a single run over all seeds would have.</summary>
/// <param name="isPartialAllowed">True to merge the available parts even if some are missing or incomplete.</param>
internal sealed class SweepMerge(bool isPartialAllowed)
{
    private const int MaxNames = 20;

    private ShardResult? _first;
    private int _last;

    /// <summary>The results of the parts added so far.</summary>
    public SweepTotals Answer { get; } = new();

    /// <summary>The plan of the sweep; null before the first part is added.</summary>
    public SweepPlan? Plan => _first?.Plan;

    /// <summary>Checks that the parts make up a whole sweep before any is read.</summary>
    /// <returns>The parts in order.</returns>
    /// <exception cref="SweepMergeException">
    /// There are no parts, they come from different divisions, or one is missing.
    /// </exception>
    public IReadOnlyList<Shard> Order(IEnumerable<Shard> shards)
    {
        var ordered = shards.OrderBy(shard => shard.Count).ThenBy(shard => shard.Index).ToArray();
        if (ordered.Length == 0)
        {
            throw new SweepMergeException(
                "The folder contains no shards. Shard files have names such as shard-1-of-4.json.");
        }

        var count = ordered[0].Count;
        if (ordered[^1].Count != count)
        {
            throw new SweepMergeException(
                $"{ordered[0].FileName} and {ordered[^1].FileName} are from sweeps with different numbers of shards.");
        }

        if (ordered.Length < count && !isPartialAllowed)
        {
            var there = ordered.Select(shard => shard.Index).ToHashSet();
            var missing = Enumerable.Range(1, count).Where(index => !there.Contains(index)).ToArray();
            var names = string.Join(", ", missing.Take(MaxNames).Select(index => $"{index}/{count}"))
                + (missing.Length > MaxNames ? " …" : "");
            throw new SweepMergeException(string.Create(
                CultureInfo.InvariantCulture,
                $"{missing.Length} of {count} shards are missing: {names}. Run them, or merge the others with "
                    + $"--partial."));
        }

        return ordered;
    }

    /// <summary>Adds a part. Parts must be added in order.</summary>
    /// <exception cref="SweepMergeException">
    /// It belongs to a different sweep than the first, or is incomplete.
    /// </exception>
    /// <exception cref="InvalidOperationException">It precedes a part that was already added.</exception>
    public void Add(ShardResult part)
    {
        if (part.Shard.Index <= _last)
        {
            throw new InvalidOperationException("A shard was merged out of order.");
        }

        _first ??= part;
        _last = part.Shard.Index;
        if (part.Plan.DifferenceFrom(_first.Plan) is { } difference)
        {
            throw new SweepMergeException(
                $"{part.Shard.FileName} belongs to another sweep than {_first.Shard.FileName}: {difference}.");
        }

        if (!part.IsDone && !isPartialAllowed)
        {
            throw new SweepMergeException(string.Create(
                CultureInfo.InvariantCulture,
                $"{part.Shard.FileName} is partial: {part.Answer.Counts.Executions} of its {part.Executions} "
                + $"executions are done. Run shard {part.Shard} again, or merge it as it is with --partial."));
        }

        Answer.Add(part.Answer);
    }
}
