namespace Vigil.Sim.Engine;

/// <summary>
/// The contents of a file, independent of its name: as processes see them, and as they are on the device.
/// </summary>
internal sealed class DiskNode
{
    public const int SectorBytes = 512;

    private readonly SortedSet<long> _dirty = [];
    private byte[] _bytes = [];
    private byte[] _durable = [];

    /// <summary>The length that processes see.</summary>
    public int Length { get; private set; }

    /// <summary>The length on the device.</summary>
    public int DurableLength { get; private set; }

    /// <summary>The space that was preallocated, also beyond the length.</summary>
    public long ReservedBytes { get; set; }

    /// <summary>The space that the file takes on the disk.</summary>
    public long AllocatedBytes => Math.Max(Length, ReservedBytes);

    /// <summary>Whether a crash could leave other contents than those that processes see.</summary>
    public bool IsDirty => _dirty.Count > 0 || Length != DurableLength;

    /// <summary>The sectors that were written but not synced, in ascending order.</summary>
    public IReadOnlyCollection<long> Dirty => _dirty;

    public ReadOnlySpan<byte> Bytes => _bytes.AsSpan(0, Length);

    public int Read(long offset, Span<byte> buffer)
    {
        var count = (int)Math.Clamp(Length - offset, 0, buffer.Length);
        _bytes.AsSpan((int)Math.Min(offset, Length), count).CopyTo(buffer);
        return count;
    }

    public void Write(long offset, ReadOnlySpan<byte> bytes)
    {
        var end = (int)offset + bytes.Length;
        Grow(ref _bytes, end);
        bytes.CopyTo(_bytes.AsSpan((int)offset));
        Length = Math.Max(Length, end);
        MarkDirty(offset, end);
    }

    public void Truncate(long length)
    {
        var (from, to) = ((int)Math.Min(length, Length), (int)Math.Max(length, Length));
        Grow(ref _bytes, to);
        _bytes.AsSpan(from, to - from).Clear();
        ReservedBytes = length <= Length ? 0 : ReservedBytes;
        Length = (int)length;
        MarkDirty(from, to);
    }

    /// <summary>Writes everything that processes see to the device.</summary>
    /// <returns>The number of bytes written.</returns>
    public long Sync()
    {
        var bytes = (long)_dirty.Count * SectorBytes;
        Grow(ref _durable, Length);
        foreach (var sector in _dirty)
        {
            CopySector(sector, SectorBytes);
        }

        DurableLength = Length;
        _durable.AsSpan(Length).Clear();
        _dirty.Clear();
        return bytes;
    }

    /// <summary>
    /// Called when a sync has failed: the pages count as clean, although the device does not have them.
    /// </summary>
    public void Drop() => _dirty.Clear();

    /// <summary>
    /// Decides what a crash leaves of one unsynced sector: its first <paramref name="kept"/> bytes reach the device.
    /// </summary>
    /// <param name="sector">The number of the sector.</param>
    /// <param name="kept">From 0, nothing, to <see cref="SectorBytes"/>, the whole sector.</param>
    /// <param name="isGarbled">
    /// True if the rest of the sector becomes garbage, neither old nor new. Bytes that the write did not change are
    /// preserved.
    /// </param>
    public void Settle(long sector, int kept, bool isGarbled)
    {
        Grow(ref _durable, (int)((sector + 1) * SectorBytes));
        Grow(ref _bytes, (int)((sector + 1) * SectorBytes));
        CopySector(sector, kept);
        if (!isGarbled)
        {
            return;
        }

        for (var i = (int)(sector * SectorBytes) + kept; i < (sector + 1) * SectorBytes; i++)
        {
            if (_bytes[i] != _durable[i])
            {
                _durable[i] ^= 0x5A;
            }
        }
    }

    /// <summary>Clears the bytes on the device from an offset on, as a truncation that was committed does.</summary>
    public void DiscardDurable(int from) => _durable.AsSpan(Math.Min(from, _durable.Length)).Clear();

    /// <summary>Starts from what is on the device, as after a reboot of the machine.</summary>
    public void Restart(int length)
    {
        Grow(ref _durable, length);
        DurableLength = Length = length;
        _durable.AsSpan(length).Clear();
        _bytes = [.. _durable];
        _dirty.Clear();
    }

    /// <summary>Flips one bit, both on the device and in what processes see.</summary>
    public void Flip(long bit)
    {
        var mask = (byte)(1 << (int)(bit % 8));
        _bytes[(int)(bit / 8)] ^= mask;
        if (bit / 8 < _durable.Length)
        {
            _durable[(int)(bit / 8)] ^= mask;
        }
    }

    private void CopySector(long sector, int count)
    {
        var at = (int)(sector * SectorBytes);
        count = Math.Clamp(Math.Min(_bytes.Length, _durable.Length) - at, 0, count);
        if (count > 0)
        {
            _bytes.AsSpan(at, count).CopyTo(_durable.AsSpan(at));
        }
    }

    private void MarkDirty(long from, long to)
    {
        for (var sector = from / SectorBytes; sector * SectorBytes < to; sector++)
        {
            _dirty.Add(sector);
        }
    }

    private static void Grow(ref byte[] bytes, int length)
    {
        if (bytes.Length < length)
        {
            Array.Resize(ref bytes, Math.Max(length, 2 * bytes.Length));
        }
    }
}
