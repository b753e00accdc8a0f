using dnlib.DotNet;
using dnlib.DotNet.Emit;
using dnlib.DotNet.MD;
using dnlib.DotNet.Writer;
using dnlib.PE;
using Vigil.Sim.Framework;

namespace Vigil.Sim.RaceFinder;

/// <summary>Writes a System.Private.CoreLib whose threading calls the controller.</summary>
/// <remarks>No type of .NET gets a new field, so that all types have the layout that the runtime expects.</remarks>
internal sealed class CoreLibWriter
{
    /// <summary>The version of the output. Increase it when the same hooks are written differently.</summary>
    public const int Format = 7;

    private readonly ModuleDefMD _module;
    private readonly ControllerClass _controller;
    private readonly List<string> _missing = [];

    private CoreLibWriter(ModuleDefMD module)
    {
        _module = module;
        _controller = ControllerClass.AddTo(module);
    }

    /// <summary>Writes the assembly.</summary>
    /// <param name="from">The path of the installed assembly.</param>
    /// <param name="to">The path to write to.</param>
    /// <exception cref="FrameworkException">Methods are missing or ambiguous; the message names them all.</exception>
    public static void Write(string from, string to)
    {
        using var module = ModuleDefMD.Load(from);
        var writer = new CoreLibWriter(module);
        var version = module.Assembly.Version.Major;
        foreach (var hooked in HookedMethods.All.Where(hooked => hooked.AppliesTo(version)))
        {
            if (writer.Find(hooked.Type, hooked.Name, hooked.Parameters) is { } method)
            {
                writer.Hook(method, hooked);
            }
        }

        writer.HookClassConstructors();
        writer.HookClocks(version);
        writer.FixConstants();
        NativeCallWriter.Hook(module, writer._controller.Current, writer._controller["NativeCall"]);
        if (writer._missing.Count > 0)
        {
            throw FrameworkException.OfOtherRelease(string.Join("; ", writer._missing));
        }

        if (OperatingSystem.IsWindows())
        {
            WindowsCoreLib.Adapt(module);
        }

        Save(module, to);
    }

    /// <summary>Writes a module that the runtime accepts as one of .NET's own.</summary>
    internal static void Save(ModuleDefMD module, string to)
    {
        var options = new ModuleWriterOptions(module);
        options.MetadataOptions.Flags = MetadataFlags.PreserveAll;
        LeaveOutNativeCode(module, options);
        module.Write(to, options);
    }

    /// <summary>Whether a module contains ReadyToRun code.</summary>
    internal static bool IsPrecompiled(ModuleDefMD module) =>
        module.Metadata.ImageCor20Header.ManagedNativeHeader.Size > 0;

    /// <summary>If a module is precompiled, makes its copy one that has only the IL.</summary>
    internal static void LeaveOutNativeCode(ModuleDefMD module, ModuleWriterOptions options)
    {
        if (!IsPrecompiled(module))
        {
            return;
        }

        options.PEHeadersOptions.Machine = module.Metadata.PEImage.ImageNTHeaders.FileHeader.Machine.IsAMD64()
            ? Machine.AMD64
            : Machine.ARM64;
        options.Cor20HeaderOptions.Flags = ComImageFlags.ILOnly;
    }

    /// <summary>The methods of that name, and with these parameter types if there are any.</summary>
    internal static List<MethodDef> Find(ModuleDef module, string type, string name, string[]? parameters) =>
        module.Find(type, isReflectionName: true)?.Methods
            .Where(method => method.Name == name && (parameters is null
                || method.MethodSig.Params.Select(static one => one.TypeName).SequenceEqual(parameters)))
            .ToList() ?? [];

    /// <summary>Returns the only method with that name and those parameter types.</summary>
    /// <exception cref="FrameworkException">The method is missing or ambiguous.</exception>
    internal static MethodDef Require(ModuleDef module, string type, string name, string[]? parameters = null)
    {
        var found = Find(module, type, name, parameters);
        return found is [var method]
            ? method
            : throw FrameworkException.OfOtherRelease(DescribeMismatch(type, name, found.Count));
    }

    private static string DescribeMismatch(string type, string name, int count) =>
        count == 0 ? $"{type}.{name} is missing" : $"{type}.{name} has {count} overloads";

