using Microsoft.Win32.SafeHandles;

namespace Vigil.Server.Hosting.Observing;

/// <summary>The audit log's file, which is rotated when it gets too long, or the standard output.</summary>
/// <remarks>
/// Not thread-safe. If a file can't be rotated, it grows; this is tried again when it has grown by as much again.
/// </remarks>
/// <param name="options">The file's path and limits.</param>
/// <param name="onUnrotated">Called with the cause when the file can't be rotated.</param>
internal sealed class AuditFile(ObservingOptions options, Action<string> onUnrotated) : IDisposable
{
    private const string Standard = "stdout";

    /// <summary>The open file; null if there is none.</summary>
    private Stream? _file;

    /// <summary>The length at which the file is rotated.</summary>
    private long _maxBytes = options.AuditLogBytesMax;

    /// <summary>Opens the file, if it is not open.</summary>
    /// <exception cref="IOException">It can't be written.</exception>
    /// <exception cref="UnauthorizedAccessException">It can't be written.</exception>
    public Stream Open() => _file ??= OpenNew();

    /// <summary>Adds a line.</summary>
    /// <exception cref="IOException">The line can't be written.</exception>
    /// <exception cref="UnauthorizedAccessException">The file can't be opened.</exception>
    public void Write(ReadOnlySpan<byte> line)
    {
        var file = Open();
        if (file.CanSeek && file.Position > 0 && file.Position + line.Length > _maxBytes)
        {
            file = Rotate(file);
        }

        file.Write(line);
    }

    public void Dispose()
    {
        _file?.Dispose();
        _file = null;
    }

    private Stream Rotate(Stream full)
    {
        var bytes = full.Position;
        Dispose();
        try
        {
            Rename();
            _maxBytes = options.AuditLogBytesMax;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _maxBytes = bytes + options.AuditLogBytesMax;
            onUnrotated(e.Message);
        }

        return Open();
    }

    /// <summary>
    /// The current file becomes number 1, and the others move up by one, up to a gap that a failed attempt has left;
    /// the last one is deleted. If none are kept, the current file is deleted.
    /// </summary>
    private void Rename()
    {
        var path = options.AuditLog ?? "";
        if (options.AuditLogFilesMax == 0)
        {
            File.Delete(path);
            return;
        }

        var free = 1;
        while (free < options.AuditLogFilesMax && File.Exists($"{path}.{free}"))
        {
            free++;
        }

        for (var number = free; number > 1; number--)
        {
            File.Move($"{path}.{number - 1}", $"{path}.{number}", overwrite: true);
        }

        File.Move(path, $"{path}.1", overwrite: true);
    }

    private Stream OpenNew()
    {
        if (options.AuditLog is not { } path || path == Standard)
        {
            return OpenStandard();
        }

        var mode = new FileStreamOptions
        {
            Mode = FileMode.Append,
            Access = FileAccess.Write,
            Share = FileShare.Read,
            BufferSize = 0,
        };
        if (!OperatingSystem.IsWindows())
        {
            mode.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        return new FileStream(path, mode);
    }

    /// <remarks>
    /// The console's stream hides that the reader of a pipe has left. But if the output goes to a file, another stream
    /// would have a position of its own, and write over what the process prints.
    /// </remarks>
    private static Stream OpenStandard()
    {
        var output = OperatingSystem.IsWindows()
            ? null
            : new FileStream(new SafeFileHandle(1, ownsHandle: false), FileAccess.Write, bufferSize: 0);
        return output is { CanSeek: false } ? output : Console.OpenStandardOutput();
    }
}
