using System.Globalization;
using Vigil.Sim.Engine;
using Vigil.Sim.Testing;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// The disk of a machine for unmodified code: a real folder, which is what processes see, and a
/// <see cref="DiskImage"/> that follows it and knows what is durable.
/// </summary>
/// <remarks>
/// Divergences from <see cref="SimDisk"/>: the sync of a file also makes its name durable, as on ext4, since .NET can't
/// sync a directory. Directories are durable at once, and so is a file that was changed past .NET's calls.
/// </remarks>
/// <param name="machine">The machine.</param>
/// <param name="folder">The folder, without symbolic links in its path.</param>
/// <param name="start">The wall clock at the beginning of the execution; null for that of the simulation.</param>
internal sealed class MachineDisk(SimMachine machine, string folder, DateTimeOffset? start)
{
    /// <summary>Null for <see cref="DiskModel.Adversarial"/>, which the image implements by itself.</summary>
    private readonly PageCache? _cache = machine.Options.Disk == DiskModel.Linux ? new PageCache(machine.Disk) : null;

    /// <summary>The times of writes by the machine's clock that the real files don't have yet, by name.</summary>
    private readonly Dictionary<string, DateTime> _writeTimes = new(StringComparer.Ordinal);

    /// <summary>The files that the test or a mount has provided.</summary>
    private readonly HashSet<string> _provided = new(StringComparer.Ordinal);

    /// <summary>The first file that is known to be written past .NET's calls; null for none.</summary>
    public string? NativeFile { get; set; }

    /// <summary>The absolute paths that are in the folder.</summary>
    public Mounts Mounts { get; } = new(machine.Options, folder);

    /// <summary>The machine.</summary>
    public SimMachine Machine => machine;

    /// <summary>The folder.</summary>
    public string Folder => folder;

    /// <summary>The image, whose names are paths within the folder.</summary>
    public DiskImage Image => machine.Disk;

    /// <summary>Changes the image, or fails as its faults say.</summary>
    public SimDisk Device { get; } = new(machine.Process, machine.Disk);

    /// <summary>The name of a path in the image; null for one outside the folder.</summary>
    public string? NameOf(string path) =>
        $"{path}/".StartsWith($"{folder}/", StringComparison.Ordinal) ? path[folder.Length..].Trim('/') : null;

    /// <summary>The path of a name.</summary>
    public string PathOf(string name) => Path.Combine(folder, name);

    /// <summary>The file with a name; null for none. One that the image did not know is durable.</summary>
    public DiskNode? Find(string name)
    {
        if (!Image.Has(name) && new FileInfo(PathOf(name)) is { Exists: true, LinkTarget: null } file)
        {
            Image.Create(name);
            Adopt(name, SystemFiles.Read(file.FullName));
        }

        return Image.Has(name) ? Image.Find(name) : null;
    }

    /// <summary>Called before the machine's program starts for the first time.</summary>
    public void NoteProvidedFiles() => _provided.UnionWith(ListFiles());

    /// <summary>Makes old changes durable. Called before each change.</summary>
    public void WriteBack() => _cache?.WriteBack(machine.Process.Scheduler.Now);

    /// <summary>Called after the content or the length of a file has changed in the image.</summary>
    public void NoteWrite(string name)
    {
        var clock = machine.Process.Clock;
        _writeTimes[name] = (start + clock.Offset + clock.Elapsed ?? clock.GetUtcNow()).UtcDateTime;
        _cache?.NoteWrite(Image.Find(name));
    }

    /// <summary>Replaces the times that the system gave the written files. Called before a time is read.</summary>
    public void SetWriteTimes()
    {
        foreach (var (name, time) in _writeTimes.Where(write => File.Exists(PathOf(write.Key))))
        {
            File.SetLastWriteTimeUtc(PathOf(name), time);
        }

        _writeTimes.Clear();
    }

