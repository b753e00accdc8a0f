using System.Diagnostics.CodeAnalysis;
using Vigil.Seams;

namespace Vigil.Sim.Engine;

/// <summary>
/// A machine's disk as one process sees it. Every call is a step, before which the process may be killed.
/// </summary>
/// <remarks>
/// A call takes effect at once, in the step after its caller's, so a kill comes either before or after it. Only a
/// crash of the machine tears writes.
/// </remarks>
internal sealed class SimDisk : IDisk
{
    /// <summary>The errors EIO and ENOSPC.</summary>
    private const int DeviceFailed = 5;
    private const int Full = 28;

    private readonly SimProcess _process;
    private readonly DiskImage _image;
    private readonly Dictionary<string, int> _open = new(StringComparer.Ordinal);
    private readonly int _resource;

    /// <summary>Gives a process a disk.</summary>
    /// <param name="process">The process that uses the disk until it is killed.</param>
    /// <param name="image">The contents of the disk.</param>
    public SimDisk(SimProcess process, DiskImage image)
    {
        _process = process;
        _image = image;
        _resource = process.Scheduler.Causality.NewObject();
    }

    /// <summary>Called with the name of each file that is deleted; null for no callback.</summary>
    public Action<string>? OnDeleted { get; init; }

    /// <summary>Called with the name of a file before each blocking read of it; null for no callback.</summary>
    public Action<string>? OnBlockingRead { get; init; }

    /// <inheritdoc/>
    public string Name => _image.Name;

    private ChoiceStream Choices => _process.Scheduler.Choices;

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<string>> ListAsync()
    {
        await StepAsync(writes: false);
        return _image.Names;
    }

    /// <inheritdoc/>
    public async ValueTask<IDiskFile> OpenAsync(string name, bool create)
    {
        await StepAsync(writes: create);
        if (create && !_image.Has(name))
        {
            Create(name);
        }

        var node = _image.Find(name);
        _open[name] = _open.GetValueOrDefault(name) + 1;
        return new SimDiskFile(this, node, name);
    }

    /// <inheritdoc/>
    public async ValueTask RenameAsync(string from, string to)
    {
        await StepAsync(writes: true);
        Invariant.Holds(!_open.ContainsKey(from) && !_open.ContainsKey(to), "An open file must not be renamed.");
        Rename(from, to);
    }

    /// <inheritdoc/>
    public async ValueTask DeleteAsync(string name)
    {
        await StepAsync(writes: true);
        Invariant.Holds(!_open.ContainsKey(name), "An open file must not be deleted.");
        Delete(name);
    }

    /// <inheritdoc/>
    public async ValueTask SyncAsync()
    {
        await SyncStepAsync();
        SyncNames();
    }

    /// <inheritdoc/>
    public async ValueTask<IDisposable?> LockAsync()
    {
        await StepAsync(writes: true);
        return _image.Locks.TryTake(directory: "", _process, isShared: false);
    }

    internal async ValueTask StepAsync(bool writes)
    {
        // Without ConfigureAwait(false), so that the call resumes in its lane, and not at all once the process is
        // killed.
        await Task.Yield();
        if (writes && _image.IsFrozen)
        {
            await _image.ThawedAsync();
        }

        _process.Scheduler.Touch(_resource, writes);
    }

    /// <summary>Runs a step that may hang, for a while or forever.</summary>
    internal async ValueTask WriteStepAsync()
    {
        await StepAsync(writes: true);
        await HangAsync();
    }

    internal async ValueTask SyncStepAsync()
    {
        await StepAsync(writes: true);
        await HangAsync();
        if (Choices.Chance(ChoiceKind.Disk, "disk.slow", _image.Faults.SlowSyncPercent))
        {
            await Task.Delay(_image.Faults.SlowSync, _process.Clock, CancellationToken.None);
            _process.Scheduler.Touch(_resource, writes: true);
        }
    }

