namespace Vigil.Core;

/// <summary>The immutable file of a <see cref="ValueSegment"/>. Thread-safe.</summary>
internal interface IValueFile
{
    /// <summary>The number by which a manifest names the file; at least 1.</summary>
    long Number { get; }

    /// <summary>Fills <paramref name="buffer"/> from <paramref name="offset"/> on, or throws.</summary>
    void Read(long offset, Span<byte> buffer);

    /// <summary>Reports that the file is damaged, and returns the exception to throw.</summary>
    /// <param name="offset">The place of the damage.</param>
    /// <param name="trouble">What is wrong.</param>
    /// <param name="key">The key, if only its value is damaged; otherwise null.</param>
    Exception Damaged(long offset, string trouble, Bytes? key = null);
}
