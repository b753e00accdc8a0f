namespace Vigil.Seams;

/// <summary>Represents an open file of an <see cref="IDisk"/>.</summary>
/// <remarks>A file is not thread-safe. Disposing the file closes it, but does not make its writes durable.</remarks>
public interface IDiskFile : IDisposable
{
    /// <summary>Gets the length of the file, in bytes.</summary>
    long Length { get; }

    /// <summary>
    /// Reads from <paramref name="offset"/> until <paramref name="buffer"/> is full or the end of the file is reached.
    /// </summary>
    /// <returns>The number of bytes read, which is less than the buffer's length only at the end of the file.</returns>
    ValueTask<int> ReadAsync(long offset, Memory<byte> buffer);

    /// <summary>Reads like <see cref="ReadAsync"/>, but synchronously on the calling thread.</summary>
    /// <remarks>
    /// Any number of threads can call this method concurrently, as long as the file is not being changed.
    /// </remarks>
    /// <exception cref="NotSupportedException">The implementation supports only asynchronous reads.</exception>
    int Read(long offset, Span<byte> buffer) =>
        throw new NotSupportedException($"{GetType()} does not implement {nameof(IDiskFile)}.{nameof(Read)}.");

    /// <summary>
    /// Writes <paramref name="bytes"/> at <paramref name="offset"/>, and extends the file if necessary.
    /// </summary>
    /// <exception cref="IOException">
    /// The device is full or has failed. Any part of the bytes may have been written.
    /// </exception>
    ValueTask WriteAsync(long offset, ReadOnlyMemory<byte> bytes);

    /// <summary>Makes all previous writes to the file durable (fsync).</summary>
    /// <exception cref="IOException">
    /// The sync failed, and the writes may or may not be durable. A successful retry does not prove that they are
    /// durable, because the device may have dropped the data that it could not write.
    /// </exception>
    ValueTask SyncAsync();

    /// <summary>
    /// Sets the length of the file to <paramref name="length"/>, by truncating the file or extending it with zeros.
    /// </summary>
    ValueTask TruncateAsync(long length);
}
