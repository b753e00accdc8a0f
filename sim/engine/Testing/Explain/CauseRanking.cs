namespace Vigil.Sim.Engine;

/// <summary>
/// Measures how much each step contributed to a failure: how often it occurs when all choices up to that step are
/// kept and the rest are random.
/// </summary>
/// <remarks>
/// Follows Groce and Kroening's idea of explaining a failure by similar executions. It first samples prefixes at
/// equal distances, then bisects the interval with the largest increase down to a single choice.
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

    private readonly SortedDictionary<int, CausePoint> _points = [];

    /// <summary>The maximum number of executions.</summary>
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

        return new CauseReport([.. _points.Values], from, to);
    }

    private CausePoint Measure(int length)
    {
        if (_points.TryGetValue(length, out var known))
        {
            return known;
        }

        var broken = 0;
        for (var run = 0; run < RunsEach; run++)
        {
            var rest = unchecked(seed + ((ulong)length << 20) + (ulong)run);
            broken += fails(new PrefixChooser(recorded, length, rest)) ? 1 : 0;
        }

        var point = new CausePoint(length, broken, RunsEach);
        _points.Add(length, point);
        onProgress?.Invoke(_points.Count, Math.Max(_points.Count, MaxPoints));
        return point;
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
