using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>Shrinks the generated input of a failure, and finds a failing schedule for each simpler input.</summary>
/// <param name="run">Runs the test under the current plan.</param>
/// <param name="isOver">Returns true when the time is up.</param>
internal sealed class InputShrinker(Func<IChooser, TestReport> run, Func<bool> isOver)
{
    /// <summary>The number of schedules to try for each candidate, by pass.</summary>
    private static readonly int[] SchedulesPerCandidate = [8, 40, 150];

    private ulong _seed;

    /// <summary>Returns the smallest failure, and leaves its plan set.</summary>
    /// <param name="found">A failure under the current plan.</param>
    public TestReport Shrink(TestReport found)
    {
        run(new ReplayChooser(found.Choices, isStrict: false));
        if (ControlledThreads.Scenario?.Inputs.Last is not { } input)
        {
            return found;
        }

        foreach (var schedules in SchedulesPerCandidate)
        {
            // A pass goes around the candidates until all of them have passed in a row.
            var (count, passed) = (input.CountCandidates(), 0);
            for (var next = 0; passed < count && !isOver();)
            {
                if (FindFailure(found, input.ChoiceFor(next % count), schedules) is { } smaller)
                {
                    (found, input) = (smaller, ControlledThreads.Scenario.Inputs.Last ?? input);
                    (next, count, passed) = (next % count, input.CountCandidates(), 0);
                }
                else
                {
                    next++;
                    passed++;
                }
            }
        }

        return found;
    }

    private TestReport? FindFailure(TestReport found, Choice candidate, int schedules)
    {
        var plan = ControlledThreads.Plan;
        ControlledThreads.Plan = plan with { Inputs = [.. plan.Inputs, candidate] };
        for (var i = 0; i < schedules && !isOver(); i++)
        {
            var report = run(i == 0 ? new SiteChooser(found.Choices) : new PausingChooser(++_seed));
            if (report.Broken?.Key == found.Broken?.Key)
            {
                return report;
            }
        }

        ControlledThreads.Plan = plan;
        return null;
    }
}
