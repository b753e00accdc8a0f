using dnlib.DotNet;
using dnlib.DotNet.Emit;

namespace Vigil.Sim.RaceFinder;

/// <summary>Decides which fields threads may share, and how an instruction uses them.</summary>
internal static class SharedFields
{
    /// <summary>F#'s reference cell. Its callers report its accesses, so that reports show their lines.</summary>
    public const string ReferenceCell = "Microsoft.FSharp.Core.FSharpRef`1";

    /// <summary>
    /// The field that an instruction refers to, also in a generic class; null if its assembly is missing.
    /// </summary>
    public static FieldDef? Find(IField named) =>
        named as FieldDef ?? named.DeclaringType.ScopeType?.ResolveTypeDef()?.FindField(named.Name);

    /// <summary>The field of an F# reference cell that a call reads or writes; null for any other call.</summary>
    public static FieldDef? OfReferenceCell(IMethod called) =>
        called.Name.String is "get_Value" or "set_Value" or "get_contents" or "set_contents"
        && called.DeclaringType.ScopeType is { FullName: ReferenceCell } cell
            ? cell.ResolveTypeDef()?.Fields.FirstOrDefault()
            : null;

    /// <summary>
    /// The fields that are not declared read-only, but that only constructors can write. F# emits most fields so.
    /// </summary>
    public static HashSet<FieldDef> EffectivelyReadOnly(ModuleDef module)
    {
        var fields = module.GetTypes().SelectMany(static type => type.Fields)
            .Where(static field => !field.IsStatic)
            .Where(static field => field.IsPrivate || field.IsAssembly || field.DeclaringType.IsNestedAssembly)
            .ToHashSet();
        foreach (var method in module.GetTypes().SelectMany(static type => type.Methods))
        {
            foreach (var instruction in method.Body?.Instructions ?? [])
            {
                if (instruction is { OpCode.Code: Code.Stfld or Code.Ldflda, Operand: IField named }
                    && Find(named) is { } field
                    && !(method.IsConstructor && method.DeclaringType == field.DeclaringType))
                {
                    fields.Remove(field);
                }
            }
        }

        return fields;
    }

    /// <summary>
    /// False for fields that are written only once or belong to a single thread, for fields of structs, and for uses
    /// of an object's own fields in its constructor or its async state machine.
    /// </summary>
    public static bool MayBeShared(FieldDef field, MethodDef method) =>
        !field.IsInitOnly

        // Compiler-generated fields that hold a lambda or its object.
        && !field.Name.StartsWith("<>")
        && !field.IsLiteral
        && !field.HasFieldRVA
        && (field.IsStatic || !field.DeclaringType.IsValueType)
        && field.CustomAttributes.All(static one => one.TypeFullName != typeof(ThreadStaticAttribute).FullName)
        && !(method.IsConstructor && method.DeclaringType == field.DeclaringType)
        && !IsOfStateMachine(field.DeclaringType);

    /// <summary>Whether a type is the state machine of an async method, which nothing else uses.</summary>
    public static bool IsOfStateMachine(TypeDef type) => type.Interfaces.Any(static one =>
        one.Interface.FullName == "System.Runtime.CompilerServices.IAsyncStateMachine");

    /// <summary>How an instruction uses the value of a field; null if it doesn't.</summary>
    public static SharedUse? Use(Code code, FieldDef field, bool isVolatile, string where)
    {
        UseKind? kind = code switch
        {
            Code.Ldfld or Code.Ldsfld => isVolatile ? UseKind.AtomicRead : UseKind.Read,
            Code.Stfld or Code.Stsfld => isVolatile ? UseKind.Atomic : UseKind.Write,
            _ => null,
        };
        return kind is { } known
            ? new SharedUse(field.FullName, CodeName.Of(field.DeclaringType, field.Name), known, where)
            {
                Field = NamesOf(field),
            }
            : null;
    }

    /// <summary>The value of <see cref="SharedUse.Field"/> for a field.</summary>
    public static (string Class, string Name) NamesOf(FieldDef field) =>
        (field.DeclaringType.ReflectionFullName, field.Name);

    /// <summary>A use of a field through its address. Without parts, the use is atomic.</summary>
    public static SharedUse UseOfAddress(FieldDef field, FieldParts? parts, string where)
    {
        var kind = parts is null ? UseKind.Atomic : parts.Writes ? UseKind.Write : UseKind.Read;
        return new SharedUse(field.FullName, CodeName.Of(field.DeclaringType, field.Name), kind, where)
        {
            Parts = parts,
        };
    }
}
