using dnlib.DotNet;
using dnlib.DotNet.Emit;
using Vigil.Sim.Framework;

namespace Vigil.Sim.RaceFinder;

/// <summary>Lets the controller answer the <see cref="HookedMethods.NativeCalls"/> of an assembly of .NET.</summary>
internal static class NativeCallWriter
{
    /// <summary>Redirects each call of such a function to a method that asks the controller first.</summary>
    public static void Hook(ModuleDef module, IField current, IMethod hook)
    {
        var methods = module.GetTypes().SelectMany(static type => type.Methods).ToList();
        var calls = methods.Where(static one => one.HasBody).SelectMany(static one => one.Body.Instructions)
            .Where(static one => one.Operand is MethodDef { IsPinvokeImpl: true }).ToLookup(static one => one.Operand);

        // A new method in an existing type would change the order of methods, on which the runtime relies.
        var home = new TypeDefUser("HookedNativeCalls", module.CorLibTypes.Object.TypeDefOrRef);
        module.Types.Add(home);
        foreach (var name in HookedMethods.NativeCalls.GetValueOrDefault(module.Assembly.Name.String) ?? [])
        {
            var natives = methods.FindAll(method => method.ImplMap?.Name == $"SystemNative_{name}");
            if (natives.Count == 0)
            {
                throw FrameworkException.OfOtherRelease($"SystemNative_{name} is not called");
            }

            foreach (var native in natives)
            {
                var hooked = Wrap(native, name, current, hook);
                native.Access = MethodAttributes.Assembly;
                home.Methods.Add(hooked);
                calls[native].ToList().ForEach(call => call.Operand = hooked);
            }
        }
    }

    /// <summary>
    /// Creates <c>Current?.Hook(name, arguments) is not CallsSystem and var r ? r : Native(arguments)</c>.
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
        var narrow = native.ReturnType.ElementType switch
        {
            ElementType.I8 => OpCodes.Nop,
            ElementType.I => OpCodes.Conv_I,
            _ => OpCodes.Conv_I4,
        };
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
            OpCodes.Ldc_I8.ToInstruction(Controller.CallsSystem),
            OpCodes.Beq.ToInstruction(passes),
            narrow.ToInstruction(),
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
}
