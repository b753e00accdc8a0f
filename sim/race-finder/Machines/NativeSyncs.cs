using System.Runtime.InteropServices;
using System.Text;
using dnlib.DotNet;
using dnlib.DotNet.Emit;
using Vigil.Sim.Control.Races;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Calls of the C library's <c>fsync</c>. Careful programs make them, since .NET can't sync a directory; a disk that
/// did not see them would lose their files. Vigil's own call of <c>statvfs</c> also measures the machine's disk.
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
    /// <param name="measure"><see cref="SharedAccess.MeasureSpace"/>.</param>
    public static void Redirect(IList<Instruction> code, IMethod sync, IMethod measure)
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
            else if (code[i].Operand is MethodDef { ImplMap.Name.String: "statvfs" } native
                && new SigComparer().Equals(native.MethodSig, measure.MethodSig))
            {
                code[i].Operand = measure;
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

    /// <inheritdoc cref="SharedAccess.MeasureSpace"/>
    public static unsafe int MeasureSpace(string path, long[] status)
    {
        var space = stackalloc long[3];
        fixed (byte* text = Encoding.UTF8.GetBytes($"{path}\0"))
        {
            if (Controller.Current?.NativeCall("GetSpaceInfoForMountPoint", (nint)text, (nint)space, 0, 0, 0) != 0)
            {
                return SystemFiles.MeasureSpace(path, status);
            }
        }

        // The two sizes of a block, and the numbers of all, free and available blocks.
        (status[0], status[1], status[2], status[3], status[4]) = (1, 1, space[2], space[1], space[0]);
        return 0;
    }
}
