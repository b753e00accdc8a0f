using System.Reflection;
using FsCheck;
using Microsoft.FSharp.Core;
using Vigil.Sim.Engine;
using Vigil.Sim.Testing;
using Arguments = Microsoft.FSharp.Collections.FSharpList<object>;

namespace Vigil.Sim.FsCheck;

/// <summary>Lets FsCheck run a property once, and handles the property's calls of <c>Check</c>.</summary>
/// <param name="property">The test method.</param>
/// <param name="executions">The number of executions of each search; null for the limits in its options.</param>
internal abstract class PropertyPass(MethodInfo property, int? executions) : IRunner
{
    private TestResult? _result;

    /// <summary>Generates inputs until one fails, and shrinks it.</summary>
    /// <param name="config">FsCheck's settings.</param>
    /// <param name="instance">The instance of the test class; null for a static method.</param>
    public TestResult Run(Config config, object? instance)
    {
        PropertyContext.Check = OnCheck;
        try
        {
            Check.Method(config.WithRunner(this), property, OptionModule.OfObj(instance));
            return _result ?? throw new InvalidOperationException("FsCheck reported no result.");
        }
        finally
        {
            PropertyContext.Check = null;
        }
    }

    /// <summary>Formats an input, without the null that FsCheck passes to a method that has no parameters.</summary>
    public string Format(Arguments input) =>
        string.Join('\n', input.Skip(property.GetParameters().Length == 0 ? 1 : 0).Select(InputText.Of));

    void IRunner.OnStartFixture(Type type)
    {
    }

    void IRunner.OnArguments(int number, Arguments input, FSharpFunc<int, FSharpFunc<Arguments, string>> log)
    {
        log.Invoke(number).Invoke(input);
        OnEvaluated(input, isShrunk: false);
    }

    void IRunner.OnShrink(Arguments input, FSharpFunc<Arguments, string> log)
    {
        log.Invoke(input);
        OnEvaluated(input, isShrunk: true);
    }

    void IRunner.OnFinished(string name, TestResult result) => _result = result;

    /// <summary>Runs in place of <c>Simulation.Check</c>.</summary>
    protected abstract SimulationResult? OnCheck(Func<SimWorld, Task> test, SimulationOptions options);

    /// <summary>Called after the property has run for a generated input, or has failed for a smaller one.</summary>
    protected abstract void OnEvaluated(Arguments input, bool isShrunk);

    /// <summary>Searches for a failing schedule, but does not shrink it.</summary>
    protected SimulationResult Search(Func<SimWorld, Task> test, SimulationOptions options, ulong seed)
    {
        var limited = executions is { } count ? options with { Executions = count, Time = null } : options;
        return Simulation.Search(limited with { Seed = seed, ShrinkExecutionsMax = 0 }, test);
    }
}
