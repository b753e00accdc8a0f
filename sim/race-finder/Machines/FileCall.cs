using System.Runtime.InteropServices;

namespace Vigil.Sim.RaceFinder;

/// <summary>A call of one of <see cref="HookedMethods.FileCalls"/>, with its first arguments.</summary>
internal readonly record struct FileCall(string Name, nint A, nint B, nint C, nint D)
{
    /// <summary>The flags of <c>Open</c>, as .NET numbers them.</summary>
    private const int WriteFlags = 0x3, CreateFlag = 0x20, TruncateFlag = 0x80;

    public bool HasPathInA => Name is "Open" or "Rename" or "Unlink" or "MkDir" or "RmDir" or "Link" or "ChMod"
        or "UTimensat" or "Stat" or "LStat" or "OpenDir" or "ReadLink" or "GetSpaceInfoForMountPoint";

    public bool HasPathInB => Name is "Rename" or "Link" or "SymLink";

    public bool Creates => Name == "Open" && (B & CreateFlag) != 0;

    public bool Truncates => Name == "Open" && (B & TruncateFlag) != 0;

    /// <summary>Whether the call leaves the file system as it is.</summary>
    public bool IsRead => Name is "Stat" or "LStat" or "FStat" or "OpenDir" or "ReadLink"
        || (Name == "Open" && (B & (WriteFlags | CreateFlag)) == 0);

    /// <summary>Whether the change is durable at once, so that the disk's image doesn't follow it.</summary>
    public bool IsDurable => Name is "MkDir" or "RmDir" or "Link" or "SymLink" or "ChMod" or "UTimensat";

    /// <summary>The present path of the file that the call changes; empty for a file that was deleted.</summary>
    public string Path => Name switch
    {
        "Link" or "SymLink" => SecondPath,
        "CopyFile" => SystemFiles.PathOf(B),
        _ => HasPathInA ? Read(A) : SystemFiles.PathOf(A),
    };

    public string SecondPath => Read(B);

    private static string Read(nint text) =>
        SystemFiles.Resolve(System.IO.Path.GetFullPath(Marshal.PtrToStringUTF8(text) ?? ""));
}
