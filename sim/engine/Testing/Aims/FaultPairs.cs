using System.Globalization;

namespace Vigil.Sim.Engine;

/// <summary>
/// Plans a search of faults: it records executions without faults, tries each distinct call with each fault, and
/// samples combinations of faults.
/// </summary>
/// <remarks>
/// The three kinds of executions take turns, so that a small budget has all of them. The plan doesn't depend on the
/// budget or on real time.
/// </remarks>
internal sealed class FaultPairs
{
    /// <summary>The fewest sampled executions of a complete search.</summary>
    public const int MinSamples = 200;

    /// <summary>Bounds the search of a test whose calls keep differing.</summary>
    private const int MaxExecutions = 5000;

    /// <summary>The executions without faults. Each has other inputs, and so other calls.</summary>
    private const int Recordings = 3;

    /// <summary>How often each pair is tried, at other occurrences of its call and with other durations.</summary>
    private const int Rounds = 3;

    /// <summary>After this many executions in which its call didn't occur, a pair is given up.</summary>
    private const int MaxMisses = 5;

    private const int ExecutionsPerSample = 4;
    private const int MaxListed = 3;

    private readonly OrderedDictionary<(string Call, int Fault), Pair> _pairs = [];

    /// <summary>The numbers of each call in the executions without faults, in ascending order.</summary>
    private readonly Dictionary<string, List<int>> _counts = new(StringComparer.Ordinal);
    private IReadOnlyList<string> _faults = [];
    private int _executions;
    private int _recordings;
    private int _samples;

    /// <summary>Whether the test aims faults.</summary>
    public bool IsUsed => _executions > 0;

    /// <summary>Whether the default budget is spent.</summary>
    public bool IsComplete =>
        _executions >= MaxExecutions || (_samples >= MinSamples && !_pairs.Values.Any(static pair => pair.IsOpen));

    /// <summary>Plans the next execution.</summary>
    public FaultAim Next()
    {
        if (_executions % ExecutionsPerSample == 1)
        {
            return FaultAim.Sample;
        }

        if (_recordings < Recordings && _executions >= _recordings * Recordings)
        {
            return FaultAim.Recording;
        }

        var open = _pairs.Values.Where(static pair => pair.IsOpen);
        return open.MinBy(static pair => (pair.Hits + pair.Misses, pair.Fault)) is not { } next
            ? FaultAim.Sample
            : new FaultAim
            {
                Call = next.Call,
                Fault = next.Fault,
                Round = next.Hits,
                Occurrence = next.Hits == 0 ? 1 : DrawOccurrence(next),
            };
    }

    /// <summary>Learns from an execution.</summary>
    /// <param name="aim">Its plan.</param>
    /// <param name="aiming">Its calls; null if it aimed no faults.</param>
    public void Add(FaultAim aim, RecordedCalls? aiming)
    {
        if (aiming is null && !IsUsed)
        {
            return;
        }

        _executions++;
        _samples += aim.IsSampled ? 1 : 0;
        _recordings += aim == FaultAim.Recording ? 1 : 0;
        _faults = aiming?.Faults ?? _faults;
        foreach (var (call, (count, faults)) in aiming?.Calls.AsEnumerable() ?? [])
        {
            foreach (var fault in Enumerable.Range(0, _faults.Count).Where(fault => (faults >> fault & 1) == 1))
            {
                _pairs.TryAdd((call, fault), new Pair(call, fault));
            }

            if (aiming is { HasHit: false })
            {
                _counts.TryAdd(call, []);
                _counts[call].Add(count);
                _counts[call].Sort();
            }
        }

        if (aim.Call is { } aimed)
        {
            _pairs[(aimed, aim.Fault)].Count(aim.Occurrence, isHit: aiming?.HasHit == true);
        }
    }

    /// <summary>Says which pairs were tried, as a clause of a result line; nothing if there are none.</summary>
    public IEnumerable<string> Describe()
    {
        var untried = _pairs.Values.Where(static pair => pair.Hits == 0).ToList();
        var listed = string.Join(", ", untried.Take(MaxListed).Select(pair => $"{_faults[pair.Fault]} {pair.Call}"));
        var more = untried.Count > MaxListed ? $" and {untried.Count - MaxListed} more" : "";
        var tried = string.Create(
            CultureInfo.InvariantCulture,
            $"tried {_pairs.Count - untried.Count:n0} of {_pairs.Count:n0} pairs of a call and a fault");
        return _pairs.Count == 0 ? [] : [untried is [] ? tried : $"{tried} (not tried: {listed}{more})"];
    }

    /// <summary>Draws from the median number of calls. Most executions lack the later calls of a burst.</summary>
    private int DrawOccurrence(Pair pair)
    {
        var usual = _counts.TryGetValue(pair.Call, out var counts) ? counts[counts.Count / 2] : 1;
        return 1 + (int)(StepId.Mix(1, (ulong)_executions) % (ulong)Math.Min(usual, pair.MaxOccurrence));
    }

    private sealed class Pair(string call, int fault)
    {
        public string Call => call;

        public int Fault => fault;

        /// <summary>The last occurrence to aim at. It decreases after each miss.</summary>
        public int MaxOccurrence { get; private set; } = int.MaxValue;

        public int Hits { get; private set; }

        public int Misses { get; private set; }

        public bool IsOpen => Hits < Rounds && Misses < MaxMisses;

        public void Count(int occurrence, bool isHit)
        {
            Hits += isHit ? 1 : 0;
            Misses += isHit ? 0 : 1;
            MaxOccurrence = isHit ? MaxOccurrence : Math.Max(1, occurrence / 2);
        }
    }
}
