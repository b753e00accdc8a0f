using dnlib.DotNet;
using dnlib.DotNet.Emit;

namespace Vigil.Sim.Framework;

/// <summary>
/// Rewrites an assembly of .NET so that it calls the controller before operations that reach outside the process.
/// </summary>
internal static class GateWriter
{
    /// <summary>Writes the assembly. The runtime compiles the changed methods on use, which is rare.</summary>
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
            var found = CoreLibWriter.Find(module, gate.Type, gate.Name, gate.Parameters);
            if (found is not [{ Body: { } body }])
            {
                throw FrameworkException.OfOtherRelease($"{gate} is there {found.Count} times");
            }

            var first = body.Instructions[0];
            Instruction[] call =
            [
                OpCodes.Ldsfld.ToInstruction(current),
                OpCodes.Brfalse.ToInstruction(first),
                OpCodes.Ldsfld.ToInstruction(current),
                .. gate.Arguments.Select(place => OpCodes.Ldarg.ToInstruction(found[0].Parameters[place])),
                OpCodes.Callvirt.ToInstruction(importer.Import(controller.FindMethod(gate.Hook))),
                .. gate.ReplacesArgument ? Taken(found[0].Parameters[gate.Arguments[0]])
                    : gate.IgnoresAnswer ? [OpCodes.Pop.ToInstruction()]
                    : Obeyed(first),
            ];
            for (var i = 0; i < call.Length; i++)
            {
                body.Instructions.Insert(i, call[i]);
            }

            body.KeepOldMaxStack = false;
        }

        if (module.Assembly.Name == HookedMethods.Sockets)
        {
            HookSocketCalls(module, current, importer.Import(controller.FindMethod("SocketCall")));
        }

        CoreLibWriter.Save(module, to);
    }

    /// <summary>
    /// Redirects each call of a native function of sockets to a method that asks the controller first.
    /// </summary>
    private static void HookSocketCalls(ModuleDef module, IField current, IMethod hook)
    {
        var methods = module.GetTypes().SelectMany(static type => type.Methods).ToList();
        var calls = methods.Where(static one => one.HasBody).SelectMany(static one => one.Body.Instructions)
            .Where(static one => one.Operand is MethodDef { IsPinvokeImpl: true }).ToLookup(static one => one.Operand);
        foreach (var name in HookedMethods.SocketCalls)
        {
            var natives = methods.FindAll(method => method.ImplMap?.Name == $"SystemNative_{name}");
            if (natives.Count == 0)
            {
                throw FrameworkException.OfOtherRelease($"SystemNative_{name} is not called");
            }

            foreach (var native in natives)
            {
                var hooked = Wrap(native, name, current, hook);
                native.DeclaringType.Methods.Add(hooked);
                calls[native].ToList().ForEach(call => call.Operand = hooked);
            }
        }
    }

    /// <summary>
    /// Creates <c>Current?.Hook(name, arguments) is not Passes and var r ? r : Native(arguments)</c>.
    /// </summary>
    private static MethodDefUser Wrap(MethodDef native, string name, IField current, IMethod hook)
    {
        var hooked = new MethodDefUser(
            $"Hooked{native.Rid}", native.MethodSig, MethodAttributes.Assembly | MethodAttributes.Static)
        {
            Body = new CilBody(),
        };
        var (missing, passes) = (OpCodes.Pop.ToInstruction(), OpCodes.Pop.ToInstruction());
        var plainly = OpCodes.Nop.ToInstruction();
        Instruction[] code =
        [
            OpCodes.Ldsfld.ToInstruction(current),
            OpCodes.Dup.ToInstruction(),
            OpCodes.Brfalse.ToInstruction(missing),
            OpCodes.Ldstr.ToInstruction(name),
            .. Enumerable.Range(0, hook.MethodSig.Params.Count - 1).SelectMany(place => new[]
            {
                place < hooked.Parameters.Count
                    ? OpCodes.Ldarg.ToInstruction(hooked.Parameters[place])
                    : OpCodes.Ldc_I4_0.ToInstruction(),
                OpCodes.Conv_I.ToInstruction(),
            }),
            OpCodes.Callvirt.ToInstruction(hook),
            OpCodes.Dup.ToInstruction(),
            OpCodes.Ldc_I4_M1.ToInstruction(),
            OpCodes.Beq.ToInstruction(passes),
            OpCodes.Ret.ToInstruction(),
            missing,
            OpCodes.Br.ToInstruction(plainly),
            passes,
            plainly,
            .. hooked.Parameters.Select(static one => OpCodes.Ldarg.ToInstruction(one)),
            OpCodes.Call.ToInstruction(native),
            OpCodes.Ret.ToInstruction(),
        ];
        Array.ForEach(code, hooked.Body.Instructions.Add);
        return hooked;
    }

    /// <summary>Replaces the argument of the method with the answer.</summary>
    private static Instruction[] Taken(Parameter argument) =>
    [
        OpCodes.Castclass.ToInstruction(argument.Type.ToTypeDefOrRef()), OpCodes.Starg.ToInstruction(argument),
    ];

    /// <summary>Returns from the method, unless the controller leaves the call to .NET.</summary>
    private static Instruction[] Obeyed(Instruction first) =>
    [
        OpCodes.Ldc_I4_M1.ToInstruction(), OpCodes.Beq.ToInstruction(first), OpCodes.Ret.ToInstruction(),
    ];
}
