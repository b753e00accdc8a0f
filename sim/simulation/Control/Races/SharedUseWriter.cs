using dnlib.DotNet;
using dnlib.DotNet.Emit;
using dnlib.DotNet.Pdb;
using dnlib.DotNet.Writer;
using Vigil.Sim.Control.Instrumentation;
using Vigil.Sim.Control.Machines;
using Vigil.Sim.Control.Reports;
using Vigil.Sim.Framework;

namespace Vigil.Sim.Control.Races;

/// <summary>
/// Writes a copy of an assembly that calls <see cref="SharedAccess"/> before it uses what threads may share.
/// </summary>
internal sealed class SharedUseWriter
{
    /// <summary>The beginnings of the names of methods whose result belongs to their caller.</summary>
    private static readonly string[] Factories = ["Create", "Build", "Open", "Start", "Subscribe"];

    private readonly IMethod _before;
    private readonly IMethod _typeOf;
    private readonly IMethod _answered;
    private readonly IMethod _created;
    private readonly IMethod _serving;
    private readonly IMethod _sync;
    private readonly CodeOwner _owner;
    private readonly OutsideWriter? _outside;
    private readonly int _first;
    private readonly List<SharedUse> _uses = [];

    private SharedUseWriter(ModuleDef module, int first, CodeOwner owner, bool tellsAll)
    {
        var importer = new Importer(module);
        _before = Import(nameof(SharedAccess.Before));
        _answered = Import(nameof(SharedAccess.Answered));
        _created = Import(nameof(SharedAccess.Created));
        _serving = Import(nameof(SharedAccess.Serving));
        _sync = Import(nameof(SharedAccess.Sync));
        _typeOf = importer.Import(typeof(Type).GetMethod(nameof(Type.GetTypeFromHandle)));
        _outside = tellsAll ? new OutsideWriter(importer) : null;
        (_first, _owner) = (first, owner);

        IMethod Import(string name) => importer.Import(typeof(SharedAccess).GetMethod(name));
    }

    /// <summary>Instruments an assembly.</summary>
    /// <param name="path">The path of the assembly.</param>
    /// <param name="first">The number of its first use.</param>
    /// <param name="symbolsName">The name of the file that its symbols will be in.</param>
    /// <param name="owner">Whose code it is.</param>
    /// <param name="tellsAll">True to also report operations that don't report what they touch.</param>
    /// <returns>The instrumented assembly, its symbols unless it contains them or has none, and its uses.</returns>
    /// <exception cref="NotSupportedException">The assembly contains native code.</exception>
    public static (byte[] Assembly, byte[] Symbols, IReadOnlyList<SharedUse> Uses) Rewrite(
        string path, int first, string symbolsName, CodeOwner owner, bool tellsAll)
    {
        using var module = ModuleDefMD.Load(path, new ModuleCreationOptions { TryToLoadPdbFromDisk = true });
        var isPrecompiled = module.Metadata.ImageCor20Header.ManagedNativeHeader.Size > 0;
        if (!module.IsILOnly && !isPrecompiled)
        {
            throw new NotSupportedException("It contains native code.");
        }

        var writer = new SharedUseWriter(module, first, owner, tellsAll);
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

        if (isPrecompiled)
        {
            CoreLibWriter.LeaveOutNativeCode(module, options);
        }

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
    public static void LeaveOutConstants(PdbScope? scope)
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
        var memory = MemoryUses(method);
        var all = body.Instructions;
        for (var i = 0; i < all.Count; i++)
        {
            var instruction = all[i];
            line = SourceLines.Of(instruction) is { } known ? $" ({known})" : line;
            var creates = _owner == CodeOwner.Tests && Creates(instruction, all.ElementAtOrDefault(i + 1));

            // A prefix instruction belongs to the one after it.
            var prefix = i > 0 && all[i - 1].OpCode.OpCodeType == OpCodeType.Prefix ? all[i - 1].OpCode.Code : Code.Nop;
            var (before, use, isTold) = Report(method, instruction, prefix, memory, where + line);
            var answer = use is { IsCommand: true } && prefix != Code.Tailcall
                ? ((IMethod)instruction.Operand).MethodSig.RetType
                : null;
            if (before.Count > 0)
            {
                var back = prefix == Code.Nop ? 0 : 1;
                i = Insert(all, i - back, before) + back;
            }

            i = outside?.Write(i, isTold) ?? i;
            Instruction[] after = creates ? [OpCodes.Dup.ToInstruction(), OpCodes.Call.ToInstruction(_created)]
                : answer is GenericInstSig { GenericType.TypeName: "Task`1" }
                    ? [OpCodes.Call.ToInstruction(_answered), OpCodes.Castclass.ToInstruction(answer.ToTypeDefOrRef())]
                : [];
            Array.ForEach(after, one => all.Insert(++i, one));
        }

        if (method.Name == "ProcessRequestAsync"
            && method.DeclaringType.FullName == "Microsoft.AspNetCore.Hosting.HostingApplication")
        {
            Insert(all, 0, [OpCodes.Ldarg_1.ToInstruction(), OpCodes.Call.ToInstruction(_serving)]);
        }

        NativeSyncs.Redirect(all, _sync);
        body.OptimizeMacros();
        body.OptimizeBranches();
    }

