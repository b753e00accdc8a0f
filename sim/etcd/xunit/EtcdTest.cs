using System.Reflection;
using Vigil.Sim.Control;
using Vigil.Sim.Coyote;
using Vigil.Sim.Engine;
using Vigil.Sim.RaceFinder;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Etcd;

/// <summary>Runs a method that has an <see cref="IEtcdProperty"/> attribute.</summary>
internal sealed class EtcdTest
{
    /// <summary>Enough for the heartbeats of three members during the longest time to settle.</summary>
    private const int MaxSteps = 1_000_000;
    private const int MaxShrinkExecutions = 600;

    private const string OtherMode = "In this test, the clock is app.Clock. Set OnMachines = true in [EtcdProperty] to "
        + "run unmodified code, such as dotnet-etcd or gRPC's ReadAllAsync.";

    private readonly Type _class;
    private readonly MethodInfo _method;
    private readonly object?[] _constructorArguments;
    private readonly IEtcdProperty _attribute;
    private readonly EtcdOptions _options;
    private readonly Func<SimEtcd, object?>[] _arguments;

    /// <exception cref="ArgumentException">The signature or an option is invalid.</exception>
    public EtcdTest(Type testClass, MethodInfo method, object?[] constructorArguments)
    {
        (_class, _method, _constructorArguments) = (testClass, method, constructorArguments);
        _attribute = method.GetCustomAttributes().OfType<IEtcdProperty>().Single();
        _options = new EtcdOptions
        {
            Members = _attribute.Members,
            Faults = _attribute.Faults,
            WeakAsEtcd = _attribute.WeakAsEtcd,
            SettleTime = TimeSpan.FromSeconds(_attribute.SettleSeconds),
        };
        _options.Validate();
        CanUseMachines = OperatingSystem.IsLinux() && CoyoteSearch.For(_attribute.Strategy) is null;
        if (_attribute.Executions < 0)
        {
            throw new ArgumentException($"Executions is {_attribute.Executions}. Set it to at least 1.");
        }

        if (method.ReturnType != typeof(Task) && method.ReturnType != typeof(Task<bool>))
        {
            throw new ArgumentException($"{method.Name} must return Task or Task<bool>. Declare it as async Task.");
        }

        _arguments = TestArguments.Of(method, [.. _attribute.Arbitraries]);
    }

    /// <summary>The full name of the test.</summary>
    public string Name => $"{_class.FullName}.{_method.Name}";

    /// <summary>False to stay in fast mode, as a test does where machines aren't supported.</summary>
    public bool CanUseMachines { get; init; }

