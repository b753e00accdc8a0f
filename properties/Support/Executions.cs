using System.Runtime.CompilerServices;
using FsCheck;
using FsCheck.Fluent;
using Vigil.Sim.Harness;
using Vigil.Sim.Suites;
using Vigil.Tests.Support;

namespace Vigil.Properties.Support;

/// <summary>The executions of a <see cref="Case"/>, and what must hold in them.</summary>
/// <remarks>
/// They run when they are converted to a <see cref="Property"/>. The first check that fails is reported. An execution
/// that crashes or doesn't end always fails.
/// </remarks>
internal sealed class Executions(CaseRunner runner)
{
    private readonly List<Func<SuiteRun, IEnumerable<Finding>>> _checks = [];
    private readonly List<Func<ExecutionHistory, Violation?>> _ownChecks = [];
    private readonly List<Share> _shares = [];
    private int _pairPercent;

    /// <summary>Runs and checks the executions.</summary>
    public static implicit operator Property(Executions executions) => executions.ToProperty();

    /// <summary>Requires a predicate of the history of each execution.</summary>
    /// <param name="name">The name of the check in reports: one word that the oracle doesn't use.</param>
    /// <param name="holds">The predicate.</param>
    /// <param name="text">The source code of the predicate, which the compiler supplies.</param>
    public Executions Check(
        string name, Func<ExecutionHistory, bool> holds, [CallerArgumentExpression(nameof(holds))] string text = "")
    {
        if (IsOfOracle(name))
        {
            throw new ArgumentException($"The oracle has a check named {name}. Choose another name.", nameof(name));
        }

        // An exception is another failure, so that shrinking doesn't replace one with the other.
        var (isFalse, throws) = (new Law(name, guarantee: ""), new Law($"{name}Throws", guarantee: ""));
        _checks.Add(run => FindingsOf(run, isFalse, throws));
        _ownChecks.Add(history =>
        {
            try
            {
                return holds(history) ? null : new Violation(isFalse, $"This is false: {text}");
            }
            catch (Exception thrown)
            {
                return new Violation(throws, ExceptionText.Of(thrown));
            }
        });
        return this;
    }

    /// <summary>Requires a guarantee of each history. The oracle describes a violation, with its place.</summary>
    public Executions Check(Guarantee guarantee)
    {
        _checks.Add(run => run.Report is ExecutionReport { History: var history }
            && guarantee.Check(history, hasOneMember: !runner.IsCluster).Any() ? OracleFindings(run) : []);
        return this;
    }

    /// <summary>Requires that each history agrees with the reference model: see <see cref="HistoryOracle"/>.</summary>
    /// <remarks>The checks of the servers' internal state count too.</remarks>
    public Executions CheckAgainstModel()
    {
        _checks.Add(OracleFindings);
        return this;
    }

    /// <summary>Fails the test unless a share of its cases reach a situation in any of their executions.</summary>
    /// <param name="situation">The situation in words.</param>
    /// <param name="isReached">Whether a history shows the situation.</param>
    /// <param name="percent">The minimum share; 0 for none.</param>
    /// <param name="inClusters">The minimum share of cases with several members; null for the same.</param>
    public Executions Require(
        string situation, Func<ExecutionHistory, bool> isReached, int percent = 0, int? inClusters = null)
    {
        _shares.Add(new Share(situation, isReached, runner.IsCluster ? inClusters ?? percent : percent));
        return this;
    }

    /// <summary>Requires that a share of the executions exercise each of the <see cref="FeaturePairs"/>.</summary>
    /// <remarks>It replaces the shares of <see cref="Require"/>, which describe the property's own cases.</remarks>
    public Executions RequireEveryPair(int percent)
    {
        _pairPercent = percent;
        return this;
    }

    private static bool IsOfOracle(string check) => Law.All.Any(law => law.Name == check);

    private static IEnumerable<Finding> OracleFindings(SuiteRun run) =>
        run.Findings.Where(static finding => IsOfOracle(finding.Law));

    private static IEnumerable<Finding> FindingsOf(SuiteRun run, params Law[] laws) =>
        run.Findings.Where(finding => laws.Any(law => law.Name == finding.Law));

    private Property ToProperty()
    {
        var property = PropertyRun.Current;
        _checks.Add(static run => FindingsOf(run, Law.InvariantHeld, Law.Convergence));
        var ownChecks = _ownChecks is [] ? null : new OwnChecks(
            history => _ownChecks.Select(check => check(history)).OfType<Violation>(),
            GetCommand: static () => CaseReport.ReplayCommand);

        // While FsCheck shrinks, a smaller case only counts if the same check fails.
        var only = property.FirstFailure?.Check ?? property.ExpectedCheck;
        var histories = new List<ExecutionHistory>();
        foreach (var run in runner.Run(ownChecks))
        {
            var findings = _checks.SelectMany(check => check(run));
            if (findings.FirstOrDefault(finding => only is null || finding.Law == only) is { } found)
            {
                var setup = run.Setup with { Laws = [found.Law], OwnChecks = IsOfOracle(found.Law) ? null : ownChecks };
                var failure = run with { Setup = setup };
                property.NoteFailure(found.Law, run.Steps, $"{found}");
                property.SmallestRun = failure;
                property.DescribeFailure = () => CaseReport.Write(failure, runner.Strategy);
                return false.Label($"{found}");
            }

            histories.AddRange(run.Report is ExecutionReport report ? [report.History] : []);
        }

        if (_pairPercent > 0)
        {
            histories.ForEach(CountPairs);
            return true.ToProperty();
        }

        return _shares.Where(static share => share.Percent > 0).Aggregate(
            true.ToProperty(),
            (result, share) => result.Classify(histories.Any(share.IsReached), share.Name, share.Percent));
    }

    private void CountPairs(ExecutionHistory history)
    {
        foreach (var (first, second) in FeaturePairs.Possible)
        {
            var hasBoth = history.Features.Contains(first) && history.Features.Contains(second);
            PropertyRun.Current.CountPair($"{first} with {second}", hasBoth, _pairPercent);
        }
    }
}
