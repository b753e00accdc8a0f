using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using dnlib.DotNet;
using dnlib.DotNet.Emit;
using dnlib.DotNet.Pdb;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>Finds the lines of code that is on no stack, in the symbols of its assembly.</summary>
internal static class SourceLines
{
    /// <summary>The line of the instructions that the compiler has added.</summary>
    private const int Hidden = 0xFEEFEE;

    private static readonly Dictionary<string, ModuleDefMD> Modules = new(StringComparer.Ordinal);

    /// <summary>The file and line of an instruction, as <c>Cache.cs:12</c>; null for one that has none.</summary>
    public static string? Of(Instruction instruction) =>
        instruction.SequencePoint is { StartLine: var line and < Hidden, Document.Url: var file }
            ? string.Create(CultureInfo.InvariantCulture, $"{NameOf(file)}:{line}")
            : null;

    /// <summary>The name of a source file, on whichever system it was compiled.</summary>
    public static string NameOf(string path) => path[(path.LastIndexOfAny(['/', '\\']) + 1)..];

    /// <summary>The file and line at which a method begins; null without symbols.</summary>
    public static string? Of(MethodBase method) =>
        Find(method.GetCustomAttribute<StateMachineAttribute>()?.StateMachineType is { } its ? MoveNextOf(its) : method)
            ?.Body.Instructions.Select(Of).FirstOrDefault(static line => line is not null);

    /// <summary>The async method of a state machine, with the line of the await at which it stands.</summary>
    public static string OfStateMachine(object machine)
    {
        var type = machine.GetType();
        var method = Find(MoveNextOf(type));
        var awaits = method?.CustomDebugInfos.OfType<PdbAsyncMethodCustomDebugInfo>().FirstOrDefault()?.StepInfos;
        var line = type.GetField("<>1__state")?.GetValue(machine) is int state && state >= 0 && state < awaits?.Count
            ? method?.Body.Instructions.TakeWhile(one => one != awaits[state].YieldInstruction).Select(Of)
                .LastOrDefault(static line => line is not null)
            : null;
        return line is null ? CodeNames.Of(type) : $"{CodeNames.Of(type)} ({line})";
    }

    /// <summary>The method that has the code of a state machine.</summary>
    public static MethodInfo? MoveNextOf(Type machine) => machine.GetMethod(
        nameof(IAsyncStateMachine.MoveNext), BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic);

    /// <summary>Whether a method calls another one, given as <c>Namespace.Class::Name</c>.</summary>
    public static bool Calls(MethodBase? method, string called) => Find(method)?.Body.Instructions
        .Any(one => one.Operand is IMethod other && $"{other.DeclaringType}::{other.Name}" == called) == true;

    private static MethodDef? Find(MethodBase? method)
    {
        if (method is null || CodeNames.IsOfFramework(method) || method.Module.Assembly.Location is not [_, ..] file)
        {
            return null;
        }

        if (!Modules.TryGetValue(file, out var module))
        {
            module = Modules[file] = ModuleDefMD.Load(file, new ModuleCreationOptions { TryToLoadPdbFromDisk = true });
        }

        return module.ResolveToken(method.MetadataToken) is MethodDef { HasBody: true } found ? found : null;
    }
}
