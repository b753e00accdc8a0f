using dnlib.DotNet;
using dnlib.DotNet.Emit;
using Vigil.Sim.Framework;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Rewrites an assembly of .NET so that it calls the controller before operations that reach outside the process.
/// </summary>
internal static class GateWriter
{
    /// <summary>Writes the assembly, without precompiled code.</summary>
    /// <param name="coreLib">The path of the System.Private.CoreLib that has the controller.</param>
    /// <param name="from">The path of the installed assembly.</param>
    /// <param name="to">The path to write to.</param>
    /// <param name="gates">
    /// The methods that call the controller. Those that follow its answer must return nothing.
    /// </param>
    /// <exception cref="FrameworkException">A method is missing or ambiguous.</exception>
    public static void Write(string coreLib, string from, string to, IEnumerable<HookedMethod> gates)
    {
        using var core = ModuleDefMD.Load(coreLib);
        using var module = ModuleDefMD.Load(from);
        var controller = core.Find(ControllerClass.FullName, isReflectionName: true);
        var importer = new Importer(module);
        var current = importer.Import(controller.FindField("Current"));
        foreach (var gate in gates)
        {
            var method = CoreLibWriter.Require(module, gate.Type, gate.Name, gate.Parameters);
            var body = method.Body;
            var first = body.Instructions[0];
            Instruction[] call =
            [
                .. ControllerClass.Load(body, current, first),
                .. gate.Arguments.Select(place => OpCodes.Ldarg.ToInstruction(method.Parameters[place])),
                OpCodes.Callvirt.ToInstruction(importer.Import(controller.FindMethod(gate.Hook))),
                .. gate.ReplacesArgument ? Taken(method.Parameters[gate.Arguments[0]])
                    : gate.IgnoresAnswer ? [OpCodes.Pop.ToInstruction()]
                    : Obeyed(first),
            ];
            for (var i = 0; i < call.Length; i++)
            {
                body.Instructions.Insert(i, call[i]);
            }

            body.KeepOldMaxStack = false;
        }

        NativeCallWriter.Hook(module, current, importer.Import(controller.FindMethod("NativeCall")));
        CoreLibWriter.Save(module, to);
    }

    /// <summary>Replaces the argument of the method with the answer.</summary>
    internal static Instruction[] Taken(Parameter argument) =>
    [
        OpCodes.Castclass.ToInstruction(argument.Type.ToTypeDefOrRef()), OpCodes.Starg.ToInstruction(argument),
    ];

    /// <summary>Returns from the method, unless the controller leaves the call to .NET.</summary>
    private static Instruction[] Obeyed(Instruction first) =>
    [
        OpCodes.Ldc_I4_M1.ToInstruction(), OpCodes.Beq.ToInstruction(first), OpCodes.Ret.ToInstruction(),
    ];
}
