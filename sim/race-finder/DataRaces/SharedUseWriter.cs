using dnlib.DotNet;
using dnlib.DotNet.Emit;
using dnlib.DotNet.Pdb;
using dnlib.DotNet.Writer;
using Vigil.Sim.Control.Races;

namespace Vigil.Sim.RaceFinder;

/// <summary>The changes in the copy of an assembly.</summary>
/// <param name="ReportsUses">Whether the copy reports its shared-memory accesses.</param>
/// <param name="TellsAll">Whether it also reports operations that don't report what they touch.</param>
/// <param name="IsIsolated">
/// Returns whether each process has its own static fields of an assembly; null to leave static fields alone.
/// </param>
internal sealed record Rewriting(bool ReportsUses, bool TellsAll, Func<string, bool>? IsIsolated);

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
    private readonly IMethod _measure;
    private readonly PackagePatches _patches;
    private readonly CodeOwner _owner;
    private readonly OutsideWriter? _outside;
    private readonly HashSet<FieldDef> _readOnly;
    private readonly int _first;
    private readonly List<SharedUse> _uses = [];
    private readonly AddressUses _addresses = new();

    private SharedUseWriter(ModuleDef module, int first, CodeOwner owner, bool tellsAll)
    {
        var importer = new Importer(module);
        _before = Import(nameof(SharedAccess.Before));
        _answered = Import(nameof(SharedAccess.Answered));
        _created = Import(nameof(SharedAccess.Created));
        _serving = Import(nameof(SharedAccess.Serving));
        _sync = Import(nameof(SharedAccess.Sync));
        _measure = Import(nameof(SharedAccess.MeasureSpace));
        _patches = new PackagePatches(importer);
        _typeOf = importer.Import(typeof(Type).GetMethod(nameof(Type.GetTypeFromHandle)));
        _outside = tellsAll ? new OutsideWriter(importer) : null;
        (_first, _owner) = (first, owner);
        _readOnly = module.Name == "FSharp.Core.dll" ? SharedFields.EffectivelyReadOnly(module) : [];

        IMethod Import(string name) => importer.Import(typeof(SharedAccess).GetMethod(name));
    }

    /// <summary>Instruments an assembly.</summary>
    /// <param name="path">The path of the assembly.</param>
    /// <param name="first">The number of its first use.</param>
    /// <param name="symbolsName">The name of the file that its symbols will be in.</param>
    /// <param name="owner">Whose code it is.</param>
    /// <param name="changes">What the copy reports.</param>
    /// <param name="references">Opens the assemblies that it references.</param>
    /// <returns>The instrumented assembly, its symbols unless it contains them or has none, and its uses.</returns>
    /// <exception cref="NotSupportedException">The assembly contains native code.</exception>
    public static (byte[] Assembly, byte[] Symbols, IReadOnlyList<SharedUse> Uses) Rewrite(
        string path, int first, string symbolsName, CodeOwner owner, Rewriting changes, ReferenceResolver references)
    {
        using var module = ModuleDefMD.Load(path, references.CreateContext());
        if (!module.IsILOnly && !CoreLibWriter.IsPrecompiled(module))
        {
            throw new NotSupportedException("The assembly contains native code.");
        }

        // Otherwise, the state machine of each async method is found by a linear search.
        module.EnableTypeDefFindCache = true;
        var writer = new SharedUseWriter(module, first, owner, changes.TellsAll);
        var methods = module.GetTypes().Where(static type => type.FullName != SharedFields.ReferenceCell)
            .SelectMany(static type => type.Methods).Where(static one => one.HasBody).ToList();

        // A finder reads the methods that its method calls, so all finders are created before any method changes.
        foreach (var (method, finder) in changes.ReportsUses ? methods.ConvertAll(writer.Prepare) : [])
        {
            writer.Rewrite(method, finder);
        }

        if (changes.IsIsolated is { } isIsolated)
        {
            StaticsWriter.Rewrite(module, isIsolated, namesReads: owner == CodeOwner.Tests);
        }

        methods.ForEach(static method => LeaveOutConstants(method.Body.PdbMethod?.Scope));

        var (assembly, symbols) = (new MemoryStream(), new MemoryStream());
        var options = new ModuleWriterOptions(module)
        {
            WritePdb = module.PdbState is { PdbFileKind: not PdbFileKind.WindowsPDB },
            PdbStream = symbols,
            PdbFileNameInDebugDirectory = symbolsName,
        };

        CoreLibWriter.LeaveOutNativeCode(module, options);

        // Processes that write the same copy at once must write the same bytes, and reflection must keep its order.
        options.PdbOptions |= PdbWriterOptions.Deterministic;
        options.MetadataOptions.Flags |= MetadataFlags.PreserveRids;
        if (changes.IsIsolated is not null)
        {
            // An added method would need a table of indirections, with which stack traces find no lines.
            options.MetadataOptions.Flags &= ~(MetadataFlags.PreserveMethodRids | MetadataFlags.PreserveParamRids);
        }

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

    private (MethodDef Method, AccessFinder Finder) Prepare(MethodDef method)
    {
        // The symbols of awaits are read on first use, by offsets that are about to change.
        _ = method.CustomDebugInfos;
        method.Body.SimplifyMacros(method.Parameters);
        return (method, new AccessFinder(method, _owner, _readOnly, _addresses));
    }

    private void Rewrite(MethodDef method, AccessFinder finder)
    {
        var body = method.Body;

        // Otherwise, the test's frames in a report would depend on when the JIT compiler optimizes them away.
        method.IsNoInlining |= _owner == CodeOwner.Tests;
        body.KeepOldMaxStack = false;
        var where = CodeName.Of(method.DeclaringType, method.Name);
        var line = "";
        var outside = _outside?.Of(method);
        var hasMarkers = _owner == CodeOwner.Project && outside is null;
        List<Local> spare = [];
        var all = body.Instructions;
        for (var i = 0; i < all.Count; i++)
        {
            var instruction = all[i];
            line = SourceLines.Of(instruction) is { } known ? $" ({known})" : line;
            var creates = _owner == CodeOwner.Tests && Creates(instruction, all.ElementAtOrDefault(i + 1));

            var prefixes = PrefixesOf(all, i);
            var accesses = finder.Of(instruction, prefixes, where + line);
            var isTold = accesses is [{ Use.IsExact: true }];
            var answer = accesses is [{ Use.IsCommand: true }] && !prefixes.Contains(Code.Tailcall)
                ? ((IMethod)instruction.Operand).MethodSig.RetType
                : null;
            if (hasMarkers && CoverageMarkers.OfLockWrapper(instruction, where + line) is { } wrapper)
            {
                accesses.Add(new Access(wrapper, Above: null));
            }

            if (accesses.Count > 0)
            {
                var reports = accesses.SelectMany(access => Report(body, spare, instruction, access)).ToList();
                i = Insert(all, i - prefixes.Length, reports) + prefixes.Length;
            }

            i = outside?.Write(i, isTold) ?? i;
            Instruction[] after = creates ? [OpCodes.Dup.ToInstruction(), OpCodes.Call.ToInstruction(_created)]
                : answer is GenericInstSig { GenericType.TypeName: "Task`1" }
                    ? [OpCodes.Call.ToInstruction(_answered), OpCodes.Castclass.ToInstruction(answer.ToTypeDefOrRef())]
                : [];
            Array.ForEach(after, one => all.Insert(++i, one));
        }

        if (hasMarkers && CoverageMarkers.OfEntry(method, where) is { } entry)
        {
            Insert(all, 0, [OpCodes.Ldnull.ToInstruction(), NumberOf(entry), OpCodes.Call.ToInstruction(_before)]);
        }

        if (method.Name == "ProcessRequestAsync"
            && method.DeclaringType.FullName == "Microsoft.AspNetCore.Hosting.HostingApplication")
        {
            Insert(all, 0, [OpCodes.Ldarg_1.ToInstruction(), OpCodes.Call.ToInstruction(_serving)]);
        }

        NativeSyncs.Redirect(all, _sync, _measure);
        _patches.Apply(method);
        body.OptimizeMacros();
        body.OptimizeBranches();
    }

    /// <summary>The prefixes of the instruction at an index.</summary>
    internal static Code[] PrefixesOf(IList<Instruction> all, int index)
    {
        Code[] prefixes = [];
        for (var i = index - 1; i >= 0 && all[i].OpCode.OpCodeType == OpCodeType.Prefix; i--)
        {
            prefixes = [.. prefixes, all[i].OpCode.Code];
        }

        return prefixes;
    }

    /// <summary>Whether an instruction creates an object that the next one puts into a variable or a field.</summary>
    private static bool Creates(Instruction instruction, Instruction? next) =>
        instruction.Operand is IMethod { IsMethod: true } called
        && (instruction.OpCode.Code == Code.Newobj || (instruction.OpCode.FlowControl == FlowControl.Call
            && Array.Exists(Factories, called.Name.StartsWith)))
        && next?.OpCode.Code is Code.Stloc or Code.Stfld
        && ((next.Operand as Local)?.Type ?? (next.Operand as IField)?.FieldSig.Type)
            is ClassSig or GenericInstSig { GenericType: ClassSig };

    private Instruction NumberOf(SharedUse use)
    {
        _uses.Add(use);
        return _uses.Count <= SharedUses.MaxCount
            ? OpCodes.Ldc_I4.ToInstruction(_first + _uses.Count - 1)
            : throw new NotSupportedException($"The assembly uses fields in more than {SharedUses.MaxCount} places.");
    }

    /// <summary>Pops the arguments, reports the access with its object, and pushes the arguments again.</summary>
    /// <param name="body">The body that contains the instruction.</param>
    /// <param name="spare">The variables that earlier accesses have added to the body.</param>
    /// <param name="instruction">The instruction.</param>
    /// <param name="access">Its access.</param>
    private List<Instruction> Report(CilBody body, List<Local> spare, Instruction instruction, Access access)
    {
        List<Local> arguments = [];
        foreach (var type in access.Above ?? [])
        {
            var local = spare.Find(old => !arguments.Contains(old) && default(SigComparer).Equals(old.Type, type));
            if (local is null)
            {
                spare.Add(local = body.Variables.Add(new Local(type)));
            }

            arguments.Add(local);
        }

        // A generic class has separate static fields for each list of type arguments.
        var isStatic = instruction.OpCode.Code is Code.Ldsfld or Code.Ldsflda or Code.Stsfld;
        Instruction[] owner = access.SavedOwner is { } saved ? [OpCodes.Ldloc.ToInstruction(saved)]
            : access.Above is not null ? [OpCodes.Dup.ToInstruction()]
            : isStatic && instruction.Operand is IField { DeclaringType: TypeSpec generic }
                ? [OpCodes.Ldtoken.ToInstruction(generic), OpCodes.Call.ToInstruction(_typeOf)]
            : [OpCodes.Ldnull.ToInstruction()];
        if (access.SavesOwnerIn is { } variable)
        {
            owner = [.. owner, OpCodes.Dup.ToInstruction(), OpCodes.Stloc.ToInstruction(variable)];
        }

        return
        [
            .. Enumerable.Reverse(arguments).Select(static local => OpCodes.Stloc.ToInstruction(local)),
            .. owner,
            NumberOf(access.Use),
            OpCodes.Call.ToInstruction(_before),
            .. arguments.Select(static local => OpCodes.Ldloc.ToInstruction(local)),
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
