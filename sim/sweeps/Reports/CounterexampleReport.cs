using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.ModelChecker;
using Vigil.Sim.Suites;
using static Vigil.Sim.Engine.FailureSections;

namespace Vigil.Sim.Sweeps;

/// <summary>Saves and describes a counterexample of the model checker, which needs no shrinking.</summary>
internal static class CounterexampleReport
{
    /// <summary>Replays a counterexample on new objects, and saves it as a schedule.</summary>
    /// <exception cref="NotDeterministicException">The path doesn't lead to the same violation again.</exception>
    /// <returns>The schedule and the report.</returns>
    public static (Schedule Schedule, string Report) Report(
        this SuiteFailures failures, IStateScope scope, Counterexample found, ActiveMutant mutant = default)
    {
        failures.Announce(Section("found", $"{found.Violation}"));
        var setup = new Setup(SuiteCatalog.States) { Scope = scope.Name, Mutant = mutant };
        var run = setup.Run(new SiteChooser(found.Choices));
        if (run.Failure?.Law != found.Violation.Property)
        {
            throw new NotDeterministicException(
                0, $"the state hash of {scope.Name} misses something that leads to {found.Violation}");
        }

        var schedule = Schedule.Of(run, seed: 0, Counterexample.Strategy);
        var path = failures.Save(schedule.FileName, schedule.Write());
        var report = Section("BROKEN", FailureText.Violations(run).Single())
            + "\n"
            + Section("bounds", scope.Bounds)
            + Section("actions", $"{run.Steps}")
            + FailureText.Details(run, schedule)
            + (path is null ? "" : FailureText.Commands(path, failures.Program));
        return (schedule, report);
    }
}
