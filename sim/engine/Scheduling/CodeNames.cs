using System.Diagnostics;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Vigil.Sim.Engine;

/// <summary>
/// Names code as its author wrote it: by the method, not by the types that the compiler made from it.
/// </summary>
internal static class CodeNames
{
    private static readonly string? FrameworkFolder = Path.GetDirectoryName(typeof(object).Assembly.Location);

    /// <summary>Weak references, so that assemblies can be unloaded.</summary>
    private static readonly ConditionalWeakTable<Assembly, StrongBox<bool>> OfFramework = [];

    /// <summary>Whether the assembly with a name is the engine or the race finder.</summary>
    public static bool IsSimulator(string? assembly) => assembly is "Vigil.Simulation.Engine" or "Vigil.Simulation";

    /// <summary>The method of a state machine or a lambda: <c>LockService.Acquire</c>.</summary>
    public static string Of(MethodBase method)
    {
        var type = method.DeclaringType;
        return type is null ? method.Name
            : IsFSharpClosure(type) ? OfFSharpClosure(type)
            : IsGenerated(type.Name) ? Of(type, Inner(method.Name))
            : $"{Plain(type.Name)}.{Inner(method.Name)}";
    }

    /// <summary>The method from which a state machine was generated.</summary>
    public static string Of(Type stateMachine) =>
        IsFSharpClosure(stateMachine) ? OfFSharpClosure(stateMachine) : Of(stateMachine, "");

    /// <summary>Whether F# generated a type for a closure. Its name ends with a line, as in <c>add@12-1</c>.</summary>
    public static bool IsFSharpClosure(Type? type) => type?.Name.Contains('@') == true;

    private static string OfFSharpClosure(Type closure)
    {
        var binding = closure.Name.StartsWith("Pipe #", StringComparison.Ordinal) ? "fun" : closure.Name.Split('@')[0];
        return closure.DeclaringType is { } module ? $"{Plain(module.Name).TrimStart('$')}.{binding}" : binding;
    }

    /// <param name="generated">A type that the compiler generated.</param>
    /// <param name="method">The method for which it was generated, if the type's own name does not contain it.</param>
    private static string Of(Type generated, string method)
    {
        var name = Inner(generated.Name) is { Length: > 0 } inner ? inner : method;
        var outer = generated.DeclaringType;
        for (; outer is not null && IsGenerated(outer.Name); outer = outer.DeclaringType)
        {
            // A local function or a lambda that captures is in a generated class too.
            name = name.Length == 0 ? Inner(outer.Name) : name;
        }

        return outer is null ? name : $"{Plain(outer.Name)}.{name.Replace('-', '.')}";
    }

    /// <summary>The async method that a step resumes; empty when it resumes none.</summary>
    public static string OfContinuation(object? state)
    {
        // An await posts its method's MoveNext as a delegate on the box of the state machine; a yield posts the box.
        var box = (state is Delegate next ? next.Target : state)?.GetType();
        var machine = box?.GenericTypeArguments.LastOrDefault(
            static argument => argument.IsAssignableTo(typeof(IAsyncStateMachine)));
        return machine is null ? "" : Of(machine);
    }

    /// <summary>The innermost async method that runs on a stack; empty when there is none.</summary>
    public static string Trail(StackTrace stack) =>
        Array.Find(
            stack.GetFrames(),
            static frame => frame.GetMethod() is { Name: "MoveNext", DeclaringType: { } type }
                && IsGenerated(type.Name))
            ?.GetMethod() is { } method
            ? Of(method)
            : "";

    /// <summary>
    /// The innermost method outside .NET and the simulation that threw an exception or that it passed through; empty
    /// when there is none.
    /// </summary>
    public static string OfThrow(Exception failure)
    {
        var frames = new StackTrace(failure, fNeedFileInfo: false).GetFrames();
        return Array.Find(frames, IsOfTest)?.GetMethod() is { } method
            ? Of(method)
            : "";
    }

    /// <summary>True for the code of the scheduler and the network.</summary>
    public static bool IsOfSimulation(MethodBase method) =>
        method.DeclaringType?.Namespace?.StartsWith("Vigil.Sim.Engine", StringComparison.Ordinal) == true;

    /// <summary>True for code of .NET's base library. Packages are not part of it, whatever they are named.</summary>
    public static bool IsOfFramework(MethodBase? method) =>
        method?.DeclaringType is not { } type || IsOfFramework(type);

    /// <summary>The same for a type.</summary>
    public static bool IsOfFramework(Type type) => OfFramework.GetOrAdd(
        type.Assembly,
        static assembly => new StrongBox<bool>(Path.GetDirectoryName(assembly.Location) == FrameworkFolder)).Value;

    private static bool IsOfTest(StackFrame frame) =>
        frame.GetMethod() is { } method && !IsOfFramework(method) && !IsOfSimulation(method);

    private static bool IsGenerated(string name) => name.StartsWith('<');

    private static string Plain(string name) => name.Split('`')[0];

    /// <summary>The text in the innermost pair of angle brackets, where the compiler puts the original name.</summary>
    private static string Inner(string name)
    {
        var end = name.IndexOf('>');
        var start = end < 0 ? -1 : name.LastIndexOf('<', end);
        return start < 0 ? name : name[(start + 1)..end];
    }
}