    private async ValueTask HangAsync()
    {
        if (Choices.Chance(ChoiceKind.Disk, "disk.hang", _image.Faults.HangPercent))
        {
            _image.Hanging++;
            await Task.Delay(_image.Faults.Hang, _process.Clock, CancellationToken.None);
            _image.Hanging--;
            _process.Scheduler.Touch(_resource, writes: true);
        }
    }

    [SuppressMessage("Usage", "CA2201", Justification = "It stands for the runtime.")]
    internal void Allocate()
    {
        if (Choices.Chance(ChoiceKind.Disk, "disk.memory", _image.Faults.NoMemoryPercent))
        {
            throw new OutOfMemoryException();
        }
    }

    internal void Close(string name)
    {
        if (--_open[name] == 0)
        {
            _open.Remove(name);
        }
    }

    internal void Create(string name)
    {
        Refuse($"{name} can't be created", _image.Faults.FailWritePercent);
        _image.Create(name);
    }

    internal void Rename(string from, string to)
    {
        Refuse($"{from} can't be renamed", _image.Faults.FailWritePercent);
        _image.Rename(from, to);
    }

    internal void Delete(string name)
    {
        Refuse($"{name} can't be deleted", _image.Faults.FailWritePercent);
        _image.Delete(name);
        OnDeleted?.Invoke(name);
    }

    internal void SyncNames()
    {
        Refuse("the names can't be synced", _image.Faults.FailSyncPercent);
        _image.SyncNames();
    }

    internal int Read(DiskNode node, string name, long offset, Span<byte> buffer)
    {
        if (Choices.Chance(ChoiceKind.Disk, "disk.read", _image.Faults.FailReadPercent))
        {
            _image.Refused++;
            throw Failed($"{name} can't be read");
        }

        return node.Read(offset, buffer);
    }

    internal void Write(DiskNode node, string name, long offset, ReadOnlySpan<byte> bytes)
    {
        var room = FreeBytes;
        var growth = Math.Max(0, offset + bytes.Length - node.AllocatedBytes);
        var refusal = Refusal($"{name} can't be written", _image.Faults.FailWritePercent);
        if (refusal is null && growth <= room)
        {
            node.Write(offset, bytes);
            return;
        }

        // Part of it may have been written.
        var part = growth > room ? bytes.Length - (int)(growth - room) : bytes.Length;
        part = Math.Max(0, part) / 2 * Choices.Next(ChoiceKind.Disk, "disk.part", 3);
        if (part > 0)
        {
            node.Write(offset, bytes[..part]);
        }

        _image.Refused++;
        throw refusal ?? NoSpace();
    }

    internal void Reserve(DiskNode node, long bytes)
    {
        if (bytes - node.AllocatedBytes > FreeBytes)
        {
            _image.Refused++;
            throw NoSpace();
        }

        node.ReservedBytes = Math.Max(node.ReservedBytes, bytes);
    }

    internal void Truncate(DiskNode node, string name, long length)
    {
        Refuse($"{name} can't be cut", _image.Faults.FailWritePercent);
        node.Truncate(length);
    }

    internal void Sync(DiskNode node, string name)
    {
        if (Refusal($"{name} can't be synced", _image.Faults.FailSyncPercent) is { } refusal)
        {
            _image.Refused++;
            if (_image.Faults.DropsAfterFailedSync)
            {
                node.Drop();
            }

            throw refusal;
        }

        _image.BytesSynced += node.Sync();
    }

    private void Refuse(string what, int percent)
    {
        if (Refusal(what, percent) is { } refusal)
        {
            _image.Refused++;
            throw refusal;
        }
    }

    private IOException? Refusal(string what, int percent)
    {
        var call = _image.CountCall();
        return call == _image.Faults.FailCall || Choices.Chance(ChoiceKind.Disk, "disk.fail", percent)
            ? Failed(what)
            : null;
    }

    private long FreeBytes =>
        _image.Faults.CapacityBytes is { } limit ? Math.Max(0, limit - _image.UsedBytes) : long.MaxValue;

    private IOException NoSpace() => new($"No space left on device: {Name}", Full);

    private IOException Failed(string what) => new($"Input/output error: {Name}: {what}", DeviceFailed);
}
