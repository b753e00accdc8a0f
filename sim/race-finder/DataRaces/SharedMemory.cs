using dnlib.DotNet;
using dnlib.DotNet.Emit;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Recognizes uses of memory that is no field of a class: elements of arrays, fields of structs, and whatever a
/// reference leads to.
/// </summary>
internal static class SharedMemory
{
    /// <summary>The <see cref="SharedUse.What"/> of elements, whose owner is their array.</summary>
    public const string Element = "element";

    /// <summary>How an instruction uses such memory; null if it does not, or if no other thread can know it.</summary>
    /// <param name="method">A method that has not been changed yet.</param>
    /// <param name="addresses">Its addresses.</param>
    /// <param name="place">The index of the instruction.</param>
    /// <returns>Creates the use from its place in the source.</returns>
    public static Func<string, SharedUse>? Use(MethodDef method, Addresses addresses, int place)
    {
        const string Array = "an element of an array", Reference = "a reference";
        var instruction = method.Body.Instructions[place];
        var (what, name, writes, above) = instruction.OpCode.Code switch
        {
            Code.Ldelem or (>= Code.Ldelem_I1 and <= Code.Ldelem_Ref) => (Element, Array, false, 1),
            Code.Ldelema => (Element, Array, true, 1),
            Code.Stelem or (>= Code.Stelem_I and <= Code.Stelem_Ref) => (Element, Array, true, 2),
            Code.Ldobj or (>= Code.Ldind_I1 and <= Code.Ldind_Ref) => (Reference, Reference, false, 0),
            Code.Stobj or Code.Stind_I or (>= Code.Stind_Ref and <= Code.Stind_R8) => (Reference, Reference, true, 1),
            (Code.Ldfld or Code.Stfld) and var code when instruction.Operand is IField field && IsOfStruct(field) => (
                field.FullName,
                $"{field.DeclaringType.Name.String.Split('`')[0]}.{field.Name.String.Trim('<').Split('>')[0]}",
                code == Code.Stfld,
                code == Code.Stfld ? 1 : 0),
            _ => ("", "", false, 0),
        };
        var kind = instruction.OpCode.Code == Code.Ldelema ? UseKind.Atomic
            : writes ? UseKind.MemoryWrite
            : UseKind.MemoryRead;

        // A read through an address that has just been taken is part of that use.
        return what.Length == 0 || addresses.IsLocal(place, above)
            || (!writes && what != Element && addresses.IsTold(place, above))
            ? null
            : where => new(what, name, kind, where);
    }

    /// <summary>The types of the values on the stack above an array; null if they are unknown.</summary>
    public static List<TypeSig>? Above(Instruction instruction, ICorLibTypes types) => instruction.OpCode.Code switch
    {
        Code.Stelem => SignatureTypes.Of((ITypeDefOrRef)instruction.Operand) is { } item ? [types.IntPtr, item] : null,
        Code.Stelem_I => [types.IntPtr, types.IntPtr],
        Code.Stelem_I1 or Code.Stelem_I2 or Code.Stelem_I4 => [types.IntPtr, types.Int32],
        Code.Stelem_I8 => [types.IntPtr, types.Int64],
        Code.Stelem_R4 => [types.IntPtr, types.Single],
        Code.Stelem_R8 => [types.IntPtr, types.Double],
        Code.Stelem_Ref => [types.IntPtr, types.Object],
        _ => [types.IntPtr],
    };

    private static bool IsOfStruct(IField field) => Addresses.IsOfValue(field)
        && SharedFields.Find(field) is var known && known?.IsInitOnly != true
        && (known is null || !SharedFields.IsOfStateMachine(known.DeclaringType));
}
