using System.Runtime.CompilerServices;
using FsCheck;
using FsCheck.Fluent;
using Vigil.Sim.Harness.Checks;
using Vigil.Sim.Harness.Checks.History;
using Vigil.Sim.Harness.Clusters;
using Vigil.Sim.Harness.Reports;
using Vigil.Sim.Testing;
using Vigil.Tests.Support;

namespace Vigil.Properties.Support;

/// <summary>The executions of a <see cref="Case"/>, one for each schedule.</summary>
internal sealed class Executions(Case test, IReadOnlyList<ExecutionReport> reports)
{
    /// <summary>Whether any of them reached a coverage point.</summary>
    public bool Reached(CoveragePoint point) => reports.Any(report => report.Coverage[point] > 0);

    /// <summary>Whether the history of any of them matches.</summary>
    public bool Any(Func<ExecutionHistory, bool> match) => reports.Any(report => match(report.History));

    /// <summary>Holds if a check finds nothing in any history, and the oracle finds no law broken either.</summary>
    /// <param name="check">Describes what is wrong in a history.</param>
    /// <param name="name">Supplied by the compiler: the name of the check.</param>
    public Property Pass(
        Func<ExecutionHistory, IEnumerable<string>> check,
        [CallerArgumentExpression(nameof(check))] string name = "") => FailAtFirst(reports
            .SelectMany((report, place) => check(report.History).Select(wrong => new Failure(place, name, wrong)))
            .Concat(Violations()));

    /// <summary>Holds if the oracle finds no law broken.</summary>
    public Property KeepAllLaws() => FailAtFirst(Violations());

    private IEnumerable<Failure> Violations() => reports.SelectMany(static (report, place) =>
        report.Violations.Select(violation => new Failure(place, violation.Law.Name, violation.Message)));

    /// <summary>
    /// Saves a failure in the one file of the property. FsCheck only goes on with smaller cases, so at any time that
    /// holds the smallest failure so far. A smaller case only counts if the same check fails.
    /// </summary>
    private Property FailAtFirst(IEnumerable<Failure> failures)
    {
        var property = PropertyRun.Current;
        var before = property.FirstFailure;
        var only = before?.Check ?? property.ExpectedCheck;
        if (failures.FirstOrDefault(failure => only is null || failure.Check == only) is not { } found)
        {
            return true.ToProperty();
        }

        var message = $"{found.Check}: {found.Message}";
        property.FirstFailure ??= (found.Check, test.Workload.Size);
        if (property.ExpectedCheck is not null)
        {
            return false.Label(message);
        }

        var report = reports[found.Place];
        var schedule = Schedule.Of(report, property.Bug, test.Seed + (ulong)found.Place, test.Strategy.ToString());
        var path = LawAsserts.Save(schedule, $"{property.Name}.schedule.json");
        if (before is null)
        {
            Console.Error.Write(FailureSections.Found(message, path, property.Command));
        }

        var from = property.FirstFailure.Value.Size;
        return false.Label($"{message}\n{FailureText.Write(report, schedule, from, path, Repository.Simulator)}");
    }

    /// <summary>What a check or a law says of the execution at an index.</summary>
    private sealed record Failure(int Place, string Check, string Message);
}
