using Vigil.Seams;

namespace Vigil.Sim.Engine;

/// <summary>An open file of a <see cref="SimDisk"/>.</summary>
internal sealed class SimDiskFile(SimDisk disk, DiskNode node, string name) : IDiskFile
{
    private bool _isClosed;
    private bool _isBusy;

    public long Length => node.Length;

    public async ValueTask<int> ReadAsync(long offset, Memory<byte> buffer)
    {
        Begin();
        await disk.StepAsync(writes: false);
        _isBusy = false;
        return disk.Read(node, name, offset, buffer.Span);
    }

    /// <remarks>Part of its caller's step: the file does not change, so the order of reads has no effect.</remarks>
    public int Read(long offset, Span<byte> buffer)
    {
        Begin();
        _isBusy = false;
        disk.Allocate();
        disk.OnBlockingRead?.Invoke(name);
        return disk.Read(node, name, offset, buffer);
    }

    public async ValueTask WriteAsync(long offset, ReadOnlyMemory<byte> bytes)
    {
        Begin();
        await disk.WriteStepAsync();
        _isBusy = false;
        disk.Write(node, name, offset, bytes.Span);
    }

    public async ValueTask SyncAsync()
    {
        Begin();
        await disk.SyncStepAsync();
        _isBusy = false;
        disk.Sync(node, name);
    }

    public async ValueTask TruncateAsync(long length)
    {
        Begin();
        await disk.StepAsync(writes: true);
        _isBusy = false;
        disk.Truncate(node, name, length);
    }

    public void Dispose()
    {
        if (!_isClosed)
        {
            _isClosed = true;
            disk.Close(name);
        }
    }

    private void Begin()
    {
        Invariant.Holds(!_isClosed, "A closed file must not be used.");
        Invariant.Holds(!_isBusy, "A file must not be used by concurrent calls.");
        _isBusy = true;
    }
}
