using System.Diagnostics;
using System.Reflection;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Engine;

/// <summary>Tells <see cref="Simulation"/> whether its caller is an FsCheck property.</summary>
internal static class PropertyContext
{
    private const BindingFlags AnyMethod =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.Instance;

    private static readonly AsyncLocal<Func<Func<SimWorld, Task>, SimulationOptions, SimulationResult?>?> Local = new();

    /// <summary>Gets or sets the handler for the calls of <c>Check</c> in a seeded property; null elsewhere.</summary>
    public static Func<Func<SimWorld, Task>, SimulationOptions, SimulationResult?>? Check
    {
        get => Local.Value;
        set => Local.Value = value;
    }

    /// <summary>Determines whether the call stack contains FsCheck or a method with one of its attributes.</summary>
    /// <param name="caller">The name of the method that called <c>Check</c>.</param>
    public static bool IsCalledByFsCheck(string caller) => new StackTrace().GetFrames()
        .Select(static frame => frame.GetMethod()?.DeclaringType)
        .OfType<Type>()
        .Any(type => IsFromFsCheck(type) || IsNestedInProperty(type, caller));

    // After an await, the stack has only the state machine, which the compiler nests in the property's class.
    private static bool IsNestedInProperty(Type type, string caller) =>
        type.DeclaringType is { } outer && (DeclaresProperty(outer, caller) || IsNestedInProperty(outer, caller));

    private static bool DeclaresProperty(Type type, string name) => type.GetMethods(AnyMethod)
        .Where(method => method.Name == name)
        .SelectMany(static method => method.CustomAttributes)
        .Any(static attribute => IsFromFsCheck(attribute.AttributeType));

    private static bool IsFromFsCheck(Type type) => type.Namespace?.Split('.') is ["FsCheck", ..];
}
