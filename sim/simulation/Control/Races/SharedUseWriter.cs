using System.Globalization;
using dnlib.DotNet;
using dnlib.DotNet.Emit;
using dnlib.DotNet.Pdb;
using dnlib.DotNet.Writer;
using Vigil.Sim.Control.Instrumentation;

namespace Vigil.Sim.Control.Races;

/// <summary>
/// Instruments an assembly while it is loaded, so that it calls <see cref="SharedAccess"/> before it uses what
/// threads may share. The file does not change.
/// </summary>
internal sealed class SharedUseWriter
{
    private readonly IMethod _before;
    private readonly IMethod _typeOf;
    private readonly OutsideWriter? _outside;

    private SharedUseWriter(ModuleDef module, bool tellsAll)
    {
        var importer = new Importer(module);
        _before = importer.Import(typeof(SharedAccess).GetMethod(nameof(SharedAccess.Before)));
        _typeOf = importer.Import(typeof(Type).GetMethod(nameof(Type.GetTypeFromHandle)));
        _outside = tellsAll ? new OutsideWriter(importer) : null;
    }

    /// <summary>Instruments an assembly.</summary>
    /// <param name="path">The path of the assembly.</param>
    /// <param name="tellsAll">True to also report operations that don't report what they touch.</param>
    /// <returns>The instrumented assembly, and its symbols if there are any.</returns>
    public static (MemoryStream Assembly, MemoryStream? Symbols) Rewrite(string path, bool tellsAll = false)
    {
        using var module = ModuleDefMD.Load(path, new ModuleCreationOptions { TryToLoadPdbFromDisk = true });
        var writer = new SharedUseWriter(module, tellsAll);
        var methods = module.GetTypes().SelectMany(static type => type.Methods);
        foreach (var method in methods.Where(static one => one.HasBody))
        {
            writer.Rewrite(method);
            LeaveOutConstants(method.Body.PdbMethod?.Scope);
        }

        var (assembly, symbols) = (new MemoryStream(), module.PdbState is null ? null : new MemoryStream());
        module.Write(assembly, new ModuleWriterOptions(module) { WritePdb = symbols is not null, PdbStream = symbols });
        return (new MemoryStream(assembly.ToArray()), symbols is null ? null : new MemoryStream(symbols.ToArray()));
    }

    /// <summary>
    /// Removes the constants from the symbols: only debuggers need them, and those of enums from other assemblies
    /// can't be written.
    /// </summary>
    private static void LeaveOutConstants(PdbScope? scope)
    {
        scope?.Constants.Clear();
        foreach (var inner in scope?.Scopes ?? [])
        {
            LeaveOutConstants(inner);
        }
    }

    private void Rewrite(MethodDef method)
    {
        var body = method.Body;
        body.SimplifyMacros(method.Parameters);
        body.KeepOldMaxStack = false;
        var where = CodeName.Of(method.DeclaringType, method.Name);
        var line = "";
        var outside = _outside?.Of(method);
        for (var i = 0; i < body.Instructions.Count; i++)
        {
            var instruction = body.Instructions[i];
            if (instruction.SequencePoint is { StartLine: var start and < 0xFEEFEE, Document.Url: var file })
            {
                line = string.Create(CultureInfo.InvariantCulture, $" ({Path.GetFileName(file)}:{start})");
            }

            // A prefix instruction belongs to the one after it.
            var isVolatile = i > 0 && body.Instructions[i - 1].OpCode.Code == Code.Volatile;
            var isTold = false;
            if (UseOf(instruction, method, isVolatile, where + line) is { } use
                && ArgumentsOf(instruction) is { } arguments)
            {
                isTold = true;
                var calls = Calls(method, instruction, arguments, SharedAccess.Add(use));
                i = Insert(body.Instructions, isVolatile ? i - 1 : i, calls) + (isVolatile ? 1 : 0);
            }

            i = outside?.Write(i, isTold) ?? i;
        }

        body.OptimizeMacros();
        body.OptimizeBranches();
    }

    private static SharedUse? UseOf(Instruction instruction, MethodDef method, bool isVolatile, string where) =>
        instruction.Operand switch
        {
            IField { IsField: true } operand when SharedFields.Find(operand) is { } field
                && SharedFields.MayBeShared(field, method) => SharedFields.Use(
                    instruction.OpCode.Code, field, isVolatile, where),
            IMethod { IsMethod: true } called when instruction.OpCode.Code is Code.Call or Code.Callvirt =>
                SharedCollections.Use(called, where),
            _ => null,
        };

    /// <summary>The types of the values on the stack above the owner; null if they can't be determined.</summary>
    private static List<TypeSig>? ArgumentsOf(Instruction instruction) => instruction.Operand switch
    {
        IField field when instruction.OpCode.Code == Code.Stfld =>
            SignatureTypes.Of([field.FieldSig.Type], field.DeclaringType),
        IMethod { IsMethod: true } called when called.MethodSig.GenParamCount == 0 =>
            SignatureTypes.Of(called.MethodSig.Params, called.DeclaringType),
        IMethod { IsMethod: true } => null,
        _ => [],
    };

    /// <summary>Pops the arguments, reports the use with its owner, and pushes the arguments again.</summary>
    private List<Instruction> Calls(MethodDef method, Instruction instruction, List<TypeSig> arguments, int use)
    {
        var room = arguments.ConvertAll(type => method.Body.Variables.Add(new Local(type)));
        var isStatic = instruction.OpCode.Code is Code.Ldsfld or Code.Ldsflda or Code.Stsfld;

        // A generic class has separate static fields for each list of type arguments.
        Instruction[] owner = !isStatic ? [OpCodes.Dup.ToInstruction()]
            : instruction.Operand is IField { DeclaringType: TypeSpec type }
                ? [OpCodes.Ldtoken.ToInstruction(type), OpCodes.Call.ToInstruction(_typeOf)]
            : [OpCodes.Ldnull.ToInstruction()];
        return
        [
            .. room.AsEnumerable().Reverse().Select(static one => OpCodes.Stloc.ToInstruction(one)),
            .. owner,
            OpCodes.Ldc_I4.ToInstruction(use),
            OpCodes.Call.ToInstruction(_before),
            .. room.Select(static one => OpCodes.Ldloc.ToInstruction(one)),
        ];
    }

    /// <summary>Inserts instructions before another one, such that jumps to it run them too.</summary>
    /// <returns>The new index of that instruction.</returns>
    internal static int Insert(IList<Instruction> all, int place, List<Instruction> added)
    {
        var target = all[place];
        var moved = new Instruction(target.OpCode, target.Operand);
        (target.OpCode, target.Operand) = (added[0].OpCode, added[0].Operand);
        for (var i = 1; i < added.Count; i++)
        {
            all.Insert(place + i, added[i]);
        }

        all.Insert(place + added.Count, moved);
        return place + added.Count;
    }
}
