using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Engine.Schedules;
using Vigil.Sim.World.Workloads;

namespace Vigil.Sim.World.Failures;

/// <summary>
/// Minimizes a failing execution: first the cluster, faults, clients and steps, then the choices, while the same law
/// stays broken.
/// </summary>
/// <remarks>
/// Applies delta debugging (Zeller, Hildebrandt 2002) to the parts of the workload. The old choices don't fit a
/// changed workload, so each smaller one is tried with several schedules: the old one adapted, the simplest one, and
/// random ones. Most workloads that still fail do so with one of the first, and executions get cheaper with every
/// part removed, so all parts are tried with few schedules before any is tried with many. Deterministic and bounded
/// in executions. The only state is the smallest failure so far, so shrinking can be resumed from its result.
/// </remarks>
internal sealed class Shrinker
{
    /// <summary>The number of schedules to try for each smaller workload, by pass.</summary>
    private static readonly int[] Tries = [2, 5, 24];

    private readonly Mutants _mutants;
    private readonly string _law;
    private readonly ShrinkLimits _limits;
    private int _left;
    private int _tries;
    private ulong _seed;

    private Shrinker(Mutants mutants, ExecutionReport failure, ShrinkLimits limits)
    {
        _mutants = mutants;
        _law = failure.Violations[0].Law.Name;
        _limits = limits;
        _left = limits.ExecutionsMax;
        Smallest = failure;
    }

    private ExecutionReport Smallest { get; set; }

    /// <summary>Shrinks a report that broke a law.</summary>
    /// <returns>The smallest failing execution found, or the original one.</returns>
    /// <exception cref="OperationCanceledException">
    /// Shrinking was canceled. No partial result is returned, because it would depend on timing.
    /// </exception>
    public static ExecutionReport Shrink(
        ExecutionReport failure, Mutants mutants, int executionsMax, CancellationToken stop = default) =>
        Shrink(failure, mutants, new ShrinkLimits { ExecutionsMax = executionsMax, Stop = stop }).Smallest;

    /// <summary>Shrinks a report that broke a law.</summary>
    /// <returns>The smallest failing execution found, and whether every smaller variant of it was tried.</returns>
    public static (ExecutionReport Smallest, bool IsMinimal) Shrink(
        ExecutionReport failure, Mutants mutants, ShrinkLimits limits)
    {
        var shrinker = new Shrinker(mutants, failure, limits);
        foreach (var tries in Tries)
        {
            shrinker.ShrinkWorkload(tries);
        }

        while (shrinker.ShrinkChoices() && shrinker.ShrinkWorkload(Tries[0]))
        {
        }

        return (shrinker.Smallest, shrinker._left > 0);
    }

    private static Choice[] ChoicesOf(ExecutionReport report) =>
        [.. report.Choices.Where(choice => choice.Kind is not (ChoiceKind.Workload or ChoiceKind.Addition))];

    /// <summary>Tries all smaller variants until none of them fails.</summary>
    private bool ShrinkWorkload(int tries)
    {
        _tries = tries;
        var begin = Smallest;
        ExecutionReport before;
        do
        {
            before = Smallest;
            foreach (var part in WorkloadParts.All)
            {
                Cut(part);
            }

            foreach (var place in WorkloadParts.Places(Smallest.Workload))
            {
                Simplify(place);
            }
        }
        while (Smallest != before && _left > 0);
        return Smallest != begin;
    }

    /// <summary>Removes runs of a part's items: long ones first, and later items before earlier ones.</summary>
    private void Cut(WorkloadParts part)
    {
        for (var length = part.Count(Smallest.Workload); length > 0; length = length == 1 ? 0 : (length + 1) / 2)
        {
            for (var end = part.Count(Smallest.Workload); end > 0 && _left > 0; end -= length)
            {
                var start = Math.Max(0, end - length);
                if (part.Without(Smallest.Workload, start, end) is { } smaller)
                {
                    Fails(smaller);
                }
            }
        }
    }

    private void Simplify(Func<Workload, IEnumerable<Workload>> simpler)
    {
        for (var candidates = simpler(Smallest.Workload).GetEnumerator(); _left > 0 && candidates.MoveNext();)
        {
            if (Fails(candidates.Current))
            {
                candidates = simpler(Smallest.Workload).GetEnumerator();
            }
        }
    }

    private bool Fails(Workload workload)
    {
        var old = ChoicesOf(Smallest);
        for (var i = 0; i < _tries && _left > 0; i++)
        {
            IChooser chooser = i switch
            {
                0 => new ReplayChooser(old, isStrict: false),
                1 => new ReplayChooser([], isStrict: false),
                _ => new RandomWalk(++_seed),
            };
            if (Fails(workload, chooser))
            {
                return true;
            }
        }

        return false;
    }

    private bool Fails(Workload workload, IChooser chooser)
    {
        _limits.Stop.ThrowIfCancellationRequested();
        _left--;
        _limits.OnExecution?.Invoke();
        if (_limits.IsOver?.Invoke() == true)
        {
            _left = 0;
        }

        var report = Execution.Run(workload, new ChoiceStream(chooser), _mutants);
        if (report.Holds || report.Violations[0].Law.Name != _law)
        {
            return false;
        }

        Smallest = report;
        _limits.OnSmaller?.Invoke(report);
        return true;
    }

    private bool ShrinkChoices() => SimplerChoices.Shrink(
        () => ChoicesOf(Smallest),
        simpler => Fails(Smallest.Workload, new ReplayChooser(simpler, isStrict: false)),
        () => _left > 0);
}
