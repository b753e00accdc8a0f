using System.Reflection;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>The runner for xunit 3 and 4.</summary>
internal sealed class Xunit3Runner : XunitRunner
{
    private readonly Assembly _tests;
    private readonly Assembly _core;
    private readonly object _discoverer;
    private readonly object _executor;

    /// <param name="tests">The test assembly.</param>
    /// <param name="common">xunit's interfaces.</param>
    /// <param name="core">xunit's engine.</param>
    public Xunit3Runner(Assembly tests, Assembly common, Assembly core)
        : base(tests, common, "Xunit.Sdk")
    {
        (_tests, _core) = (tests, core);
        EnterContext();
        var framework = core.GetType("Xunit.v3.RegisteredEngineConfig")?.Call("GetTestFramework", tests, null)
            ?? core.Named("Xunit.v3.ExtensibilityPointFactory").Call("GetTestFramework", tests);
        _discoverer = framework.Call("GetDiscoverer", tests);
        _executor = framework.Call("GetExecutor", tests);
    }

    /// <inheritdoc/>
    protected override List<object> Find(Type? type)
    {
        List<object> found = [];
        Func<object, ValueTask<bool>> add = test =>
        {
            found.Add(test);
            return ValueTask.FromResult(true);
        };
        EnterContext();
        var finding = _discoverer.Call("Find", add, Options("Discovery"), type is null ? null : new[] { type }, null);
        ((ValueTask)finding).AsTask().GetAwaiter().GetResult();
        return found;
    }

    /// <inheritdoc/>
    protected override object CreateCase(object testClass, MethodInfo method) => _core.Named("Xunit.v3.XunitTestCase")
        .New(
            _core.Named("Xunit.v3.XunitTestMethod").New(testClass, method, Array.Empty<object>()),
            method.Name,
            method.Name,
            false);

    /// <inheritdoc/>
    protected override Task StartAsync(Array cases, object sink)
    {
        if (_tests.GetCustomAttributes().FirstOrDefault(
            static one => one.IsA("Xunit.v3.ITestPipelineStartupAttribute")) is { } startup)
        {
            throw TestFrameworks.Needs(startup);
        }

        EnterContext();
        return ((ValueTask)_executor.Call("RunTestCases", cases, sink, Options("Execution"), null)).AsTask();
    }

    private void EnterContext() => _core.Named("Xunit.TestContext").Call("SetForInitialization", null, false, false);
}
