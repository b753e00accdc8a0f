using System.Runtime.InteropServices;
using Vigil.Sim.Engine;
using Vigil.Sim.Testing;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Applies the native calls by which .NET changes files to the image of a machine's disk. Unless they fail there, the
/// system then applies them to its folder.
/// </summary>
/// <remarks>Called only by the thread that has the turn.</remarks>
internal sealed unsafe class FileCalls(ThreadScheduler scheduler, MachineHost host)
{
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
            // The ports of a simulated etcd write no files, so all executions can share one folder for them.
            var path = host.World.Network.Forwarders.Contains(machine.Name)
                ? Path.Combine(TemporaryFiles.Kept, "ports")
                : Path.Combine(TemporaryFiles.Disks, $"of-{Uri.EscapeDataString(machine.Name)}");
            var outside = SystemFiles.ChangeDirectory(Directory.CreateDirectory(path).FullName);

            // As the working directory, its path has no symbolic links, like those of open files.
            _disks.Add(its = new MachineDisk(machine, SystemFiles.ChangeDirectory(outside) ?? path, host.Start));
        }

        return its;
    }

    /// <summary>Answers a call; null leaves it to the system.</summary>
    /// <remarks>Mounts also apply after the verdict, while the threads of machines run their cleanup code.</remarks>
    public long? Call(ControlledThread me, FileCall call) => host.Current?.Disk.Mounts is { } mounts
        ? mounts.Redirect(call, redirected => Simulate(me, redirected))
        : Simulate(me, call);

    private long? Simulate(ControlledThread me, FileCall call)
    {
        if (call.Name is "Stat" or "LStat" or "FStat" or "Rename" or "UTimensat")
        {
            _disks.ForEach(static disk => disk.SetWriteTimes());
        }

        if (call.IsRead)
        {
            return null;
        }

        var path = call.Path;
        var disk = _disks.Find(one => one.NameOf(path) is not null);
        if (call.Name == "GetSpaceInfoForMountPoint")
        {
            return disk is null ? null : ReportSpace(disk.Image, new Span<long>((void*)call.B, 3));
        }

        if (scheduler.IsOver || call.IsDurable || disk is null)
        {
            return null;
        }

        if (disk != host.Current?.Disk)
        {
            disk.Forget(disk.NameOf(path) ?? "");
            return null;
        }

        return Change(me, disk, call, disk.NameOf(path) ?? "");
    }

    private long? Change(ControlledThread me, MachineDisk disk, FileCall call, string firstName)
    {
        var syncs = call.Name == "FSync" || (call.Name is "PWrite" or "PWriteV" && SystemFiles.WritesThrough(call.A));
        host.Triggers.BeforeCall(me, call.Name, firstName);
        WaitFor(me, disk.Image, syncs);
        disk.WriteBack();
        try
        {
            // An open file may have been renamed or deleted meanwhile.
            if (disk.NameOf(call.Path) is { } name)
            {
                Apply(disk, name, call);
                if (syncs)
                {
                    Sync(disk, name);
                }
            }

            return call.Name == "FSync" ? 0 : null;
        }
        catch (IOException failure) when (failure.HResult > 0)
        {
            Tell(disk, failure.Message);
            Marshal.SetLastSystemError(failure.HResult);
            return -1;
        }
    }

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

    private void Apply(MachineDisk disk, string name, FileCall call)
    {
        var (_, a, b, c, d) = call;
        switch (call.Name, disk.Find(name))
        {
            case ("Open", null) when call.Creates && MayCreate(disk.PathOf(name)):
                disk.Device.Create(name);
                disk.NoteWrite(name);
                break;
            case ("Open", { } file) when call.Truncates:
                disk.Device.Truncate(file, name, 0);
                disk.NoteWrite(name);
                break;
            case ("FTruncate", { } file) when b != file.Length:
                disk.Device.Truncate(file, name, Limited(b));
                disk.NoteWrite(name);
                Tell(disk, $"sets the length of {name} to {b}");
                break;
            case ("FAllocate", { } file):
                disk.Device.Reserve(file, b + c);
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
                Rename(disk, name, file, call.SecondPath);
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
        finally
        {
            disk.NoteWrite(name);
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

    private void Tell(MachineDisk disk, string what) => host.World.Log(disk.Machine.Name, Mounts.RestorePaths(what));
}
