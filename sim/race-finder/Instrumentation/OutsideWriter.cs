using dnlib.DotNet;
using dnlib.DotNet.Emit;
using Vigil.Sim.Control.Races;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Makes instrumented code also report the objects that it creates, and the operations that don't report what they
/// touch.
/// </summary>
internal sealed class OutsideWriter(Importer importer)
{
    private readonly IMethod _leaving = Find(importer, nameof(SharedAccess.Leaving));
    private readonly IMethod _returned = Find(importer, nameof(SharedAccess.Returned));
    private readonly IMethod _made = Find(importer, nameof(SharedAccess.Made));

    /// <summary>Returns a writer for one method, whose instructions must be passed in order.</summary>
    public OfMethod Of(MethodDef method) => new(this, method);

    private static IMethod Find(Importer importer, string name) =>
        importer.Import(typeof(SharedAccess).GetMethod(name));

    /// <summary>Adds the calls to one method.</summary>
    internal sealed class OfMethod(OutsideWriter writer, MethodDef method)
    {
        private readonly Addresses _addresses = new(method);

        /// <summary>Whether other threads may know the object that a constructor creates.</summary>
        private bool _isKnown = !method.IsConstructor;

        /// <summary>Adds the calls for an instruction.</summary>
        /// <param name="place">The index of the instruction.</param>
        /// <param name="isTold">Whether the field or collection that it uses is already reported.</param>
        /// <returns>The index of the last instruction that belongs to it.</returns>
        public int Write(int place, bool isTold)
        {
            var all = method.Body.Instructions;
            var instruction = all[place];
            var what = What(instruction, place, isTold);
            _isKnown |= what != Outside.Nothing
                || (instruction.Operand is IMethod { IsMethod: true } called && IsSeen(called.DeclaringType));
            if (what != Outside.Nothing)
            {
                var first = place;
                while (first > 0 && all[first - 1].OpCode.OpCodeType == OpCodeType.Prefix)
                {
                    first--;
                }

                // No instruction may follow a tail call. Without its report, later steps touch more than they do.
                var isTailCall = all.Take(first..place).Any(static prefix => prefix.OpCode.Code == Code.Tailcall);

                SharedUseWriter.Insert(all, first, [Number(what), OpCodes.Call.ToInstruction(writer._leaving)]);
                place += 2;
                if (isTailCall)
                {
                    return place;
                }

                all.Insert(++place, Number(what));
                all.Insert(++place, OpCodes.Call.ToInstruction(writer._returned));
            }

            if (instruction.OpCode.Code == Code.Newobj && instruction.Operand is IMethod { DeclaringType: var type }
                && IsOfObjects(type))
            {
                all.Insert(++place, OpCodes.Dup.ToInstruction());
                all.Insert(++place, OpCodes.Call.ToInstruction(writer._made));
            }

            return place;
        }

        private static Instruction Number(Outside what) => OpCodes.Ldc_I4.ToInstruction((int)what);

        private static bool IsSeen(ITypeDefOrRef type) =>
            InstrumentedCode.Has(type.DefinitionAssembly?.Name.String ?? "") && type.ToTypeSig() is not ArraySigBase;

        /// <summary>Whether a type is a class. In other assemblies, only generic types tell.</summary>
        private static bool IsOfObjects(ITypeDefOrRef type) => type switch
        {
            TypeDef known => !known.IsValueType,
            TypeSpec generic => generic.TypeSig is GenericInstSig { GenericType: ClassSig },
            _ => type.FullName is "System.Object" or "System.Threading.Lock" or "System.Text.StringBuilder",
        };

        private Outside What(Instruction instruction, int place, bool isTold) => instruction.OpCode.Code switch
        {
            Code.Call or Code.Callvirt or Code.Newobj when instruction.Operand is IMethod called =>
                OfCall(called, place, isTold),
            Code.Ldftn or Code.Ldvirtftn when instruction.Operand is IMethod called && IsSeen(called.DeclaringType) =>
                Outside.Nothing,
            Code.Ldftn or Code.Ldvirtftn or Code.Calli or Code.Jmp => Outside.AnythingFromNowOn,
            Code.Ldfld or Code.Ldflda or Code.Stfld or Code.Ldsfld or Code.Ldsflda or Code.Stsfld
                when instruction.Operand is IField field => OfField(field, instruction.OpCode.Code, place, isTold),
            Code.Ldobj or Code.Initobj or (>= Code.Ldind_I1 and <= Code.Ldind_Ref) => OfAddress(place, above: 0),
            Code.Stobj or Code.Stind_I or (>= Code.Stind_Ref and <= Code.Stind_R8) => OfAddress(place, above: 1),
            Code.Cpobj or Code.Cpblk or Code.Initblk or Code.Ldelema or Code.Ldelem or Code.Stelem
                or (>= Code.Ldelem_I1 and <= Code.Stelem_Ref) => Outside.Anything,
            _ => Outside.Nothing,
        };

        private Outside OfCall(IMethod called, int place, bool isTold) =>
            called.DeclaringType.ToTypeSig() is ArraySigBase ? Outside.Anything
            : IsSeen(called.DeclaringType) ? Outside.Nothing
            : KnownCalls.IsAtomic(called) ? OfAddress(place, called.MethodSig.Params.Count - 1)
            : KnownCollections.Has(called) && (isTold || called.Name == ".ctor") ? Outside.Nothing
            : KnownCalls.Of(called);

        private Outside OfAddress(int place, int above) =>
            _addresses.IsTold(place, above) ? Outside.Nothing : Outside.Anything;

        private Outside OfField(IField field, Code code, int place, bool isTold)
        {
            if (isTold)
            {
                return Outside.Nothing;
            }

            if (Addresses.IsOfValue(field) && code is Code.Ldfld or Code.Ldflda or Code.Stfld)
            {
                var above = code == Code.Stfld ? 1 : 0;
                return method.IsInstanceConstructor && !_isKnown && _addresses.IsThis(place, above)
                    ? Outside.Nothing
                    : OfAddress(place, above);
            }

            if (!IsSeen(field.DeclaringType) || SharedFields.Find(field) is not { } known)
            {
                // The public static fields of .NET never change.
                return code == Code.Ldsfld && !IsSeen(field.DeclaringType) ? Outside.Nothing : Outside.Anything;
            }

            // The use of a type's own fields in its constructor is not checked for races, and so not reported.
            return method.IsInstanceConstructor && method.DeclaringType == known.DeclaringType
                ? OfConstructor(known, code, place)
                : known.CustomAttributes.Any(static one => one.TypeFullName == typeof(ThreadStaticAttribute).FullName)
                    ? Outside.Anything
                    : Outside.Nothing;
        }

        /// <summary>
        /// Fields of an object that other threads don't know yet can't be seen by them; those of other objects can.
        /// </summary>
        private Outside OfConstructor(FieldDef field, Code code, int place) =>
            field.IsInitOnly && code is Code.Ldfld or Code.Ldsfld ? Outside.Nothing
            : !_isKnown && !field.IsStatic && _addresses.IsThis(place, above: code == Code.Stfld ? 1 : 0)
                ? Outside.Nothing
                : Outside.Anything;
    }
}