    /// <summary>The uses of other memory than fields. In packages there are too many of them.</summary>
    private Dictionary<Instruction, Func<string, SharedUse>?> MemoryUses(MethodDef method)
    {
        var addresses = _owner >= CodeOwner.Project ? new Addresses(method) : null;
        return addresses is null ? [] : method.Body.Instructions.Index()
            .ToDictionary(static one => one.Item, one => SharedMemory.Use(method, addresses, one.Index));
    }

    /// <summary>Whether an instruction creates an object that the next one puts into a variable or a field.</summary>
    private static bool Creates(Instruction instruction, Instruction? next) =>
        instruction.Operand is IMethod { IsMethod: true } called
        && (instruction.OpCode.Code == Code.Newobj || (instruction.OpCode.FlowControl == FlowControl.Call
            && Array.Exists(Factories, called.Name.StartsWith)))
        && next?.OpCode.Code is Code.Stloc or Code.Stfld
        && ((next.Operand as Local)?.Type ?? (next.Operand as IField)?.FieldSig.Type)
            is ClassSig or GenericInstSig { GenericType: ClassSig };

    /// <summary>The instructions that report what an instruction is about to use; none if it uses nothing.</summary>
    /// <returns>Them, the use, and whether that is all that the instruction touches.</returns>
    private (List<Instruction> Before, SharedUse? Use, bool IsTold) Report(
        MethodDef method,
        Instruction instruction,
        Code prefix,
        Dictionary<Instruction, Func<string, SharedUse>?> memory,
        string where)
    {
        var ofMemory = memory.GetValueOrDefault(instruction)?.Invoke(where);
        if (ofMemory?.What == SharedMemory.Element)
        {
            var above = SharedMemory.Above(instruction, method.Module.CorLibTypes);
            return (Calls(method, instruction, above, ofMemory), ofMemory, false);
        }

        if ((ofMemory ?? ThreadSafeCalls.Use(instruction, where)) is { } call)
        {
            return ([OpCodes.Ldnull.ToInstruction(), NumberOf(call), OpCodes.Call.ToInstruction(_before)], call, false);
        }

        // With that prefix, the owner on the stack is an address.
        return prefix != Code.Constrained
            && (DatabaseCalls.Use(instruction, method, where)
                ?? UseOf(instruction, method, prefix == Code.Volatile, where)) is { } use
            && ArgumentsOf(instruction) is { } arguments
            ? (Calls(method, instruction, arguments, use), use, use.IsExact && !use.IsThroughInterface)
            : ([], null, false);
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
