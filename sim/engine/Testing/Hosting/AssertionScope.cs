using System.Reflection;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Engine;

/// <summary>Keeps NUnit from collecting the failed assertions of all executions in the result of their test.</summary>
internal static class AssertionScope
{
    private const string IsolatedContext = "NUnit.Framework.Internal.TestExecutionContext+IsolatedContext";

    /// <summary>Returns a test whose executions each have their own results. Without NUnit, nothing changes.</summary>
    public static Func<SimWorld, Task> Isolate(Func<SimWorld, Task> test)
    {
        var nunit = Array.Find(AppDomain.CurrentDomain.GetAssemblies(), IsNUnit);
        if (nunit?.GetType(IsolatedContext) is not { } scopeType)
        {
            return test;
        }

        return world =>
        {
            // The test's tasks keep the isolated context, which flows with their execution context.
            using var scope = Activator.CreateInstance(scopeType) as IDisposable;
            return test(world);
        };

        static bool IsNUnit(Assembly assembly) => assembly.GetName().Name == "nunit.framework";
    }
}
