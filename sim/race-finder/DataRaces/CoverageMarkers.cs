using dnlib.DotNet;
using dnlib.DotNet.Emit;

namespace Vigil.Sim.RaceFinder;

/// <summary>Finds the places that <see cref="ThreadCoverage"/> measures although they access no memory.</summary>
internal static class CoverageMarkers
{
    /// <summary>The marker for the start of a method; null unless it is a public method of a public class.</summary>
    public static SharedUse? OfEntry(MethodDef method, string where)
    {
        if (method is not { IsPublic: true, IsStatic: false, IsConstructor: false }
            || method.DeclaringType is not { IsPublic: true, IsValueType: false }
            || method.CustomAttributes.IsDefined("System.Runtime.CompilerServices.CompilerGeneratedAttribute"))
        {
            return null;
        }

        var parameters = string.Join(", ", method.MethodSig.Params.Select(static type => type.TypeName));
        return new SharedUse(nameof(UseKind.Marker), "the entry", UseKind.Marker, $"{where}({parameters})");
    }

    /// <summary>The marker for a call of a method that returns with a lock held; null for other instructions.</summary>
    public static SharedUse? OfLockWrapper(Instruction instruction, string where) =>
        instruction is { OpCode.Code: Code.Call or Code.Callvirt, Operand: MethodDef called }
        && called.Name == nameof(Monitor.Enter) && called.Body is { HasExceptionHandlers: false } body
        && body.Instructions.Any(static inner => ThreadSafeCalls.Use(inner, "")?.IsLock == true)
            ? new SharedUse(nameof(UseKind.Marker), ThreadSafeCalls.Lock, UseKind.Marker, where)
            : null;
}
