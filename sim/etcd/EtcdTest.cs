using System.Reflection;
using Vigil.Sim.Control;
using Vigil.Sim.Control.Reports;
using Vigil.Sim.Coyote;
using Vigil.Sim.Testing;
using Vigil.Sim.Testing.Hosting;
using Xunit;
using Xunit.Abstractions;

namespace Vigil.Sim.Etcd;

/// <summary>Runs a method that has an <see cref="EtcdPropertyAttribute"/>.</summary>
internal sealed class EtcdTest
{
    /// <summary>Enough for the heartbeats of three members during the longest time to settle.</summary>
    private const int MaxSteps = 1_000_000;
    private const int MaxShrinkExecutions = 600;

    private readonly Type _class;
    private readonly MethodInfo _method;
    private readonly object[] _constructorArguments;
    private readonly EtcdPropertyAttribute _attribute;
    private readonly EtcdOptions _options;
    private readonly Func<SimEtcd, object?>[] _arguments;

    /// <exception cref="ArgumentException">The signature or an option is invalid.</exception>
    public EtcdTest(Type testClass, MethodInfo method, object[] constructorArguments)
    {
        (_class, _method, _constructorArguments) = (testClass, method, constructorArguments);
        _attribute = method.GetCustomAttributes<EtcdPropertyAttribute>().Single();
        _options = new EtcdOptions
        {
            Members = _attribute.Members,
            Faults = _attribute.Faults,
            SettleTime = TimeSpan.FromSeconds(_attribute.SettleSeconds),
        };
        _options.Validate();
        if (_attribute.Executions < 1)
        {
            throw new ArgumentException($"Executions is {_attribute.Executions}. Set it to at least 1.");
        }

        if (method.ReturnType != typeof(Task) && method.ReturnType != typeof(Task<bool>))
        {
            throw new ArgumentException($"{method.Name} must return Task or Task<bool>. Declare it as async Task.");
        }

        _arguments = TestArguments.Of(method, _attribute.Arbitrary);
    }

    /// <summary>The full name of the test.</summary>
    public string Name => $"{_class.FullName}.{_method.Name}";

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

        return _attribute.OnMachines ? await CheckOnMachinesAsync(settings) : CheckInFastMode(settings);
    }

    /// <summary>Runs one execution.</summary>
    public async Task RunAsync(SimWorld world)
    {
        world.OtherMode = "In this test, the clock is app.Clock. Set OnMachines = true in [EtcdProperty] to run "
            + "unmodified code, such as dotnet-etcd or gRPC's ReadAllAsync.";
        var etcd = await SimEtcd.StartAsync(world, _options);
        var arguments = Array.ConvertAll(_arguments, generate => generate(etcd));
        var instance = _method.IsStatic ? null : CreateInstance(world);
        using var disposable = instance as IDisposable;
        var lifetime = instance as IAsyncLifetime;
        await (lifetime?.InitializeAsync() ?? Task.CompletedTask);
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
            await (lifetime?.DisposeAsync() ?? Task.CompletedTask);
        }
    }

    private object? CreateInstance(SimWorld world)
    {
        const BindingFlags Flags = BindingFlags.Instance | BindingFlags.Public | BindingFlags.DoNotWrapExceptions;
        var arguments = Array.ConvertAll(
            _constructorArguments, value => value is ITestOutputHelper ? new TraceOutput(world) : value);
        return Activator.CreateInstance(_class, Flags, binder: null, arguments, culture: null);
    }

    private string CheckInFastMode(TestSettings settings)
    {
        var options = new SimulationOptions
        {
            Seed = _attribute.Seed,
            Executions = _attribute.Executions,
            Strategy = _attribute.Strategy,
            Engine = CoyoteSearch.For(_attribute.Strategy),
            StepsMax = MaxSteps,
            ShrinkExecutionsMax = MaxShrinkExecutions,
        };
        try
        {
            return Testing.Simulation.Check(RunAsync, options, Name, settings) is { } result
                ? $"{Name}: {result.Executions:n0} executions; {string.Join("; ", result.Faults.Describe())}"
                    + (result.Incomplete is { } gap ? $"\nincomplete: {gap}" : "")
                : $"{Name} passes with this schedule.";
        }
        catch (SimulationFailedException failed)
        {
            // The stack trace of the assertion says more than the stack trace of the search.
            var cause = failed.Failure.Report?.Broken?.Exception;
            throw new ControlledTestFailedException(failed.Message, StackTraces.Of(cause));
        }
    }

    /// <summary>Runs all executions in a worker process with simulated machines.</summary>
    public async Task<string> CheckOnMachinesAsync(TestSettings settings)
    {
        var options = new ScheduleOptions
        {
            Seed = _attribute.Seed,
            Executions = _attribute.Executions,
            Strategy = _attribute.Strategy,
            Escalates = false,
            ShrinkTime = TimeSpan.FromSeconds(30),
        };
        var search = new TestSearch(options) { Settings = settings };
        var outcome = await search.RunAsync(_class.Assembly.Location, Name, Name);
        return outcome.IsSearched ? outcome.Text : throw new ControlledTestException(outcome.Text);
    }

    /// <summary>Writes the output of a test to its trace, so that only the failing execution is shown.</summary>
    private sealed class TraceOutput(SimWorld world) : ITestOutputHelper
    {
        public void WriteLine(string message) =>
            world.Log(world.Scheduler.Current?.Process.Name ?? TestExecution.Name, message);

        public void WriteLine(string format, params object[] args) => WriteLine(string.Format(null, format, args));
    }
}
