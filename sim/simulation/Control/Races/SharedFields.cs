using dnlib.DotNet;
using dnlib.DotNet.Emit;

namespace Vigil.Sim.Control.Races;

/// <summary>Decides which fields threads may share, and how an instruction uses them.</summary>
internal static class SharedFields
{
    /// <summary>
    /// The field that an instruction refers to, also in a generic class; null if it is in another assembly.
    /// </summary>
    public static FieldDef? Find(IField named) =>
        named as FieldDef ?? (named.DeclaringType.ScopeType as TypeDef)?.FindField(named.Name);

    /// <summary>
    /// False for fields that are written only once or belong to a single thread, for fields of structs, and for uses
    /// of an object's own fields in its constructor or its async state machine.
    /// </summary>
    public static bool MayBeShared(FieldDef field, MethodDef method) =>
        !field.IsInitOnly

        // Compiler-generated fields that hold a lambda or its object.
        && !field.Name.StartsWith("<>")
        && !field.IsLiteral
        && !field.DeclaringType.IsValueType
        && field.CustomAttributes.All(static one => one.TypeFullName != typeof(ThreadStaticAttribute).FullName)
        && !(method.IsConstructor && method.DeclaringType == field.DeclaringType)
        && !IsOfStateMachine(field.DeclaringType);

    /// <summary>Whether a type is the state machine of an async method, which nothing else uses.</summary>
    public static bool IsOfStateMachine(TypeDef type) => type.Interfaces.Any(static one =>
        one.Interface.FullName == "System.Runtime.CompilerServices.IAsyncStateMachine");

    /// <summary>How an instruction uses a field; null if it only names it.</summary>
    public static SharedUse? Use(Code code, FieldDef field, bool isVolatile, string where)
    {
        UseKind? kind = code switch
        {
            Code.Ldfld or Code.Ldsfld => isVolatile ? UseKind.AtomicRead : UseKind.Read,
            Code.Stfld or Code.Stsfld => isVolatile ? UseKind.Atomic : UseKind.Write,
            Code.Ldflda or Code.Ldsflda => UseKind.Atomic,
            _ => null,
        };
        return kind is { } known
            ? new SharedUse(field.FullName, CodeName.Of(field.DeclaringType, field.Name), known, where)
            : null;
    }
}
