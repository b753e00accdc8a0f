namespace Vigil.Tests.Impl.Storage.Disk;

/// <summary>The troubles of a real file system.</summary>
/// <param name="folder">
/// Where <c>faults.c</c> looks for errors of syncs. For the other troubles, the mount point of a small file system.
/// </param>
internal sealed class SystemTrouble(string folder) : IDiskTrouble
{
    private static readonly string[] Syncs = ["file", "directory"];

    public IDisposable FailSyncs() => Cause("5");

    public IDisposable Freeze() => Cause("");

    public IDisposable Fill()
    {
        var filler = Path.Combine(folder, "filler");
        using (var file = File.Create(filler, bufferSize: 0))
        {
            try
            {
                while (true)
                {
                    file.Write(new byte[4096]);
                }
            }
            catch (IOException e) when (e.Message.StartsWith("No space left on device", StringComparison.Ordinal))
            {
                // That is what it is for.
            }
        }

        return new Undo(() => File.Delete(filler));
    }

    public IDisposable RefuseChanges()
    {
        DiskProcess.Run("mount", "-o", "remount,ro", folder);
        return new Undo(() => DiskProcess.Run("mount", "-o", "remount,rw", folder));
    }

    public IDisposable Deny(string name)
    {
        var file = Path.Combine(folder, "data", name);
        DiskProcess.Run("chattr", "+i", file);
        return new Undo(() => DiskProcess.Run("chattr", "-i", file));
    }

    private Undo Cause(string error)
    {
        foreach (var kind in Syncs)
        {
            File.WriteAllText(Path.Combine(folder, kind), error);
        }

        return new Undo(() => Array.ForEach(Syncs, kind => File.Delete(Path.Combine(folder, kind))));
    }
}
