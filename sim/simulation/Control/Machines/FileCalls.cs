using System.Runtime.InteropServices;
using Vigil.Sim.Control.Sockets;
using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Engine.Disk;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Control.Machines;

/// <summary>
/// Applies the native calls by which .NET changes files to the image of a machine's disk. Unless they fail there, the
/// system then applies them to its folder.
/// </summary>
/// <remarks>Called only by the thread that has the turn.</remarks>
internal sealed unsafe class FileCalls(ThreadScheduler scheduler, MachineHost host)
{
    /// <summary>The flags of <c>Open</c>, as .NET numbers them.</summary>
    private const int Writes = 0x3, Creates = 0x20, Truncates = 0x80;

    /// <summary>The image keeps two copies of each file in memory.</summary>
    private const int MaxFileMegabytes = 256;

    /// <summary>The size that a disk without a limit reports.</summary>
    private const long DefaultCapacity = 1L << 40;

    private readonly List<MachineDisk> _disks = [];

    /// <summary>The disk of a machine.</summary>
    public MachineDisk DiskOf(SimMachine machine)
    {
        if (_disks.Find(disk => disk.Machine == machine) is not { } its)
        {
            var path = Path.Combine(TemporaryFiles.Disks, $"of-{Uri.EscapeDataString(machine.Name)}");
            var outside = SystemFiles.ChangeDirectory(Directory.CreateDirectory(path).FullName);

            // As the working directory, its path has no symbolic links, like those of open files.
            _disks.Add(its = new MachineDisk(machine, SystemFiles.ChangeDirectory(outside) ?? path));
        }

        return its;
    }

    /// <summary>Answers a call, whose arguments are those of .NET's function; null leaves it to the system.</summary>
    public long? Call(ControlledThread me, string call, nint a, nint b, nint c, nint d)
    {
        if (scheduler.IsOver || (call == "Open" && (b & (Writes | Creates)) == 0))
        {
            return null;
        }

        var path = PathIn(call, a, b);
        var disk = _disks.Find(one => one.NameOf(path) is not null);
        if (call == "GetSpaceInfoForMountPoint")
        {
            return disk is null ? null : ReportSpace(disk.Image, new Span<long>((void*)b, 3));
        }

        if (disk is null || disk.Machine != host.Current?.Machine)
        {
            disk?.Forget(disk.NameOf(path) ?? "");
            if (call == "Open" && host.Current is not null && !path.StartsWith("/dev/", StringComparison.Ordinal))
            {
                ControlledThreads.Note("files outside a machine's working directory, which are real and shared");
            }

            return null;
        }

        var syncs = call == "FSync" || (call is "PWrite" or "PWriteV" && SystemFiles.WritesThrough(a));
        host.BeforeCall(me);
        WaitFor(me, disk.Image, syncs);
        try
        {
            // An open file may have been renamed or deleted meanwhile.
            if (disk.NameOf(PathIn(call, a, b)) is { } name)
            {
                Apply(disk, name, call, a, b, c, d);
                if (syncs)
                {
                    Sync(disk, name);
                }
            }

            return call == "FSync" ? 0 : null;
        }
        catch (IOException failure) when (failure.HResult > 0)
        {
            Tell(disk, failure.Message);
            Marshal.SetLastSystemError(failure.HResult);
            return -1;
        }
    }

    private static string PathIn(string call, nint a, nint b) => call switch
    {
        "Open" or "Rename" or "Unlink" or "GetSpaceInfoForMountPoint" => PathAt(a),
        "CopyFile" => SystemFiles.PathOf(b),
        _ => SystemFiles.PathOf(a),
    };

    private static string PathAt(nint text) => Path.GetFullPath(Marshal.PtrToStringUTF8(text) ?? "");

    /// <summary>Writes the bytes that are available, that are free, and the size.</summary>
    private static int ReportSpace(DiskImage image, Span<long> space)
    {
        space[2] = image.Faults.CapacityBytes ?? DefaultCapacity;
        space[..2].Fill(Math.Max(0, space[2] - image.UsedBytes));
        return 0;
    }

