using dnlib.DotNet;
using dnlib.DotNet.Emit;
using dnlib.DotNet.Pdb;
using dnlib.DotNet.Writer;
using Vigil.Sim.Control.Instrumentation;
using Vigil.Sim.Control.Reports;

namespace Vigil.Sim.Control.Races;

/// <summary>
/// Writes a copy of an assembly that calls <see cref="SharedAccess"/> before it uses what threads may share.
/// </summary>
internal sealed class SharedUseWriter
{
    private readonly IMethod _before;
    private readonly IMethod _typeOf;
    private readonly OutsideWriter? _outside;
    private readonly int _first;
    private readonly List<SharedUse> _uses = [];

    private SharedUseWriter(ModuleDef module, int first, bool tellsAll)
    {
        var importer = new Importer(module);
        _before = importer.Import(typeof(SharedAccess).GetMethod(nameof(SharedAccess.Before)));
        _typeOf = importer.Import(typeof(Type).GetMethod(nameof(Type.GetTypeFromHandle)));
        _outside = tellsAll ? new OutsideWriter(importer) : null;
        _first = first;
    }

    /// <summary>Instruments an assembly.</summary>
    /// <param name="path">The path of the assembly.</param>
    /// <param name="first">The number of its first use.</param>
    /// <param name="symbolsName">The name of the file that its symbols will be in.</param>
    /// <param name="tellsAll">True to also report operations that don't report what they touch.</param>
    /// <returns>The instrumented assembly, its symbols unless it contains them or has none, and its uses.</returns>
    /// <exception cref="NotSupportedException">The assembly contains native code.</exception>
    public static (byte[] Assembly, byte[] Symbols, IReadOnlyList<SharedUse> Uses) Rewrite(
        string path, int first, string symbolsName, bool tellsAll)
    {
        using var module = ModuleDefMD.Load(path, new ModuleCreationOptions { TryToLoadPdbFromDisk = true });
        if (!module.IsILOnly)
        {
            throw new NotSupportedException("It contains native code.");
        }

        var writer = new SharedUseWriter(module, first, tellsAll);
        var methods = module.GetTypes().SelectMany(static type => type.Methods);
        foreach (var method in methods.Where(static one => one.HasBody))
        {
            writer.Rewrite(method);
            LeaveOutConstants(method.Body.PdbMethod?.Scope);
        }

        var (assembly, symbols) = (new MemoryStream(), new MemoryStream());
        var options = new ModuleWriterOptions(module)
        {
            WritePdb = module.PdbState is { PdbFileKind: not PdbFileKind.WindowsPDB },
            PdbStream = symbols,
            PdbFileNameInDebugDirectory = symbolsName,
        };

        // Processes that write the same copy at once must write the same bytes, and reflection must keep its order.
        options.PdbOptions |= PdbWriterOptions.Deterministic;
        options.MetadataOptions.Flags |= MetadataFlags.PreserveRids;
        module.Write(assembly, options);
        return (assembly.ToArray(), symbols.ToArray(), writer._uses);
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

        // The symbols of awaits are read on first use, by offsets that are about to change.
        _ = method.CustomDebugInfos;
        body.SimplifyMacros(method.Parameters);
        body.KeepOldMaxStack = false;
        var where = CodeName.Of(method.DeclaringType, method.Name);
        var line = "";
        var outside = _outside?.Of(method);
        for (var i = 0; i < body.Instructions.Count; i++)
        {
            var instruction = body.Instructions[i];
            line = SourceLines.Of(instruction) is { } known ? $" ({known})" : line;

            // A prefix instruction belongs to the one after it.
            var isVolatile = i > 0 && body.Instructions[i - 1].OpCode.Code == Code.Volatile;
            var isTold = false;
            if (ThreadSafeCalls.Use(instruction, where + line) is { } call)
            {
                var prefix = i > 0 && body.Instructions[i - 1].OpCode.OpCodeType == OpCodeType.Prefix ? 1 : 0;
                i = prefix + Insert(
                    body.Instructions,
                    i - prefix,
                    [OpCodes.Ldnull.ToInstruction(), NumberOf(call), OpCodes.Call.ToInstruction(_before)]);
            }
            else if (UseOf(instruction, method, isVolatile, where + line) is { } use
                && ArgumentsOf(instruction) is { } arguments)
            {
                isTold = true;
                var calls = Calls(method, instruction, arguments, use);
                i = Insert(body.Instructions, isVolatile ? i - 1 : i, calls) + (isVolatile ? 1 : 0);
            }

            i = outside?.Write(i, isTold) ?? i;
        }

        body.OptimizeMacros();
        body.OptimizeBranches();
    }

    private Instruction NumberOf(SharedUse use)
    {
        _uses.Add(use);
        return _uses.Count <= SharedUses.MaxCount
            ? OpCodes.Ldc_I4.ToInstruction(_first + _uses.Count - 1)
            : throw new NotSupportedException($"It uses fields in more than {SharedUses.MaxCount} places.");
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
    private List<Instruction> Calls(
        MethodDef method, Instruction instruction, List<TypeSig> arguments, SharedUse use)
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
            NumberOf(use),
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
