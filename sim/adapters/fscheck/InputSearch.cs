using System.Collections.Concurrent;
using System.Reflection;
using FsCheck;
using Microsoft.FSharp.Collections;
using Vigil.Sim.Engine;
using Vigil.Sim.Testing;

namespace Vigil.Sim.FsCheck;

/// <summary>Finds and shrinks a failing input, and records the path to it for <see cref="InputReplay"/>.</summary>
internal sealed class InputSearch(MethodInfo property, int? executions, ulong seed, Action<string> announce)
    : PropertyPass(property, executions)
{
    private readonly ConcurrentDictionary<Exception, int> _failedChecks = new();
    private ulong _searchSeed = seed;
    private ulong _seedOfInput = seed;
    private bool _hasRunaway;
    private int _checks;
    private int _firstCheckOfInput;
    private int _firstCheckOfNextInput;

    /// <summary>Gets the results of the cases that the property runs without <c>Check</c>.</summary>
    public ShrinkPath Cases { get; init; } = new(recorded: []);

    /// <summary>Gets the seed of the schedules of the input that is running.</summary>
    public ulong SearchSeed => _searchSeed;

    /// <summary>Gets or sets a function that describes the failure of the input that is running.</summary>
    public Func<string>? DescribeCurrent { get; set; }

    /// <summary>Gets the value that the last failing input gave <see cref="DescribeCurrent"/>.</summary>
    public Func<string>? DescribeFinal { get; private set; }

    /// <summary>Finds the failed check that caused an exception; null if it has another cause.</summary>
    public SimulationFailedException? FindCheck(Exception? exception) => exception switch
    {
        null => null,
        SimulationFailedException check when _failedChecks.ContainsKey(check) => check,
        _ => FindCheck(exception.InnerException),
    };

    /// <summary>Describes how to reach the final input and its failed check again.</summary>
    /// <param name="result">FsCheck's result.</param>
    /// <param name="check">The check that failed for the final input; null if the failure has another cause.</param>
    public PropertyInput Record(TestResult.Failed result, SimulationFailedException? check)
    {
        var (shrunk, random, size) = (result.Item3, result.Item6, result.Item7);
        if (check is null)
        {
            return new PropertyInput(Format(shrunk), random.Seed, random.Gamma, size, _seedOfInput, Cases.Failed);
        }

        var path =
            from index in _failedChecks.Values
            where index >= _firstCheckOfInput && index <= _failedChecks[check]
            orderby index
            select index - _firstCheckOfInput;
        return new PropertyInput(Format(shrunk), random.Seed, random.Gamma, size, _searchSeed, [.. path]);
    }

    /// <inheritdoc/>
    protected override SimulationResult OnCheck(Func<SimWorld, Task> test, SimulationOptions options)
    {
        var index = Interlocked.Increment(ref _checks) - 1;

        // Each further runaway would take as long, so the remaining smaller inputs pass without an execution.
        var skipped = new CancellationToken(canceled: true);
        var result = Search(test, _hasRunaway ? options with { Stop = skipped } : options, _searchSeed);
        if (result.Failure is not { } failure)
        {
            return result;
        }

        _hasRunaway = failure.Report is null or { IsRunaway: true };
        if (_failedChecks.IsEmpty)
        {
            announce(failure.Message);
        }
        else if (_hasRunaway)
        {
            return result with { Failure = null };
        }

        var exception = new SimulationFailedException(failure);
        _failedChecks[exception] = index;
        throw exception;
    }

    /// <inheritdoc/>
    protected override void OnEvaluated(FSharpList<object> input, bool isShrunk)
    {
        DescribeFinal = DescribeCurrent;
        DescribeCurrent = null;
        if (isShrunk)
        {
            return;
        }

        Cases.EndGeneratedInput();
        _seedOfInput = _searchSeed;
        _firstCheckOfInput = _firstCheckOfNextInput;
        _firstCheckOfNextInput = _checks;

        // Each generated input gets new schedules. A failing one keeps its schedules while it is shrunk.
        if (!_failedChecks.Values.Any(index => index >= _firstCheckOfInput))
        {
            _searchSeed = StepId.Mix(_searchSeed, (ulong)_checks);
        }
    }
}