    /// <summary>Forgets a file, so that it counts as durable in whatever state it is found next.</summary>
    public void Forget(string name)
    {
        _writeTimes.Remove(name);
        _provided.Add(name);
        if (Image.Has(name))
        {
            Image.SyncNames(Image.Find(name));
            Image.Remove(name);
        }
    }

    /// <summary>Follows the renaming of a directory.</summary>
    public void MoveDirectory(string from, string to)
    {
        foreach (var name in Image.Names.Where(name => name.StartsWith($"{from}/", StringComparison.Ordinal)))
        {
            Image.Rename(name, to + name[from.Length..]);
        }

        Image.SyncNames();
    }

    /// <summary>Leaves in the folder what a power cut leaves of the image.</summary>
    /// <param name="choices">Decides what that is.</param>
    /// <param name="tell">Called with a description of each loss.</param>
    public void Crash(ChoiceStream choices, Action<string> tell)
    {
        SetWriteTimes();
        WriteBack();
        Image.Names.Where(name => !File.Exists(PathOf(name))).ToList().ForEach(Forget);
        var before = Image.Names.ToDictionary(static name => name, name => SystemFiles.Read(PathOf(name)));
        foreach (var (name, bytes) in before.Where(one => !Image.Find(one.Key).Bytes.SequenceEqual(one.Value)))
        {
            NativeFile ??= name;
            Adopt(name, bytes);
        }

        NativeFile ??= ListFiles().Except(_provided).Except(Image.Names).Order(StringComparer.Ordinal).FirstOrDefault();
        var unsynced = Image.PossibleNames.ToDictionary(static name => name, Image.UnsyncedChangeOf);
        Image.Crash(choices, _cache);
        foreach (var name in before.Keys.Union(Image.Names))
        {
            var (old, left) = (before.GetValueOrDefault(name), Image.Has(name) ? Image.Read(name) : null);
            if (old is null || left is null || !old.SequenceEqual(left))
            {
                Replace(new FileInfo(PathOf(name)), left);
                var loss = left is null ? $"{name} is lost"
                    : old is null ? $"{name} is back"
                    : string.Create(
                        CultureInfo.InvariantCulture,
                        $"{name} is damaged after {old.CommonPrefixLength(left):n0} of {old.Length:n0} bytes");
                tell($"{loss}, because {Explain(unsynced.GetValueOrDefault(name))}");
            }
        }
    }

    /// <summary>Names the operation that wasn't synced, and says how to sync it.</summary>
    private static string Explain((string? From, string? To)? change) => change switch
    {
        (not null, null) => "its deletion wasn't synced; afterward, create a file and call Flush(true) on it",
        ({ } from, { } to) => $"the rename of {from} to {to} wasn't synced; afterward, open {to} and call Flush(true)",
        (null, not null) => "its creation wasn't synced; call Flush(true) before you close it",
        _ => "a write wasn't synced; call Flush(true) after the write",
    };

    private IEnumerable<string> ListFiles() => new DirectoryInfo(folder)
        .EnumerateFiles("*", new EnumerationOptions
        {
            RecurseSubdirectories = true,
            AttributesToSkip = FileAttributes.ReparsePoint,
        })
        .Select(file => NameOf(file.FullName)).OfType<string>();

    /// <summary>The file is a new one, because threads of the killed process may have mapped the old one.</summary>
    private static void Replace(FileInfo file, byte[]? bytes)
    {
        var mode = file.Exists ? file.UnixFileMode : UnixFileMode.UserRead | UnixFileMode.UserWrite;
        DateTime? written = file.Exists ? file.LastWriteTimeUtc : null;
        file.Directory?.Create();
        file.Delete();
        if (bytes is not null && !OperatingSystem.IsWindows())
        {
            File.WriteAllBytes(file.FullName, bytes);
            File.SetUnixFileMode(file.FullName, mode);
            if (written is { } time)
            {
                File.SetLastWriteTimeUtc(file.FullName, time);
            }
        }
    }

    private void Adopt(string name, byte[] bytes)
    {
        Image.SyncNames(Image.Find(name));
        Image.Put(name, bytes);
    }
}
