using dnlib.DotNet;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// What calls to code that is not instrumented touch. Calls that are not known here may touch anything.
/// </summary>
internal static class KnownCalls
{
    private const string Threading = "System.Threading.";

    private const string Compiler = "System.Runtime.CompilerServices.";

    /// <summary>Types whose objects never change.</summary>
    private static readonly HashSet<string> Values = new(StringComparer.Ordinal)
    {
        "System.DateTime", "System.DateTimeOffset", "System.Decimal", "System.Guid", "System.Math", "System.String",
        "System.TimeSpan", "System.Nullable`1", "System.Index", "System.Range",
        $"{Compiler}DefaultInterpolatedStringHandler",
    };

    /// <summary>Calls that the hooks report when they take effect.</summary>
    private static readonly HashSet<string> Hooked = new(StringComparer.Ordinal)
    {
        $"{Threading}Monitor::Enter", $"{Threading}Monitor::Exit", $"{Threading}Monitor::Wait",
        $"{Threading}Monitor::Pulse", $"{Threading}Monitor::PulseAll",
        $"{Threading}Lock::.ctor", $"{Threading}Lock::Enter", $"{Threading}Lock::EnterScope", $"{Threading}Lock::Exit",
        $"{Threading}Lock/Scope::Dispose",
        $"{Threading}Thread::.ctor", $"{Threading}Thread::Start", $"{Threading}Thread::Join",
        $"{Threading}Thread::Sleep", $"{Threading}Thread::Yield", $"{Threading}Thread::set_IsBackground",
        $"{Threading}Thread::set_Name",
    };

    /// <summary>Calls at the beginning and end of an async method that affect nothing else.</summary>
    private static readonly HashSet<string> OwnOfMethods = new(StringComparer.Ordinal)
    {
        "Create", "Start", "SetStateMachine",
    };

    private static readonly HashSet<string> OfTasks = new(StringComparer.Ordinal)
    {
        $"{Threading}CancellationToken", $"{Threading}CancellationTokenRegistration",
        $"{Threading}CancellationTokenSource", $"{Threading}SemaphoreSlim",
    };

    private static readonly string[] Delegates =
    [
        "System.Action", "System.Comparison`1", "System.EventHandler", "System.Func`", "System.Predicate`1",
        $"{Threading}ParameterizedThreadStart", $"{Threading}ThreadStart", $"{Threading}TimerCallback",
    ];

    /// <summary>Parts of .NET that return code which is called later, or that can access anything.</summary>
    private static readonly string[] Unbounded =
    [
        "System.Reflection", "System.Linq.Expressions", "System.Runtime.InteropServices.Marshal",
        "System.Runtime.Loader",
    ];

    /// <summary>What a call touches.</summary>
    /// <param name="called">The method, in an assembly that is not instrumented.</param>
    public static Outside Of(IMethod called)
    {
        var type = called.DeclaringType.ScopeType?.FullName ?? "";
        var name = called.Name.String;
        if (!IsOfDotNet(called.DeclaringType)
            || Array.Exists(Unbounded, one => type.StartsWith(one, StringComparison.Ordinal))
            || IsDelegate(called.MethodSig.RetType))
        {
            return called.DeclaringType.DefinitionAssembly?.Name == "xunit.assert"
                ? Outside.Anything
                : Outside.AnythingFromNowOn;
        }

        return Hooked.Contains($"{type}::{name}")
            || (type == "System.Object" && name is ".ctor" or "GetType" or "ReferenceEquals")
            || (IsDelegate(type) && name is ".ctor" or "Invoke")
            || (IsBuilder(type) && OwnOfMethods.Contains(name))
            || (IsOfValues(type) && HasValuesAlone(called))
            || (type.EndsWith("Exception", StringComparison.Ordinal) && name == ".ctor" && HasValuesAlone(called))
                ? Outside.Nothing
            : IsOfTasks(type) && !called.MethodSig.Params.Any(static one => IsSequence(one)) ? Outside.Tasks
            : Outside.Anything;
    }

    /// <summary>Whether a call only accesses the value whose address it is given.</summary>
    public static bool IsAtomic(IMethod called) =>
        called.DeclaringType.FullName is $"{Threading}Interlocked" or $"{Threading}Volatile";

    private static bool IsOfDotNet(ITypeDefOrRef type) =>
        type.DefinitionAssembly?.Name.String is { } assembly
        && (assembly is "netstandard" or "mscorlib" || assembly.StartsWith("System.", StringComparison.Ordinal));

    private static bool IsBuilder(string type) =>
        type.StartsWith($"{Compiler}Async", StringComparison.Ordinal)
        && type.Contains("MethodBuilder", StringComparison.Ordinal);

    private static bool IsOfTasks(string type) =>
        OfTasks.Contains(type) || IsBuilder(type)
        || type.StartsWith($"{Threading}Tasks.Task", StringComparison.Ordinal)
        || type.StartsWith($"{Threading}Tasks.ValueTask", StringComparison.Ordinal)
        || (type.StartsWith(Compiler, StringComparison.Ordinal) && type.Contains("Await", StringComparison.Ordinal));

    private static bool IsDelegate(TypeSig? type) => type?.ScopeType?.FullName is { } name && IsDelegate(name);

    private static bool IsDelegate(string type) =>
        Array.Exists(Delegates, one => type.StartsWith(one, StringComparison.Ordinal));

    private static bool IsOfValues(string type) =>
        Values.Contains(type) || type.StartsWith("System.ValueTuple", StringComparison.Ordinal)
        || type is "System.Boolean" or "System.Char" or "System.Byte" or "System.Int16" or "System.Int32"
            or "System.Int64" or "System.UInt32" or "System.UInt64" or "System.Single" or "System.Double";

    /// <summary>
    /// Whether a call involves only immutable values. A mutable object could be read by its ToString or Equals.
    /// </summary>
    private static bool HasValuesAlone(IMethod called) =>
        called.MethodSig.Params.All(static one => IsValue(one) || one is GenericSig)
        && (called.DeclaringType.TryGetGenericInstSig()?.GenericArguments.All(IsValue) ?? true)
        && ((called as MethodSpec)?.GenericInstMethodSig?.GenericArguments.All(IsValue) ?? true);

    private static bool IsValue(TypeSig type) =>
        type is not (ByRefSig or SZArraySig or ArraySig or PtrSig)
        && (type.ElementType.IsPrimitive() || IsOfValues(type.ScopeType?.FullName ?? ""));

    private static bool IsSequence(TypeSig type) =>
        type.ScopeType?.FullName.StartsWith("System.Collections.", StringComparison.Ordinal) == true;
}
