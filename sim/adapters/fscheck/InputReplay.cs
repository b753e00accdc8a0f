using System.Reflection;
using FsCheck;
using Microsoft.FSharp.Collections;
using Vigil.Sim.Engine;
using Vigil.Sim.Testing;

namespace Vigil.Sim.FsCheck;

/// <summary>Leads FsCheck to a recorded input, and runs a function in place of the check that failed for it.</summary>
/// <remarks>
/// Inputs can't be serialized in general. Instead, the original input is generated again, and each check passes or
/// fails as recorded, so shrinking takes the same path even after the bug is fixed. The function runs inside the
/// property, where the objects that the test uses are not yet disposed or changed by a later input.
/// </remarks>
internal sealed class InputReplay(
    MethodInfo property,
    int? executions,
    PropertyInput recorded,
    SimulationSchedule schedule,
    Func<Func<SimWorld, Task>, SimulationOptions, SimulationFailure?> finalCheck) : PropertyPass(property, executions)
{
    private int _checks;
    private bool _hasRunFinalCheck;
    private string? _reachedInput;

    /// <summary>Gets the result of the final check; null if it passed or did not run.</summary>
    public SimulationFailure? Failure { get; private set; }

    /// <summary>Runs the property, and returns whether the final check ran with the recorded input.</summary>
    public bool TryRun(Config config, object? instance)
    {
        Run(config.WithReplay(recorded.RandomSeed, recorded.RandomGamma, recorded.Size), instance);
        return _reachedInput?.ReplaceLineEndings() == recorded.Text.ReplaceLineEndings();
    }

    /// <inheritdoc/>
    protected override SimulationResult? OnCheck(Func<SimWorld, Task> test, SimulationOptions options)
    {
        var index = Interlocked.Increment(ref _checks) - 1;
        if (index > recorded.FailedChecks[^1])
        {
            return null;
        }

        if (!recorded.FailedChecks.Contains(index))
        {
            // The rest of the property may depend on the result or the side effects of the search.
            return Search(test, options, recorded.SearchSeed) with { Failure = null };
        }

        if (index == recorded.FailedChecks[^1])
        {
            Failure = finalCheck(test, options);
            _hasRunFinalCheck = true;
        }

        // This also applies to a final check that passed, because FsCheck reports a smaller input only if it fails.
        throw new SimulationFailedException(TestFailures.Unfinished(schedule, execution: 0));
    }

    /// <inheritdoc/>
    protected override void OnEvaluated(FSharpList<object> input, bool isShrunk)
    {
        if (_hasRunFinalCheck)
        {
            _reachedInput ??= Format(input);
        }
    }
}
