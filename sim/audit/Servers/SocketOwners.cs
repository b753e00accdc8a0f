using System.Globalization;

namespace Vigil.Sim.Audit;

/// <summary>
/// Determines which process owns a connection from the kernel's tables, because members do not identify themselves
/// when they connect to each other.
/// </summary>
internal static class SocketOwners
{
    private static readonly string[] Tables = ["/proc/net/tcp", "/proc/net/tcp6"];

    /// <summary>Finds the process that owns the local end of a connection.</summary>
    /// <param name="port">The local port.</param>
    /// <param name="remotePort">The remote port.</param>
    /// <param name="processes">The IDs of the candidate processes.</param>
    /// <returns>The process ID; null when none of them owns it.</returns>
    public static int? Find(int port, int remotePort, IEnumerable<int> processes)
    {
        var inode = Tables.Where(File.Exists).SelectMany(File.ReadLines).Select(line => InodeOf(line, port, remotePort))
            .FirstOrDefault(inode => inode is not null);
        return inode is null ? null : processes.Cast<int?>().FirstOrDefault(process => Has(process ?? 0, inode));
    }

    /// <summary>
    /// The inode in a line of the kernel's table if the line describes this connection; otherwise null.
    /// </summary>
    internal static string? InodeOf(string line, int port, int remotePort)
    {
        var fields = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return fields.Length > 9 && PortOf(fields[1]) == port && PortOf(fields[2]) == remotePort ? fields[9] : null;
    }

    private static int PortOf(string address) =>
        address.LastIndexOf(':') is >= 0 and var colon
            && int.TryParse(
                address.AsSpan(colon + 1), NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var port)
            ? port
            : -1;

    private static bool Has(int process, string inode)
    {
        try
        {
            return Directory.EnumerateFiles($"/proc/{process}/fd")
                .Any(file => new FileInfo(file).LinkTarget == $"socket:[{inode}]");
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