    private MethodDef? Find(string type, string name, string[]? parameters = null)
    {
        var found = Find(_module, type, name, parameters);
        if (found.Count == 1)
        {
            return found[0];
        }

        _missing.Add(DescribeMismatch(type, name, found.Count));
        return null;
    }

    /// <summary>
    /// Inserts <c>if (Current != null) { r = Current.Hook(…); if (r != Passes) return r; }</c> at the beginning, or
    /// the call alone at the end.
    /// </summary>
    private void Hook(MethodDef method, HookedMethod hooked)
    {
        var body = method.Body;
        body.SimplifyBranches();
        body.KeepOldMaxStack = false;
        method.ImplAttributes &= ~MethodImplAttributes.AggressiveInlining;
        if (hooked.IsAtEnd)
        {
            foreach (var end in body.Instructions.Where(static one => one.OpCode == OpCodes.Ret).ToList())
            {
                var call = Call(method, hooked, end);
                call.AddRange(hooked.ReplacesResult ? ReplaceResult(method) : [OpCodes.Pop.ToInstruction()]);
                Insert(body, body.Instructions.IndexOf(end), end, call);
            }
        }
        else
        {
            var first = body.Instructions[0];
            var call = Call(method, hooked, first);
            if (hooked.ReplacesArgument)
            {
                call.AddRange(GateWriter.Taken(method.Parameters[hooked.Arguments[0]]));
            }
            else if (hooked.IgnoresAnswer)
            {
                call.Add(OpCodes.Pop.ToInstruction());
            }
            else
            {
                call.AddRange(Return(method, first));
            }

            call.Reverse();
            call.ForEach(one => body.Instructions.Insert(0, one));
        }

        body.OptimizeMacros();
        body.OptimizeBranches();
    }

    /// <summary>Returns the hook's result, unless that is <c>Passes</c>.</summary>
    private IEnumerable<Instruction> Return(MethodDef method, Instruction otherwise)
    {
        var answer = new Local(_module.CorLibTypes.Int32);
        method.Body.Variables.Add(answer);
        method.Body.InitLocals = true;
        yield return OpCodes.Stloc.ToInstruction(answer);
        yield return OpCodes.Ldloc.ToInstruction(answer);
        yield return Instruction.CreateLdcI4(-1);
        yield return OpCodes.Beq.ToInstruction(otherwise);
        if (method.ReturnType.ElementType != ElementType.Void)
        {
            yield return OpCodes.Ldloc.ToInstruction(answer);
        }

        yield return OpCodes.Ret.ToInstruction();
    }

    /// <summary>Puts the hook's result in the place of the method's, which lies below it on the stack.</summary>
    private static Instruction[] ReplaceResult(MethodDef method)
    {
        var answer = method.Body.Variables.Add(new Local(method.ReturnType));
        return
        [
            OpCodes.Castclass.ToInstruction(method.ReturnType.ToTypeDefOrRef()), OpCodes.Stloc.ToInstruction(answer),
            OpCodes.Pop.ToInstruction(), OpCodes.Ldloc.ToInstruction(answer),
        ];
    }

    /// <summary>Inserts a call before a return, and redirects jumps to the return to it.</summary>
    private static void Insert(CilBody body, int at, Instruction end, List<Instruction> call)
    {
        foreach (var one in body.Instructions)
        {
            if (one.Operand == end && !call.Contains(one))
            {
                one.Operand = call[0];
            }
        }

        foreach (var handler in body.ExceptionHandlers)
        {
            handler.HandlerEnd = handler.HandlerEnd == end ? call[0] : handler.HandlerEnd;
        }

        for (var i = 0; i < call.Count; i++)
        {
            body.Instructions.Insert(at + i, call[i]);
        }
    }

