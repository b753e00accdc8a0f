using dnlib.DotNet;
using dnlib.DotNet.Emit;

namespace Vigil.Sim.RaceFinder;

/// <summary>The base class of the controller, copied into System.Private.CoreLib.</summary>
internal sealed class ControllerClass
{
    /// <summary>The full name of the class in the runtime.</summary>
    public const string FullName = "System.Threading." + Name;

    private const string Name = "Controller";
    private const string Resource = "hooks";

    private readonly Dictionary<string, MethodDef> _hooks = new(StringComparer.Ordinal);

    private ControllerClass(FieldDef current) => Current = current;

    /// <summary>The static field with the active controller; null for none.</summary>
    public FieldDef Current { get; }

    /// <summary>A hook by its name.</summary>
    public MethodDef this[string name] => _hooks[name];

    /// <summary>Emits code that pushes the active controller, or jumps if there is no controller.</summary>
    /// <remarks>The field is read once, because an execution can end while an uncontrolled thread is here.</remarks>
    public static Instruction[] Load(CilBody body, IField current, Instruction otherwise)
    {
        var controller = body.Variables.Add(new Local(current.FieldSig.Type));
        return
        [
            OpCodes.Ldsfld.ToInstruction(current),
            OpCodes.Stloc.ToInstruction(controller),
            OpCodes.Ldloc.ToInstruction(controller),
            OpCodes.Brfalse.ToInstruction(otherwise),
            OpCodes.Ldloc.ToInstruction(controller),
        ];
    }

    /// <summary>Copies the class into System.Private.CoreLib.</summary>
    public static ControllerClass AddTo(ModuleDef coreLib)
    {
        using var stream = typeof(ControllerClass).Assembly.GetManifestResourceStream(Resource)
            ?? throw new InvalidOperationException("The hooks are not in this build.");
        using var hooks = ModuleDefMD.Load(stream);
        var from = hooks.Types.Single(type => type.Name == Name);
        var made = new TypeDefUser(from.Namespace, from.Name, coreLib.CorLibTypes.Object.TypeDefOrRef)
        {
            Attributes = from.Attributes,
        };
        coreLib.Types.Add(made);
        var current = new FieldDefUser(
            "Current", new FieldSig(made.ToTypeSig()), FieldAttributes.Public | FieldAttributes.Static);
        made.Fields.Add(current);
        var result = new ControllerClass(current);
        var constructor = coreLib.CorLibTypes.Object.TypeDefOrRef.ResolveTypeDefThrow().FindDefaultConstructor();
        foreach (var method in from.Methods)
        {
            var copy = new MethodDefUser(
                method.Name,
                Copy(method.MethodSig, coreLib.CorLibTypes),
                method.ImplAttributes,
                method.Attributes)
            {
                Body = new CilBody(),
            };
            foreach (var instruction in method.Body.Instructions)
            {
                // The only call in this class is to the constructor of its base class.
                copy.Body.Instructions.Add(instruction.Operand is IMethod
                    ? OpCodes.Call.ToInstruction(constructor)
                    : new Instruction(instruction.OpCode, instruction.Operand));
            }

            made.Methods.Add(copy);
            result._hooks.TryAdd(method.Name, copy);
        }

        return result;
    }

    private static MethodSig Copy(MethodSig signature, ICorLibTypes types) => MethodSig.CreateInstance(
        Copy(signature.RetType, types), [.. signature.Params.Select(parameter => Copy(parameter, types))]);

    private static TypeSig Copy(TypeSig type, ICorLibTypes types) => type.ElementType switch
    {
        ElementType.SZArray => new SZArraySig(Copy(type.Next, types)),
        ElementType.Void => types.Void,
        ElementType.Boolean => types.Boolean,
        ElementType.I4 => types.Int32,
        ElementType.U4 => types.UInt32,
        ElementType.I8 => types.Int64,
        ElementType.I => types.IntPtr,
        ElementType.Object => types.Object,
        _ => throw new InvalidOperationException($"A hook can't have a parameter of the type {type}."),
    };
}
