namespace Vigil.Sim.RaceFinder;

/// <summary>Redirects the databases of SQLite, whose native code bypasses the hooks for files.</summary>
/// <remarks>SQLite keeps its journals next to the database, so they follow it.</remarks>
internal static class SqliteFiles
{
    /// <summary>The flags of <c>sqlite3_open_v2</c>.</summary>
    private const int ReadOnlyFlag = 0x1, UriFlag = 0x40, MemoryFlag = 0x80;

    private const string Scheme = "file:";

    /// <summary>Returns the name that SQLite must open.</summary>
    /// <param name="disk">The disk of the calling machine.</param>
    /// <param name="name">The file name or URI.</param>
    /// <param name="flags">The flags of <c>sqlite3_open_v2</c>.</param>
    public static string Locate(MachineDisk disk, string name, int flags)
    {
        var isUri = (flags & UriFlag) != 0 && name.StartsWith(Scheme, StringComparison.Ordinal);
        var (file, query) = isUri ? ParseUri(name) : (name, "");
        var parameters = query.Split('?', '&');
        if (file is "" or ":memory:" || (flags & MemoryFlag) != 0 || parameters.Contains("mode=memory"))
        {
            return name;
        }

        var path = Path.GetFullPath(file);
        var isReadOnly = (flags & ReadOnlyFlag) != 0 || parameters.Contains("mode=ro");
        if (!isReadOnly && disk.Mounts.IsOutside(path))
        {
            disk.Mounts.Claim(path);
            disk.Mounts.Claim($"{path}-wal");
        }

        var location = disk.Mounts.Locate(path);
        if (!isReadOnly && disk.NameOf(location) is { } onDisk)
        {
            disk.NativeFile ??= onDisk;
        }

        var segments = location.Split('/').Select(Uri.EscapeDataString);
        return location == path ? name : isUri ? $"{Scheme}{string.Join('/', segments)}{query}" : location;
    }

    /// <returns>The decoded path, and the query with its question mark.</returns>
    private static (string File, string Query) ParseUri(string uri)
    {
        var queryStart = uri.IndexOf('?', StringComparison.Ordinal) is var index and >= 0 ? index : uri.Length;
        var file = uri[Scheme.Length..queryStart];
        if (file.StartsWith("//", StringComparison.Ordinal))
        {
            // The authority is empty or localhost.
            file = file[Math.Max(0, file.IndexOf('/', 2))..];
        }

        return (Uri.UnescapeDataString(file), uri[queryStart..]);
    }
}