    /// <summary>The time that shrinking may take on machines.</summary>
    public TimeSpan ShrinkTime { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The number of executions; null to derive it from the pairs of calls and faults.</summary>
    private int? Executions => _attribute.Executions > 0 ? _attribute.Executions
        : _options.Faults == EtcdFaults.None ? FaultPairs.MinSamples
        : null;

    /// <summary>Runs all executions, or one execution in the worker process of simulated machines.</summary>
    /// <returns>The summary of a test that passed.</returns>
    /// <exception cref="ControlledTestFailedException">The test failed.</exception>
    public async Task<string> CheckAsync(TestSettings settings)
    {
        if (TestSearch.IsRunning)
        {
            await RunAsync(ControlledThreads.TakeWorld());
            return "";
        }

        if (_attribute.OnMachines || settings.Load(Name) is { Place: not null })
        {
            return await CheckOnMachinesAsync(settings);
        }

        try
        {
            return CheckInFastMode(settings);
        }
        catch (SimulationFailedException failed)
        {
            // The stack trace of the assertion says more than the stack trace of the search.
            var stackTrace = StackTraces.Of(failed.Failure.Report?.Broken?.Exception);
            var failure = new ControlledTestFailedException(failed.Message, stackTrace);
            return CanUseMachines && WhyMachinesAreNeeded(failed.Failure) is { } reason
                ? await ContinueOnMachinesAsync(settings, reason, failure)
                : throw failure;
        }
    }

    /// <summary>Runs one execution.</summary>
    public async Task RunAsync(SimWorld world)
    {
        world.OtherMode = OtherMode;
        var etcd = await SimEtcd.StartAsync(world, _options);
        var arguments = Array.ConvertAll(_arguments, generate => generate(etcd));
        var instance = _method.IsStatic ? null : CreateInstance(world);
        using var disposable = instance as IDisposable;
        await _attribute.InitializeAsync(instance);
        try
        {
            var test = _method.Invoke(instance, BindingFlags.DoNotWrapExceptions, null, arguments, null) as Task
                ?? throw new InvalidOperationException($"{_method.Name} returned null instead of a task.");
            await test;
            var isFalse = _method.ReturnType == typeof(Task<bool>) && test is Task<bool> { Result: false };
            world.Check(!isFalse, "The property returned false.");
        }
        finally
        {
            await _attribute.CleanUpAsync(instance);
        }
    }

    private object? CreateInstance(SimWorld world)
    {
        const BindingFlags Flags = BindingFlags.Instance | BindingFlags.Public | BindingFlags.DoNotWrapExceptions;
        var arguments = Array.ConvertAll(_constructorArguments, value => _attribute.RedirectOutput(value, Trace));
        return Activator.CreateInstance(_class, Flags, binder: null, arguments, culture: null);

        // The output of a test goes to its trace, so that only the failing execution is shown.
        void Trace(string line) => world.Log(world.Scheduler.Current?.Process.Name ?? TestExecution.Name, line);
    }

    /// <summary>Says why a failure may be a limit of the fast mode; null if it is a failure of the test.</summary>
    private static string? WhyMachinesAreNeeded(SimulationFailure failure)
    {
        var message = failure.Message.Split(OtherMode)[0].Split('\n')[0].TrimEnd();
        var hasLeft = failure.Report is null || failure.Message.Contains(OtherMode, StringComparison.Ordinal)
            || failure.Message.Contains("code has left the simulation: ", StringComparison.Ordinal);
        return hasLeft ? message
            : failure.UnsimulatedCalls is [var call, ..] ? $"The code calls {call}, and the test failed: {message}"
            : !failure.IsDeterministic ? $"A failure didn't repeat: {message}"
            : null;
    }

    private async Task<string> ContinueOnMachinesAsync(TestSettings settings, string reason, Exception inFastMode)
    {
        var note = $"the test continued on simulated machines. {reason}";
        try
        {
            return await CheckOnMachinesAsync(settings);
        }
        catch (ControlledTestFailedException failure)
        {
            var message = $"{failure.Message}\n{FailureSections.Section("mode", note)}";
            throw new ControlledTestFailedException(message, failure.StackTrace ?? "");
        }
        catch (ControlledTestException unsupported)
        {
            var message = $"Simulated machines can't run this test either: {unsupported.Message}";
            throw new ControlledTestFailedException(
                inFastMode.Message + FailureSections.Section("mode", message), inFastMode.StackTrace ?? "");
        }
    }

    private string CheckInFastMode(TestSettings settings)
    {
        var options = new SimulationOptions
        {
            Seed = _attribute.Seed,
            GivenExecutions = Executions,
            Strategy = _attribute.Strategy,
            CreateSearch = CoyoteSearch.For(_attribute.Strategy),
            StepsMax = MaxSteps,
            ShrinkExecutionsMax = MaxShrinkExecutions,
        };
        return Testing.Simulation.Check(RunAsync, options, Name, settings, _method) is { } result
            ? $"{Name}: {result.Executions:n0} executions; "
                + string.Join("; ", result.Pairs.Concat(result.Faults.Describe())) + result.Warnings
            : $"{Name} passes with this schedule, and in a new search.";
    }

    /// <summary>Runs all executions in a worker process with simulated machines.</summary>
    public async Task<string> CheckOnMachinesAsync(TestSettings settings)
    {
        var options = new ScheduleOptions
        {
            Seed = _attribute.Seed,
            GivenExecutions = Executions,
            Strategy = _attribute.Strategy,
            Escalates = false,
            ShrinkTime = ShrinkTime,
        };
        var search = new TestSearch(options) { Settings = settings };
        var outcome = await search.RunAsync(_class.Assembly.Location, Name, Name);
        return outcome.IsSearched ? outcome.Text : throw new ControlledTestException(outcome.Text);
    }
}
