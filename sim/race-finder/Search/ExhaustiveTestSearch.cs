using System.Runtime.ExceptionServices;
using Vigil.Sim.Engine;
using Vigil.Sim.Testing;

namespace Vigil.Sim.RaceFinder;

/// <summary>Runs a test under all schedules, or under one of each class of equivalent schedules.</summary>
internal static class ExhaustiveTestSearch
{
    /// <summary>Runs the schedules.</summary>
    /// <param name="options">The maximum number of executions, and the progress callback.</param>
    /// <param name="test">The test.</param>
    /// <param name="reduces">False to include equivalent schedules.</param>
    /// <param name="continuesAfterFailure">False to stop at the first failure and shrink it.</param>
    public static (SimulationResult Result, AllSchedules All) Run(
        SimulationOptions options, Func<SimWorld, Task> test, bool reduces, bool continuesAfterFailure)
    {
        // The first execution runs static initializers, and so touches more than any other. It is not counted.
        Simulation.Search(
            options with { Executions = 1, ShrinkExecutionsMax = 0, OnProgress = null },
            test,
            static tally => tally.Run(new Steps(new ChoiceStream(new ReplayChooser([], isStrict: false))), 0));
        ExhaustResult? all = null;
        var ends = new SortedSet<string>(StringComparer.Ordinal);
        var result = Simulation.Search(
            options with { ShrinkExecutionsMax = continuesAfterFailure ? 0 : options.ShrinkExecutionsMax },
            test,
            tally => all = Exhaustion.Run(
                choices =>
                {
                    var steps = new Steps(choices);
                    var report = tally.Run(steps, 0);
                    steps.ThrowIfEnded();
                    ends.Add(report.Broken?.Message ?? "");
                    return (report.Class, report.Broken?.Message);
                },
                options.Executions,
                stopsAtFailure: !continuesAfterFailure,
                reduces: reduces));
        return (result, all is null
            ? new AllSchedules(result.Executions, 0, 0, IsComplete: false, [.. ends])
            : new AllSchedules(all.Executions, all.Classes.Count, all.Redundant, all.IsComplete, [.. ends]));
    }

    /// <summary>
    /// Lets the exhaustive search choose the order of steps. Threads may switch at each lock and field, and every
    /// other choice is the simplest.
    /// </summary>
    private sealed class Steps(ChoiceStream order) : IChooser
    {
        /// <summary>The search's own exception, which must not be thrown on a thread of the test.</summary>
        private ExceptionDispatchInfo? _end;

        public bool HasEnded => _end is not null;

        public int Choose(ChoiceKind kind, string site, int bound) =>
            Chance.IsStop(site) ? bound - 1 : 0;

        public int ChooseStep(ReadOnlySpan<Step> enabled)
        {
            try
            {
                if (_end is null)
                {
                    return order.NextStep(enabled);
                }
            }
            catch (Exception end)
            {
                _end = ExceptionDispatchInfo.Capture(end);
            }

            return 0;
        }

        public void Taken(Step step, IReadOnlyList<Footprint> touched)
        {
            try
            {
                if (_end is null)
                {
                    order.Taken(step, touched);
                }
            }
            catch (RedundantException end)
            {
                _end = ExceptionDispatchInfo.Capture(end);
            }
        }

        public void Left(Step step)
        {
            if (_end is null)
            {
                order.Left(step);
            }
        }

        /// <summary>Rethrows the exception with which the search abandoned the execution, if it did.</summary>
        public void ThrowIfEnded() => _end?.Throw();
    }
}
