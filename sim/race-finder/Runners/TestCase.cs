using System.Reflection;
using Vigil.Sim.Testing;

namespace Vigil.Sim.RaceFinder;

/// <summary>An unmodified test: a method, or a row of a theory.</summary>
/// <param name="Type">Its class.</param>
/// <param name="Method">Its method.</param>
/// <param name="RunAsync">
/// Runs it once as if it were the only one, with new fixtures and all that is set up and cleaned up around it. Throws
/// its failure, or an <see cref="Engine.UncontrolledException"/> if it skips itself or can't be run.
/// </param>
internal sealed record TestCase(Type Type, MethodInfo Method, Func<Task> RunAsync)
{
    /// <summary>The arguments of its class and its row; empty for none.</summary>
    public IReadOnlyList<object?> Arguments { get; init; } = [];

    /// <summary>An attribute that retries the test after a failure, which the search ignores; null for none.</summary>
    public Attribute? IgnoredRetry { get; init; }

    /// <summary>Its categories and other traits, by the names that filters know.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Traits { get; init; } = [];

    /// <summary>Whether a test starts simulated machines, and gets its arguments from the search.</summary>
    public static bool TakesWorld(MethodInfo method) =>
        (method.GetParameters() is [var only] && only.ParameterType == typeof(SimWorld))
        || ArgumentSourceAttribute.Of(method) is not null;

    /// <summary>The arguments that the framework passes to such a test. Each execution replaces them.</summary>
    public static object?[] Placeholders(MethodInfo method) => Array.ConvertAll(
        method.GetParameters(),
        static one => one.ParameterType.IsValueType ? Activator.CreateInstance(one.ParameterType) : null);
}
