namespace Vigil.Seams.Hosting;

/// <summary>A value that is read from files, and read again when one of them changes. Thread-safe.</summary>
/// <remarks>
/// Files that are replaced one by one may be inconsistent for a moment, so the previous value is kept until they can
/// be read again. Changes are detected by modification time and length, without reading the files.
/// </remarks>
/// <typeparam name="T">The type of the value; must be immutable.</typeparam>
internal sealed class RenewedFiles<T>
    where T : class
{
    /// <summary>Guards the fields below. Held while the files are read, so that they are read only once.</summary>
    private readonly object _gate = new();
    private readonly IReadOnlyList<string> _paths;
    private readonly Func<T> _read;
    private (DateTime Written, long Length)[] _seen;
    private T _value;

    /// <summary>Reads the files for the first time.</summary>
    /// <param name="paths">
    /// The files to check for changes; links are followed. Empty for a value that never changes.
    /// </param>
    /// <param name="read">Reads the files and creates the value.</param>
    /// <exception cref="InvalidDataException">The files can't be used; the message says which one and why.</exception>
    public RenewedFiles(IReadOnlyList<string> paths, Func<T> read)
    {
        _paths = paths;
        _read = read;
        _value = read();

        // The first call to Read reads the files again, so a change during the constructor is not missed.
        _seen = [];
    }

    /// <summary>Gets the current value; if the files can't be read, the previous one.</summary>
    /// <param name="complain">Called with the problem, on every call for as long as it persists.</param>
    public T Read(Action<string> complain)
    {
        lock (_gate)
        {
            try
            {
                var now = _paths.Select(Look).ToArray();
                if (!now.SequenceEqual(_seen))
                {
                    _value = _read();
                    _seen = now;
                }
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
            {
                complain($"{e.Message} The files that were read before stay in use.");
            }

            return _value;
        }
    }

    private static (DateTime Written, long Length) Look(string path)
    {
        using var file = File.OpenHandle(path);
        return (File.GetLastWriteTimeUtc(file), RandomAccess.GetLength(file));
    }
}
