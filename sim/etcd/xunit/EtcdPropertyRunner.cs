using System.ComponentModel;
using System.Reflection;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Etcd;

/// <summary>Runs the tests that have an <see cref="IEtcdProperty"/>. Don't use this type in your code.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class EtcdPropertyRunner
{
    /// <summary>Runs all executions of a test.</summary>
    /// <param name="testClass">The class of the test.</param>
    /// <param name="method">The method of the test.</param>
    /// <param name="constructorArguments">The arguments for each instance of the class.</param>
    /// <returns>The summary of a test that passed.</returns>
    public static Task<string> RunAsync(Type testClass, MethodInfo method, object?[] constructorArguments)
    {
        ArgumentNullException.ThrowIfNull(method);
        return new EtcdTest(testClass, method, constructorArguments).CheckAsync(TestSettings.OfProcess());
    }
}
