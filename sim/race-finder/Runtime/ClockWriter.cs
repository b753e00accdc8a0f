using dnlib.DotNet;
using dnlib.DotNet.Emit;

namespace Vigil.Sim.RaceFinder;

/// <summary>Rewrites the clocks of System.Private.CoreLib so that the controller can replace their readings.</summary>
internal static class ClockWriter
{
    /// <summary>Passes each result of a clock through a hook.</summary>
    /// <param name="clock">A method that returns a <see cref="long"/> or a UTC <see cref="DateTime"/>.</param>
    /// <param name="current">The static field that holds the active controller.</param>
    /// <param name="hook">The controller's method, which maps a real reading to a virtual reading.</param>
    public static void Hook(MethodDef clock, FieldDef current, MethodDef hook)
    {
        var body = clock.Body;
        body.SimplifyBranches();
        body.KeepOldMaxStack = false;
        var reading = body.Variables.Add(new Local(clock.ReturnType));
        var epilogue = OpCodes.Stloc.ToInstruction(reading);
        foreach (var exit in body.Instructions.Where(static instruction => instruction.OpCode == OpCodes.Ret))
        {
            exit.OpCode = OpCodes.Br;
            exit.Operand = epilogue;
        }

        var callHook = clock.ReturnType.ElementType == ElementType.I8
            ? [OpCodes.Ldloc.ToInstruction(reading), OpCodes.Callvirt.ToInstruction(hook)]
            : CallWithUnixTicks(hook, reading);
        var uncontrolled = OpCodes.Ldloc.ToInstruction(reading);
        Instruction[] code =
        [
            epilogue,
            .. ControllerClass.Load(body, current, uncontrolled),
            .. callHook,
            OpCodes.Ret.ToInstruction(),
            uncontrolled,
            OpCodes.Ret.ToInstruction(),
        ];
        Array.ForEach(code, body.Instructions.Add);
        body.OptimizeBranches();
    }

    /// <summary>Emits <c>new DateTime(hook(reading.Ticks - epoch) + epoch, DateTimeKind.Utc)</c>.</summary>
    private static Instruction[] CallWithUnixTicks(MethodDef hook, Local reading)
    {
        const string Type = "System.DateTime";
        var ticks = CoreLibWriter.Require(hook.Module, Type, "get_Ticks");
        var constructor = CoreLibWriter.Require(hook.Module, Type, ".ctor", ["Int64", "DateTimeKind"]);
        return
        [
            OpCodes.Ldloca.ToInstruction(reading),
            OpCodes.Call.ToInstruction(ticks),
            OpCodes.Ldc_I8.ToInstruction(DateTime.UnixEpoch.Ticks),
            OpCodes.Sub.ToInstruction(),
            OpCodes.Callvirt.ToInstruction(hook),
            OpCodes.Ldc_I8.ToInstruction(DateTime.UnixEpoch.Ticks),
            OpCodes.Add.ToInstruction(),
            Instruction.CreateLdcI4((int)DateTimeKind.Utc),
            OpCodes.Newobj.ToInstruction(constructor),
        ];
    }
}
