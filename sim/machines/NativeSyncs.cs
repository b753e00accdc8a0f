using System.Runtime.InteropServices;
using dnlib.DotNet;
using dnlib.DotNet.Emit;
using Vigil.Sim.Control.Races;

namespace Vigil.Sim.Control.Machines;

/// <summary>
/// Calls of the C library's <c>fsync</c>. Careful programs make them, since .NET can't sync a directory; a disk that
/// did not see them would lose their files.
/// </summary>
internal static class NativeSyncs
{
    /// <summary>The names of the assemblies in a folder that may make such calls.</summary>
    public static IEnumerable<string> AssembliesIn(string folder) =>
        from file in Directory.GetFiles(folder, "*.dll")
        let bytes = File.ReadAllBytes(file)
        where bytes.IndexOf("fsync\0"u8) >= 0 || bytes.IndexOf("fdatasync\0"u8) >= 0
        select Path.GetFileNameWithoutExtension(file);

    /// <summary>Redirects the calls in the code of a method.</summary>
    /// <param name="code">The code.</param>
    /// <param name="sync"><see cref="SharedAccess.Sync"/>.</param>
    public static void Redirect(IList<Instruction> code, IMethod sync)
    {
        for (var i = 0; i < code.Count; i++)
        {
            if (code[i] is { OpCode.Code: Code.Call, Operand: MethodDef { Parameters: [var file] } called }
                && called is { ImplMap.Name.String: "fsync" or "fdatasync", ReturnType.ElementType: ElementType.I4 }
                && file.Type.ElementType is ElementType.I4 or ElementType.I or ElementType.Class)
            {
                code[i].Operand = sync;
                i = SharedUseWriter.Insert(code, i, [OpCodes.Box.ToInstruction(file.Type.ToTypeDefOrRef())]);
            }
        }
    }

    /// <inheritdoc cref="SharedAccess.Sync"/>
    public static int Sync(object file)
    {
        ObjectDisposedException.ThrowIf(file is SafeHandle { IsClosed: true }, file);
        var descriptor = (file as SafeHandle)?.DangerousGetHandle() ?? file as nint? ?? (int)file;
        var answer = Controller.Current?.NativeCall("FSync", descriptor, 0, 0, 0, 0) ?? Controller.CallsSystem;
        var result = answer == Controller.CallsSystem ? SystemFiles.Sync((int)descriptor) : (int)answer;
        Marshal.SetLastPInvokeError(Marshal.GetLastSystemError());
        GC.KeepAlive(file);
        return result;
    }
}
