using System.Text;
using Vigil.Seams;
using Vigil.Seams.Hosting;

namespace Vigil.Client.Hosting;

/// <summary>
/// Stores each watch position in its own file, so that the position survives process crashes and power failures.
/// </summary>
/// <remarks>
/// To save a position, this class writes a temporary file, flushes it to disk and renames it. A crash during the save
/// leaves either the old or the new position. After the save completes, the new position is durable. You can use
/// different names concurrently.
/// </remarks>
public sealed class FileCursorStore : IWatchCursorStore
{
    private const string Header = "vigil watch cursor 3";

    /// <summary>The headers of all formats. A position of format 1 is a revision, and format 2 names no keys.</summary>
    private static readonly string[] Headers = ["vigil watch cursor 1", "vigil watch cursor 2", Header];

    private readonly string _directory;

    /// <summary>
    /// Initializes a new instance of the <see cref="FileCursorStore"/> class that stores positions in
    /// <paramref name="directory"/>. The directory is created if it does not exist.
    /// </summary>
    /// <exception cref="IOException">The directory can't be created.</exception>
    public FileCursorStore(string directory)
    {
        _directory = Durable.CreateDirectory(directory);
    }

    /// <inheritdoc/>
    public ValueTask<WatchPosition?> LoadAsync(string name, CancellationToken cancellationToken)
    {
        using (CallerContext.Leave())
        {
            return ReadAsync(name, cancellationToken);
        }
    }

    /// <inheritdoc/>
    public ValueTask SaveAsync(string name, WatchPosition position, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(position);
        using (CallerContext.Leave())
        {
            return WriteAsync(name, position, cancellationToken);
        }
    }

    private async ValueTask<WatchPosition?> ReadAsync(string name, CancellationToken cancellationToken)
    {
        var path = PathOf(name);
        if (!File.Exists(path))
        {
            return null;
        }

        var lines = await File.ReadAllLinesAsync(path, cancellationToken);
        return lines is [var header, var text] && Headers.Contains(header)
            && WatchPosition.TryParse(text, out var position)
            ? position
            : throw new InvalidDataException(
                $"{path} is not a watch cursor file: it should have the line '{Header}' and a position. Restore the"
                + " file, or delete it to start from the position in the watch options.");
    }

    private async ValueTask WriteAsync(string name, WatchPosition position, CancellationToken cancellationToken)
    {
        var path = PathOf(name);
        var text = $"{Header}\n{position}\n";
        await using var file = new FileStream($"{path}.part", FileMode.Create, FileAccess.Write, FileShare.None);
        await file.WriteAsync(Encoding.ASCII.GetBytes(text), cancellationToken);
        Durable.Publish(file, path);
    }

    private string PathOf(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return Path.Combine(_directory, $"{Uri.EscapeDataString(StrictUtf8.Checked(name))}.cursor");
    }
}
