using System.Reflection;

namespace Vigil.Sim.RaceFinder;

/// <summary>The runner for xunit 2.</summary>
internal sealed class Xunit2Runner : XunitRunner
{
    private readonly Assembly _execution;
    private readonly object _discoverer;
    private readonly object _executor;

    /// <param name="tests">The test assembly.</param>
    /// <param name="abstractions">xunit's interfaces.</param>
    /// <param name="execution">xunit's engine.</param>
    public Xunit2Runner(Assembly tests, Assembly abstractions, Assembly execution)
        : base(tests, abstractions, "Xunit.Abstractions")
    {
        _execution = execution;

        // Its cache would keep an earlier copy of the tests from being unloaded.
        Sdk("ExtensibilityPointFactory").Call("Dispose");
        var wrapped = Sdk("Reflector").Call("Wrap", tests);

        // This is the assembly's own framework, if it names one.
        var framework =
            Sdk("TestFrameworkProxy").New(wrapped, Proxy.Of(Interface("ISourceInformationProvider")), Sink());
        _discoverer = framework.Call("GetDiscoverer", wrapped);
        _executor = framework.Call("GetExecutor", tests.GetName());
        if (_executor.GetType() == Sdk("XunitTestFrameworkExecutor"))
        {
            _executor.Need("TestAssembly").Call("set_Assembly", WithCachedAttributes(wrapped));
        }
    }

    /// <inheritdoc/>
    protected override List<object> Find(Type? type)
    {
        List<object> found = [];
        var end = new TaskCompletionSource();
        var sink = Sink(message =>
        {
            if (message.IsA("Xunit.Abstractions.ITestCaseDiscoveryMessage"))
            {
                found.Add(message.Need("TestCase"));
            }
            else if (message.IsA("Xunit.Abstractions.IDiscoveryCompleteMessage"))
            {
                end.TrySetResult();
            }
        });
        _discoverer.Call("Find", [.. type is null ? [] : new[] { type.FullName }, false, sink, Options("Discovery")]);
        end.Task.Wait();
        return found;
    }

    /// <inheritdoc/>
    protected override object CreateCase(object testClass, MethodInfo method)
    {
        var wrapped = Sdk("Reflector").Call("Wrap", method);
        var fact = Interface("IAttributeInfo").ArrayOf(Proxy.Of(Interface("IAttributeInfo")));
        var marked = Proxy.Of(Interface("IReflectionMethodInfo"), (called, arguments) =>
            arguments is [string attribute] && attribute.StartsWith("Xunit.FactAttribute,", StringComparison.Ordinal)
                ? fact
                : called.Invoke(wrapped, arguments));
        return Sdk("XunitTestCase").New(Sink(), null, Sdk("TestMethod").New(testClass, marked), null);
    }

    /// <inheritdoc/>
    protected override Task StartAsync(Array cases, object sink)
    {
        _executor.Call("RunTests", cases, sink, Options("Execution"));
        return Task.CompletedTask;
    }

    /// <summary>Each run reads the attributes of the assembly, which takes longer than a short test.</summary>
    private object WithCachedAttributes(object assembly)
    {
        Dictionary<string, object?> attributes = [];
        return Proxy.Of(Interface("IReflectionAssemblyInfo"), (called, arguments) =>
            called.Name == "GetCustomAttributes" && arguments is [string type]
                ? attributes.GetValueOrDefault(type) ?? (attributes[type] = called.Invoke(assembly, arguments))
                : called.Invoke(assembly, arguments));
    }

    private Type Sdk(string name) => _execution.Named($"Xunit.Sdk.{name}");
}
