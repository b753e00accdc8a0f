using System.Reflection;
using Vigil.Sim.Testing;

namespace Vigil.Sim.RaceFinder;

/// <summary>Marks a type of parameter for which another package creates the arguments of each execution.</summary>
[AttributeUsage(AttributeTargets.Class)]
internal abstract class ArgumentSourceAttribute : Attribute
{
    /// <summary>Finds the source of a test's arguments; null for none.</summary>
    public static ArgumentSourceAttribute? Of(MethodInfo test) => test.GetParameters()
        .Select(static parameter => parameter.ParameterType.GetCustomAttribute<ArgumentSourceAttribute>())
        .FirstOrDefault(source => source?.Serves(test) == true);

    /// <summary>Returns false for a test whose own attribute creates its arguments.</summary>
    public abstract bool Serves(MethodInfo test);

    /// <summary>Creates all arguments of a test.</summary>
    public abstract Task<object?[]> CreateAsync(SimWorld world, MethodInfo test);
}
