using System.Text;
using Vigil.Server.Node.Proofs;

namespace Vigil.Server.Hosting;

/// <summary>Reads the secret that the members share.</summary>
internal static class PeerSecretFile
{
    /// <summary>The maximum file size; a larger file was probably given by mistake.</summary>
    private const int MaxBytes = 64 << 10;

    private const string Remedy =
        "use at least 16 random bytes, such as the output of openssl rand -hex 32, and the same secret on all members";

    /// <summary>Reads the secret: the file's content without a byte order mark and surrounding white space.</summary>
    /// <param name="path">The path of the file.</param>
    /// <exception cref="StartException">The file can't be read, or the secret is too short.</exception>
    public static PeerSecret Read(string path)
    {
        byte[] bytes;
        try
        {
            using var file = File.OpenRead(path);
            if (file.Length > MaxBytes)
            {
                throw new StartException(
                    $"--peer-secret-file {path} has {file.Length} bytes and is not a secret: {Remedy}");
            }

            bytes = new byte[file.Length];
            file.ReadExactly(bytes);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            throw new StartException($"--peer-secret-file can't be read: {e.Message} Create it, and {Remedy}", e);
        }

        var secret = WithoutMark(bytes).Trim(" \t\r\n"u8);
        return secret.Length switch
        {
            0 => throw new StartException($"--peer-secret-file {path} is empty: {Remedy}"),
            < PeerSecret.MinBytes => throw new StartException(
                $"--peer-secret-file {path} holds {secret.Length} bytes, which could be guessed: {Remedy}"),
            _ => new PeerSecret(secret),
        };
    }

    /// <summary>
    /// The secret as bytes of ASCII, if the file begins with a byte order mark: an editor or a shell may have saved the
    /// same text in another encoding than on the other members.
    /// </summary>
    private static ReadOnlySpan<byte> WithoutMark(byte[] bytes)
    {
        if (bytes is [0xef, 0xbb, 0xbf, ..])
        {
            return bytes.AsSpan(3);
        }

        var text = bytes switch
        {
            [0xff, 0xfe, ..] => Encoding.Unicode.GetString(bytes.AsSpan(2)),
            [0xfe, 0xff, ..] => Encoding.BigEndianUnicode.GetString(bytes.AsSpan(2)),
            _ => null,
        };

        // Random bytes may begin like this as well.
        return text is not null && Ascii.IsValid(text) ? Encoding.ASCII.GetBytes(text) : bytes;
    }

    /// <summary>Checks the file's permissions.</summary>
    /// <returns>A warning if other users have access; null if they do not, and on Windows.</returns>
    public static string? CheckPermissions(string path) =>
        !OperatingSystem.IsWindows()
            && (File.GetUnixFileMode(path) & (UnixFileMode.OtherRead | UnixFileMode.OtherWrite)) != 0
            ? $"--peer-secret-file {path} can be read or written by every user of this machine: chmod 600 it"
            : null;
}
