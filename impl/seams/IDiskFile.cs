namespace Vigil.Seams;

/// <summary>An open file. Not thread-safe. Disposing it closes the file, but does not make writes durable.</summary>
public interface IDiskFile : IDisposable
{
    /// <summary>The length of the file in bytes.</summary>
    long Length { get; }

    /// <summary>
    /// Reads from <paramref name="offset"/> until <paramref name="buffer"/> is full or the file ends.
    /// </summary>
    /// <returns>The number of bytes read; less than requested only at the end of the file.</returns>
    ValueTask<int> ReadAsync(long offset, Memory<byte> buffer);

    /// <summary>
    /// Like <see cref="ReadAsync"/>, but on the calling thread. Any number of threads may call it at once on a file
    /// that is not being changed.
    /// </summary>
    /// <exception cref="NotSupportedException">The implementation reads only asynchronously.</exception>
    int Read(long offset, Span<byte> buffer) =>
        throw new NotSupportedException($"{GetType()} does not implement {nameof(IDiskFile)}.{nameof(Read)}.");

    /// <summary>
    /// Writes <paramref name="bytes"/> at <paramref name="offset"/>, and extends the file if necessary.
    /// </summary>
    /// <exception cref="IOException">
    /// The device is full or has failed. Any part of the bytes may have been written.
    /// </exception>
    ValueTask WriteAsync(long offset, ReadOnlyMemory<byte> bytes);

    /// <summary>Makes all previous writes durable.</summary>
    /// <exception cref="IOException">
    /// The writes may or may not be durable. Retrying proves nothing, because the device may have dropped what it
    /// could not write.
    /// </exception>
    ValueTask SyncAsync();

    /// <summary>Truncates the file, or extends it with zeros, to <paramref name="length"/>.</summary>
    ValueTask TruncateAsync(long length);
}
