using System.Text;
using Vigil.Replica;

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
        using var reader = new StreamReader(new MemoryStream(bytes));
        var text = reader.ReadToEnd();

        // Any other secret keeps its bytes, even if random bytes begin like UTF-16.
        return Ascii.IsValid(text) ? Encoding.ASCII.GetBytes(text)
            : bytes.AsSpan(bytes.StartsWith(Encoding.UTF8.Preamble) ? Encoding.UTF8.Preamble.Length : 0);
    }

    /// <summary>Checks the file's permissions.</summary>
    /// <returns>A warning if other users have access; null if they do not, and on Windows.</returns>
    public static string? CheckPermissions(string path) =>
        !OperatingSystem.IsWindows()
            && (File.GetUnixFileMode(path) & (UnixFileMode.OtherRead | UnixFileMode.OtherWrite)) != 0
            ? $"--peer-secret-file {path} can be read or written by every user of this machine: chmod 600 it"
            : null;
}
