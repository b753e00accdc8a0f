using Vigil.Seams;

namespace Vigil.Sim.Engine;

/// <summary>A directory of a simulated disk: the files whose names begin with its path.</summary>
/// <remarks>Divergence: a sync of one directory makes the names of the whole disk durable.</remarks>
internal sealed class SimDirectory : IDirectory
{
    /// <summary>The size of a disk without a limit.</summary>
    private const long LargeDiskBytes = 1L << 40;

    private readonly SimProcess _process;
    private readonly DiskImage _image;
    private readonly SimDisk _disk;
    private readonly string _prefix;

    /// <summary>Gives a process a directory. All spellings of a path name the same directory.</summary>
    public SimDirectory(SimProcess process, DiskImage image, string path)
    {
        (_process, _image, _disk) = (process, image, new SimDisk(process, image));
        Name = Path.TrimEndingDirectorySeparator(Path.GetRelativePath(".", path))
            .Replace(Path.DirectorySeparatorChar, '/');
        _prefix = $"{Name}/";
    }

    /// <inheritdoc/>
    public string Name { get; }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<string>> ListAsync() =>
    [
        .. (await _disk.ListAsync()).Where(name => name.StartsWith(_prefix, StringComparison.Ordinal))
            .Select(name => name[_prefix.Length..]).Where(static name => !name.Contains('/', StringComparison.Ordinal)),
    ];

    /// <inheritdoc/>
    public ValueTask<IDiskFile> OpenAsync(string name, bool create) => _disk.OpenAsync(_prefix + name, create);

    /// <inheritdoc/>
    public ValueTask RenameAsync(string from, string to) => _disk.RenameAsync(_prefix + from, _prefix + to);

    /// <inheritdoc/>
    public ValueTask DeleteAsync(string name) => _disk.DeleteAsync(_prefix + name);

    /// <inheritdoc/>
    public ValueTask SyncAsync() => _disk.SyncAsync();

    /// <inheritdoc/>
    public async ValueTask<IDisposable?> LockAsync()
    {
        await _disk.StepAsync(writes: true);
        return _image.Locks.TryTake(Name, _process, isShared: false);
    }

    /// <inheritdoc/>
    public IDisposable? TryLockShared() => _image.Locks.TryTake(Name, _process, isShared: true);

    /// <inheritdoc/>
    public (long Free, long Total) MeasureSpace()
    {
        var total = _image.Faults.CapacityBytes ?? LargeDiskBytes;
        return (Math.Max(0, total - _image.UsedBytes), total);
    }
}
