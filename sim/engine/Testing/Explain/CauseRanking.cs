namespace Vigil.Sim.Engine;

/// <summary>
/// Measures how much each step contributed to a failure: how often it occurs when all choices up to that step are
/// kept and the rest are random.
/// </summary>
/// <remarks>
/// Follows Groce and Kroening's idea of explaining a failure by similar executions. It first samples prefixes at
/// equal distances, then bisects the interval with the largest increase down to a single choice. The largest
/// of many increases is often due to chance, so new executions must confirm it.
/// </remarks>
/// <param name="recorded">The choices of the failure.</param>
/// <param name="fails">Runs an execution; true if it fails in the same way.</param>
/// <param name="seed">The seed for the random choices; equal seeds give equal rankings.</param>
/// <param name="onProgress">Called with the number of finished prefixes and their total; null for none.</param>
internal sealed class CauseRanking(
    IReadOnlyList<Choice> recorded, Func<IChooser, bool> fails, ulong seed, Action<int, int>? onProgress = null)
{
    private const int MaxPrefixes = 40;
    private const int RunsEach = 20;
    private const int ConfirmingRuns = 40;

    private readonly SortedDictionary<int, CausePoint> _points = [];

    /// <summary>The maximum number of executions, without those that confirm the result.</summary>
    public int MaxExecutions => MaxPoints * RunsEach;

    private int MaxPoints => recorded.Count <= MaxPrefixes
        ? recorded.Count + 1
        : MaxPrefixes + 1 + (int)Math.Ceiling(Math.Log2((double)recorded.Count / MaxPrefixes));

    /// <summary>Ranks the choices.</summary>
    public CauseReport Rank()
    {
        var choices = recorded.Count;
        var intervals = Math.Max(1, Math.Min(MaxPrefixes, choices));
        for (var i = 0; i <= intervals; i++)
        {
            Measure((int)((long)choices * i / intervals));
        }

        var (from, to) = LargestRise();
        while (to.Choices - from.Choices > 1)
        {
            var middle = Measure(from.Choices + ((to.Choices - from.Choices) / 2));
            (from, to) = middle.Share - from.Share >= to.Share - middle.Share ? (from, middle) : (middle, to);
        }

        var isPromising = to.Share >= 0.75 && to.Share - from.Share >= 0.25;
        var isDecisive = false;
        if (isPromising)
        {
            from = _points[from.Choices] = Sample(from.Choices, firstRun: RunsEach, ConfirmingRuns);
            to = _points[to.Choices] = Sample(to.Choices, firstRun: RunsEach, ConfirmingRuns);

            // With these shares of 40 runs each, the 95 % intervals can't overlap.
            isDecisive = to.Share >= 0.9 && to.Share - from.Share >= 1.0 / 3;
        }

        return new CauseReport([.. _points.Values], from, to, isDecisive);
    }

    private CausePoint Measure(int length)
    {
        if (_points.TryGetValue(length, out var known))
        {
            return known;
        }

        var point = Sample(length, firstRun: 0, RunsEach);
        _points.Add(length, point);
        onProgress?.Invoke(_points.Count, Math.Max(_points.Count, MaxPoints));
        return point;
    }

    private CausePoint Sample(int length, int firstRun, int runs)
    {
        var broken = Enumerable.Range(firstRun, runs).Count(
            run => fails(new PrefixChooser(recorded, length, unchecked(seed + ((ulong)length << 20) + (ulong)run))));
        return new CausePoint(length, broken, runs);
    }

    private (CausePoint From, CausePoint To) LargestRise()
    {
        var points = _points.Values.ToArray();
        var (from, to) = (points[0], points[0]);
        for (var i = 1; i < points.Length; i++)
        {
            // A seed of random numbers is drawn whether the code uses any or not, and shares vary by chance.
            var rise = points[i].Share - points[i - 1].Share;
            var isOfSeed = points[i].Choices == 1 && recorded[0].Kind == ChoiceKind.Entropy;
            if (rise > to.Share - from.Share && !(isOfSeed && rise < 0.5))
            {
                (from, to) = (points[i - 1], points[i]);
            }
        }

        return (from, to);
    }
}
