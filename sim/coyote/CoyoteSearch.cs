using System.Collections.Concurrent;
using Microsoft.Coyote;
using Vigil.Sim.Engine;
using Vigil.Sim.Strategies;
using TestReport = Microsoft.Coyote.SystematicTesting.TestReport;

namespace Vigil.Sim.Coyote;

/// <summary>A search whose executions Coyote schedules.</summary>
/// <remarks>
/// Q-learning keeps one scheduler, so it runs one execution at a time. PCT and delay bounding learn only the length of
/// the longest execution, with the same delay as <see cref="Profiled"/>. No result depends on the number of workers.
/// </remarks>
/// <param name="strategy">One of Coyote's strategies.</param>
/// <param name="estimatedLength">
/// The number of decisions over which the first execution spreads its priority changes or delays. Without an estimate,
/// Coyote would make none. Later executions use measured lengths.
/// </param>
internal sealed class CoyoteSearch(Strategy strategy, int estimatedLength = CoyoteSearch.TypicalLength) : ISearch
{
    /// <summary>The assumed <see cref="CoyoteScheduler.Length"/> of a small test.</summary>
    public const int TypicalLength = 100;

    private readonly CoyoteScheduler? _learner = strategy == Strategy.CoyoteQLearning ? new(strategy) : null;
    private readonly TestReport _report = new(Configuration.Create());

    /// <summary>The lengths of executions that have ended, but are not in <see cref="_longest"/> yet.</summary>
    private readonly Queue<int> _lengths = [];

    private readonly ConcurrentStack<CoyoteScheduler> _ended = [];

    private int _begun;
    private int _learned;
    private int _longest;

    /// <summary>Coyote's statistics for the executions that have ended.</summary>
    public CoyoteReport Report => CoyoteReport.Of(_report);

    /// <summary>Returns a function that creates a search; null if the strategy is not one of Coyote's.</summary>
    public static Func<ISearch>? For(Strategy strategy) =>
        Searches.OfCoyote.Contains(strategy) ? () => new CoyoteSearch(strategy) : null;

    /// <inheritdoc/>
    public int EndedBefore(int place) => strategy switch
    {
        Strategy.CoyoteRandom => 0,
        Strategy.CoyoteQLearning => place,
        _ => Profiled.KnownBefore(place),
    };

    /// <inheritdoc/>
    public IChooser Begin(ulong seed)
    {
        for (var known = EndedBefore(_begun++); _learned < known; _learned++)
        {
            _longest = Math.Max(_longest, _lengths.Dequeue());
        }

        // Coyote uses System.Random, whose first numbers are correlated if seeds are consecutive.
        var coyote = _learner ?? new CoyoteScheduler(strategy, _ended.TryPop(out var ended) ? ended : null);
        coyote.Begin(RandomWalk.At(~seed, 0, int.MaxValue), _longest > 0 ? _longest : estimatedLength);
        return new CoyoteChooser(coyote, seed);
    }

    /// <inheritdoc/>
    public void End(IChooser chooser, IReadOnlyList<Choice> choices)
    {
        var ended = (CoyoteChooser)chooser;
        ended.Coyote.AddTo(_report, ended.Concurrency);
        if (_learner is null)
        {
            _ended.Push(ended.Coyote);
        }

        if (strategy != Strategy.CoyoteRandom)
        {
            _lengths.Enqueue(ended.Coyote.Length);
        }
    }
}
