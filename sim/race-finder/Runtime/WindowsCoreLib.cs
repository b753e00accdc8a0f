using dnlib.DotNet;
using dnlib.DotNet.Emit;
using Vigil.Sim.Framework;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Rewrites the parts of Windows' System.Private.CoreLib that bypass the hooks, so that they work as on Linux.
/// </summary>
internal static class WindowsCoreLib
{
    private const int GuidSize = 16;

    /// <summary>Rewrites the module.</summary>
    /// <exception cref="FrameworkException">A method is missing or ambiguous.</exception>
    public static void Adapt(ModuleDef coreLib)
    {
        CreateGuidsFromRandomBytes(coreLib);
        DisableOverlappedFiles(coreLib);
    }

    /// <summary>Replaces the call to <c>CoCreateGuid</c>, whose results don't follow from the seed.</summary>
    private static void CreateGuidsFromRandomBytes(ModuleDef coreLib)
    {
        var newGuid = CoreLibWriter.Require(coreLib, "System.Guid", "NewGuid");
        var body = new CilBody();
        var guid = body.Variables.Add(new Local(newGuid.ReturnType));
        Instruction[] code =
        [
            OpCodes.Ldloca.ToInstruction(guid),
            OpCodes.Conv_U.ToInstruction(),
            Instruction.CreateLdcI4(GuidSize),
            OpCodes.Call.ToInstruction(CoreLibWriter.Require(coreLib, "Interop", "GetRandomBytes")),

            // The version and the variant of a random UUID (RFC 9562).
            .. SetBits(guid, offset: 7, mask: 0xF0, value: 0x40),
            .. SetBits(guid, offset: 8, mask: 0xC0, value: 0x80),
            OpCodes.Ldloc.ToInstruction(guid),
            OpCodes.Ret.ToInstruction(),
        ];
        Array.ForEach(code, body.Instructions.Add);
        newGuid.Body = body;
    }

    /// <summary>Emits <c>bytes[offset] = (bytes[offset] &amp; ~mask) | value</c>.</summary>
    private static Instruction[] SetBits(Local bytes, int offset, int mask, int value) =>
    [
        OpCodes.Ldloca.ToInstruction(bytes),
        Instruction.CreateLdcI4(offset),
        OpCodes.Add.ToInstruction(),
        OpCodes.Dup.ToInstruction(),
        OpCodes.Ldind_U1.ToInstruction(),
        Instruction.CreateLdcI4(~mask),
        OpCodes.And.ToInstruction(),
        Instruction.CreateLdcI4(value),
        OpCodes.Or.ToInstruction(),
        OpCodes.Stind_I1.ToInstruction(),
    ];

    /// <summary>
    /// Opens all files for synchronous I/O. Asynchronous reads and writes then run as work items, which the scheduler
    /// controls, instead of completing on an I/O completion port.
    /// </summary>
    private static void DisableOverlappedFiles(ModuleDef coreLib)
    {
        var open = CoreLibWriter.Require(coreLib, "Microsoft.Win32.SafeHandles.SafeFileHandle", "Open");
        var options = open.Parameters.Single(static parameter => parameter.Type.TypeName == nameof(FileOptions));
        Instruction[] prologue =
        [
            OpCodes.Ldarg.ToInstruction(options),
            Instruction.CreateLdcI4(~(int)FileOptions.Asynchronous),
            OpCodes.And.ToInstruction(),
            OpCodes.Starg.ToInstruction(options),
        ];
        foreach (var (index, instruction) in prologue.Index())
        {
            open.Body.Instructions.Insert(index, instruction);
        }
    }
}
