using dnlib.DotNet;
using dnlib.DotNet.Emit;
using Vigil.Sim.Control.Races;

namespace Vigil.Sim.RaceFinder;

/// <summary>Rewrites the methods by which instrumented code would outlive its process, or share state.</summary>
/// <remarks>The rewritten methods behave as before in a test without machines.</remarks>
/// <param name="importer">Imports the methods of <see cref="SharedAccess"/> into the rewritten assembly.</param>
internal sealed class PackagePatches(Importer importer)
{
    private const string SqliteConnection = "SqliteConnectionInternal";

    /// <summary>The methods on which <see cref="Apply"/> depends.</summary>
    private static readonly (string Assembly, string Type, string Method)[] Required =
    [
        ("Microsoft.Extensions.Hosting", "HostingLoggerExtensions", "BackgroundServiceStoppingHost"),
        ("Microsoft.AspNetCore.DataProtection", "DefaultKeyStorageDirectories", "GetKeyStorageDirectory"),
        ("Microsoft.AspNetCore.DataProtection", "DefaultKeyStorageDirectories", "GetKeyStorageDirectoryImpl"),
        ("Microsoft.Data.Sqlite", "SqliteConnectionStringBuilder", "get_Pooling"),
        ("Microsoft.Data.Sqlite", SqliteConnection, ".ctor"),
    ];

    /// <summary>The assemblies that machines need to be instrumented, besides the test's own.</summary>
    public static IReadOnlyList<string> Assemblies { get; } =
        [.. Required.Select(static method => method.Assembly).Distinct()];

    /// <summary>Checks that an assembly has all the methods that machines need to rewrite in it.</summary>
    /// <exception cref="MissingMethodException">This version of the assembly lacks one of them.</exception>
    public static void Check(string path)
    {
        var assembly = Path.GetFileNameWithoutExtension(path);
        if (!Assemblies.Contains(assembly))
        {
            return;
        }

        using var module = ModuleDefMD.Load(path);
        foreach (var (_, type, name) in Required.Where(method => method.Assembly == assembly))
        {
            var methods = module.Types.Where(one => one.Name == type).SelectMany(one => one.FindMethods(name));
            if (!methods.Any(method => method.HasBody && (type != SqliteConnection || FindOpen(method.Body) != null)))
            {
                throw new MissingMethodException(
                    $"Simulated machines must rewrite {type}.{name}, but {path} lacks that method or has changed it."
                    + " Upgrade Vigil, or use another version of the assembly.");
            }
        }
    }

    /// <summary>Rewrites a method, if it is one of those.</summary>
    public void Apply(MethodDef method)
    {
        var code = method.Body.Instructions;
        var type = method.DeclaringType;
        switch (type.Name.String, method.Name.String)
        {
            case (_, ".ctor") when !type.IsValueType && type.FindMethod("Finalize") is { IsVirtual: true }:
                Prepend(OpCodes.Ldarg_0.ToInstruction(), Call(nameof(SharedAccess.Finalizable)));
                break;
            case ("HostingLoggerExtensions", "BackgroundServiceStoppingHost"):
                Prepend(OpCodes.Ldarg_1.ToInstruction(), Call(nameof(SharedAccess.HostStops)));
                break;

            // The static pool would hand the connections of one process to another.
            case ("SqliteConnectionStringBuilder", "get_Pooling"):
                SharedUseWriter.Insert(code, code.Count - 1, [Call(nameof(SharedAccess.Pools))]);
                break;

            case (SqliteConnection, ".ctor"):
                LocateDatabase(method.Body);
                break;

            // The directory of the key ring is cached, so all machines would use that of the first machine.
            case ("DefaultKeyStorageDirectories", "GetKeyStorageDirectory")
                when type.FindMethod("GetKeyStorageDirectoryImpl") is { IsStatic: true } uncached:
                Prepend(OpCodes.Call.ToInstruction(uncached), OpCodes.Ret.ToInstruction());
                break;
            default:
                break;
        }

        void Prepend(Instruction first, Instruction second)
        {
            code.Insert(0, second);
            code.Insert(0, first);
        }
    }

    private static Instruction? FindOpen(CilBody body) => body.Instructions.FirstOrDefault(static instruction =>
        instruction.Operand is IMethod { Name.String: "sqlite3_open_v2", MethodSig.Params.Count: 4 });

    /// <summary>Replaces the first argument of <c>sqlite3_open_v2(name, out database, flags, vfs)</c>.</summary>
    private void LocateDatabase(CilBody body)
    {
        var code = body.Instructions;
        if (FindOpen(body) is not { Operand: IMethod { MethodSig.Params: var types } } open)
        {
            return;
        }

        var laterArguments = types.Skip(1).Select(type => body.Variables.Add(new Local(type))).ToList();
        var flags = laterArguments[1];
        SharedUseWriter.Insert(
            code,
            code.IndexOf(open),
            [
                .. Enumerable.Reverse(laterArguments).Select(static local => OpCodes.Stloc.ToInstruction(local)),
                OpCodes.Ldloc.ToInstruction(flags),
                Call(nameof(SharedAccess.OpensDatabase)),
                .. laterArguments.Select(static local => OpCodes.Ldloc.ToInstruction(local)),
            ]);
    }

    private Instruction Call(string name) =>
        OpCodes.Call.ToInstruction(importer.Import(typeof(SharedAccess).GetMethod(name)));
}
