using dnlib.DotNet;
using dnlib.DotNet.Emit;
using Vigil.Sim.Control.Races;

namespace Vigil.Sim.RaceFinder;

/// <summary>Rewrites an assembly so that <see cref="StaticFields"/> can exchange the values of static fields.</summary>
/// <remarks>
/// Each use of a static field first reports the field's class. The fields stop being read-only, and each class
/// constructor becomes a method that can run again.
/// </remarks>
internal sealed class StaticsWriter
{
    /// <summary>The new name of a class constructor.</summary>
    public const string Initializer = "<Initialize>";

    /// <summary>The added class whose initializer is that of the module. It also marks a rewritten assembly.</summary>
    public const string ModuleClass = "<ModuleStatics>";

    private const MethodAttributes Special = MethodAttributes.SpecialName | MethodAttributes.RTSpecialName;

    private readonly ModuleDef _module;
    private readonly Func<string, bool> _isIsolated;
    private readonly bool _namesReads;
    private readonly IMethod _using;

    private StaticsWriter(ModuleDef module, Func<string, bool> isIsolated, bool namesReads)
    {
        (_module, _isIsolated, _namesReads) = (module, isIsolated, namesReads);
        _using = new Importer(module).Import(typeof(SharedAccess).GetMethod(nameof(SharedAccess.UsingStatics)));
    }

    /// <summary>Rewrites a module.</summary>
    /// <param name="module">The module.</param>
    /// <param name="isIsolated">Returns whether the assembly with a name is rewritten too.</param>
    /// <param name="namesReads">Whether each read also reports the name of its field.</param>
    public static void Rewrite(ModuleDef module, Func<string, bool> isIsolated, bool namesReads)
    {
        // F# initializes the values of a file from the program's entry point, and not in class constructors.
        if (module.Types.Any(static type => type.Namespace.StartsWith("<StartupCode$")))
        {
            return;
        }

        var writer = new StaticsWriter(module, isIsolated, namesReads);
        var types = module.GetTypes().ToList();
        foreach (var method in types.SelectMany(static type => type.Methods).Where(static one => one.HasBody))
        {
            writer.ReportUses(method);
        }

        types.FindAll(HasOwnStatics).ForEach(writer.Unfreeze);
        writer.AddModuleClass();
    }

    /// <summary>The compiler's caches are the same in each process, and an event source can only exist once.</summary>
    private static bool HasOwnStatics(TypeDef type) => !type.IsGlobalModuleType && !type.IsEnum
        && !type.Name.StartsWith("<>") && !type.Name.StartsWith("<PrivateImplementationDetails>")
        && type.BaseType?.Name != "EventSource";

    private static bool IsExchanged(FieldDef field) =>
        field is { IsStatic: true, IsLiteral: false, HasFieldRVA: false };

    /// <summary>A class as its own code refers to it.</summary>
    private static ITypeDefOrRef SelfOf(TypeDef type) => !type.HasGenericParameters ? type : new TypeSpecUser(
        new GenericInstSig(
            (ClassOrValueTypeSig)type.ToTypeSig(),
            [.. type.GenericParameters.Select(TypeSig (one) => new GenericVar(one.Number, type))]));

    private List<Instruction> Report(ITypeDefOrRef type, string? read = null, bool takesAddress = false) =>
    [
        OpCodes.Ldtoken.ToInstruction(type),
        read is null ? OpCodes.Ldnull.ToInstruction() : OpCodes.Ldstr.ToInstruction(read),
        Instruction.CreateLdcI4(takesAddress ? 1 : 0),
        OpCodes.Call.ToInstruction(_using),
    ];

    private void ReportUses(MethodDef method)
    {
        _ = method.CustomDebugInfos;
        var (type, all) = (method.DeclaringType, method.Body.Instructions);
        method.Body.KeepOldMaxStack = false;
        method.Body.SimplifyBranches();
        for (var i = 0; i < all.Count; i++)
        {
            if (all[i] is { OpCode.Code: Code.Ldsfld or Code.Ldsflda or Code.Stsfld, Operand: IField named } one
                && _isIsolated(named.DeclaringType.DefinitionAssembly?.Name ?? "")
                && SharedFields.Find(named) is { } field && IsExchanged(field) && HasOwnStatics(field.DeclaringType))
            {
                var read = _namesReads && one.OpCode.Code != Code.Stsfld ? field.Name.String : null;
                var report = Report(named.DeclaringType, read, takesAddress: one.OpCode.Code == Code.Ldsflda);
                var prefixes = SharedUseWriter.PrefixesOf(all, i).Length;
                i = SharedUseWriter.Insert(all, i - prefixes, report) + prefixes;
            }
        }

        // An explicit class constructor also runs before the class's first static method or instance.
        if (HasOwnStatics(type) && !type.IsBeforeFieldInit && type.FindStaticConstructor() is not null
            && (method.IsStatic || method.IsInstanceConstructor) && !method.IsStaticConstructor)
        {
            SharedUseWriter.Insert(all, 0, Report(SelfOf(type)));
        }

        method.Body.OptimizeBranches();
    }

    private void Unfreeze(TypeDef type)
    {
        foreach (var field in type.Fields.Where(IsExchanged))
        {
            field.IsInitOnly = false;
        }

        if (type.FindStaticConstructor() is { } constructor)
        {
            type.Methods.Add(NewMethod(constructor.Name, constructor.Attributes, Report(SelfOf(type))));
            (constructor.Name, constructor.Attributes) = (Initializer, constructor.Attributes & ~Special);
        }
    }

    private void AddModuleClass()
    {
        var added = new TypeDefUser("", ModuleClass, _module.CorLibTypes.Object.TypeDefOrRef);
        _module.Types.Add(added);

        // TUnit registers all tests in the initializer of their module.
        if (_module.GlobalType.FindStaticConstructor() is { } constructor
            && !_module.GetAssemblyRefs().Any(static one => one.Name.StartsWith("TUnit")))
        {
            _module.GlobalType.Methods.Add(NewMethod(constructor.Name, constructor.Attributes, Report(added)));
            const MethodAttributes Internal = MethodAttributes.Assembly | MethodAttributes.Static;
            (constructor.Name, constructor.Attributes) = (Initializer, Internal);
            added.Methods.Add(NewMethod(Initializer, Internal, [OpCodes.Call.ToInstruction(constructor)]));
        }
    }

    private MethodDefUser NewMethod(UTF8String name, MethodAttributes attributes, List<Instruction> code) =>
        new(name, MethodSig.CreateStatic(_module.CorLibTypes.Void), attributes)
        {
            Body = new CilBody(initLocals: false, [.. code, OpCodes.Ret.ToInstruction()], [], []),
        };
}