    private void WaitFor(ControlledThread me, DiskImage image, bool syncs)
    {
        if (image.IsFrozen && host.MayWait(me))
        {
            scheduler.Wait(me, "the disk", Timeout.Infinite, () => !image.IsFrozen);
        }

        if (syncs && host.MayWait(me))
        {
            var isSlow = scheduler.Scheduler.Choices.Chance(ChoiceKind.Disk, "disk.slow", image.Faults.SlowSyncPercent);
            scheduler.Wait(me, "the disk", isSlow ? int.CreateSaturating(image.Faults.SlowSync.TotalMilliseconds) : 1);
        }
    }

    private void Apply(MachineDisk disk, string name, string call, nint a, nint b, nint c, nint d)
    {
        switch (call, disk.Find(name))
        {
            case ("Open", null) when (b & Creates) != 0 && MayCreate(disk.PathOf(name)):
                disk.Device.Create(name);
                break;
            case ("Open", { } file) when (b & Truncates) != 0:
                disk.Device.Truncate(file, name, 0);
                break;
            case ("FTruncate", { } file) when b != file.Length:
                disk.Device.Truncate(file, name, Limited(b));
                Tell(disk, $"sets the length of {name} to {b}");
                break;
            case ("PWrite", { } file):
                Write(disk, name, file, a, d, new ReadOnlySpan<byte>((void*)b, (int)c));
                break;
            case ("PWriteV", { } file):
                Write(disk, name, file, a, d, SocketInternals.Join((SocketInternals.Part*)b, (int)c));
                break;
            case ("CopyFile", { } file):
                Write(disk, name, file, b, 0, SystemFiles.Read(SystemFiles.PathOf(a)));
                break;
            case ("Rename", var file):
                Rename(disk, name, file, PathAt(b));
                break;
            case ("Unlink", not null):
                disk.Device.Delete(name);
                Tell(disk, $"deletes {name}");
                break;
            default:
                break;
        }
    }

    private static bool MayCreate(string path) => !Path.Exists(path) && Directory.Exists(Path.GetDirectoryName(path));

    private void Rename(MachineDisk disk, string name, DiskNode? file, string path)
    {
        if (disk.NameOf(path) is not { } to)
        {
            disk.Forget(name);
        }
        else if (file is not null && (disk.Find(to) is not null || MayCreate(path)))
        {
            disk.Device.Rename(name, to);
            Tell(disk, $"renames {name} to {to}");
        }
        else if (Directory.Exists(disk.PathOf(name)) && MayCreate(disk.PathOf(to)))
        {
            disk.MoveDirectory(name, to);
        }
    }

    private void Write(MachineDisk disk, string name, DiskNode file, nint open, long offset, ReadOnlySpan<byte> bytes)
    {
        var end = Limited(offset + bytes.Length);
        try
        {
            disk.Device.Write(file, name, offset, bytes);
            Tell(disk, $"writes {bytes.Length} bytes to {name}");
        }
        catch (IOException) when (file.Length > offset)
        {
            // A part may have been written.
            SystemFiles.Write(open, file.Bytes[(int)offset..Math.Min(end, file.Length)], offset);
            throw;
        }
    }

    private void Sync(MachineDisk disk, string name)
    {
        if (disk.Find(name) is { } file)
        {
            disk.Device.Sync(file, name);
            disk.Image.SyncNames(file);
        }
        else
        {
            disk.Device.SyncNames();
        }

        Tell(disk, $"syncs {(name.Length > 0 ? name : "its directory")}");
    }

    private int Limited(long length) => length <= MaxFileMegabytes << 20
        ? (int)length
        : throw scheduler.Refuse($"writes a file of more than {MaxFileMegabytes} MiB on a simulated machine");

    private void Tell(MachineDisk disk, string what) => host.World.Log(disk.Machine.Name, what);
}