    private List<Instruction> Call(MethodDef method, HookedMethod hooked, Instruction otherwise)
    {
        var result = hooked.Arguments.Contains(HookedMethod.Result)
            ? method.Body.Variables.Add(new Local(method.ReturnType))
            : null;
        List<Instruction> call =
        [
            .. result is null ? [] : new[] { OpCodes.Dup.ToInstruction(), OpCodes.Stloc.ToInstruction(result) },
            .. ControllerClass.Load(method.Body, _controller.Current, otherwise),
        ];
        foreach (var place in hooked.Arguments)
        {
            var argument = method.Parameters.ElementAtOrDefault(place);
            if (argument is null)
            {
                call.Add(OpCodes.Ldloc.ToInstruction(result));
            }
            else if (argument.Type.TypeName.StartsWith("ReadOnlySpan", StringComparison.Ordinal))
            {
                call.Add(OpCodes.Ldarga.ToInstruction(argument));
                call.Add(OpCodes.Call.ToInstruction((IMethod)ToArray(argument.Type)));
            }
            else
            {
                call.Add(OpCodes.Ldarg.ToInstruction(argument));
            }
        }

        call.Add(OpCodes.Callvirt.ToInstruction(_controller[hooked.Hook]));
        return call;
    }

    private MemberRefUser ToArray(TypeSig span) => new(
        _module,
        "ToArray",
        MethodSig.CreateInstance(new SZArraySig(new GenericVar(0))),
        new TypeSpecUser(span));

    /// <summary>
    /// Puts class constructors between two hooks. If threads were switched in the middle of one, unnoticed, any
    /// thread that needs that class would hang in the runtime itself.
    /// </summary>
    private void HookClassConstructors()
    {
        const string Helpers = "System.Runtime.CompilerServices.InitHelpers";
        if (Find(Helpers, "InitClassSlow") is not { } method || Find(Helpers, "InitClassHelper") is not { } runs)
        {
            return;
        }

        var body = new CilBody { InitLocals = true };
        var controller = new Local(_controller.Current.FieldType);
        body.Variables.Add(controller);
        var plainly = OpCodes.Ldarg_0.ToInstruction();
        var end = OpCodes.Ret.ToInstruction();
        var begin = OpCodes.Ldarg_0.ToInstruction();
        var after = OpCodes.Ldloc_0.ToInstruction();
        Instruction[] code =
        [
            OpCodes.Ldsfld.ToInstruction(_controller.Current),
            OpCodes.Stloc_0.ToInstruction(),
            OpCodes.Ldloc_0.ToInstruction(),
            OpCodes.Brfalse.ToInstruction(plainly),
            OpCodes.Ldloc_0.ToInstruction(),
            OpCodes.Ldarg_0.ToInstruction(),
            OpCodes.Callvirt.ToInstruction(_controller["EnteringClass"]),
            OpCodes.Pop.ToInstruction(),
            begin,
            OpCodes.Call.ToInstruction(runs),
            OpCodes.Leave.ToInstruction(end),
            after,
            OpCodes.Ldarg_0.ToInstruction(),
            OpCodes.Callvirt.ToInstruction(_controller["LeftClass"]),
            OpCodes.Pop.ToInstruction(),
            OpCodes.Endfinally.ToInstruction(),
            plainly,
            OpCodes.Call.ToInstruction(runs),
            end,
        ];
        Array.ForEach(code, body.Instructions.Add);
        body.ExceptionHandlers.Add(new ExceptionHandler(ExceptionHandlerType.Finally)
        {
            TryStart = begin,
            TryEnd = after,
            HandlerStart = after,
            HandlerEnd = plainly,
        });
        method.Body = body;
    }

    private void HookClocks(int version)
    {
        foreach (var clock in HookedMethods.Clocks.Where(clock => clock.AppliesTo(version)))
        {
            if (Find(clock.Type, clock.Name) is { } method)
            {
                ClockWriter.Hook(method, _controller.Current, _controller[clock.Hook]);
            }
        }
    }

    /// <summary>Makes methods return constants whose results would differ between processes.</summary>
    private void FixConstants()
    {
        foreach (var (type, name, value) in HookedMethods.Constants)
        {
            if (Find(type, name) is { } method)
            {
                method.Body = new CilBody();
                method.Body.Instructions.Add(method.ReturnType.ElementType is ElementType.I8 or ElementType.U8
                    ? OpCodes.Ldc_I8.ToInstruction(value)
                    : Instruction.CreateLdcI4((int)value));
                method.Body.Instructions.Add(OpCodes.Ret.ToInstruction());
            }
        }
    }
}
