namespace Vigil.Server.Hosting.Tls;

/// <summary>The certificates of an open connection, which a later revocation list can contain.</summary>
/// <param name="serials">The serial numbers of the certificate and its authorities.</param>
/// <param name="state">The files that the handshake used.</param>
internal sealed class CheckedChain(byte[][] serials, TlsState state)
{
    /// <summary>How often the certificates are compared with the revocation lists.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private TlsState _checked = state;

    /// <summary>Checks the certificates again if the files have changed.</summary>
    /// <returns>A sentence without its subject; null if none was revoked.</returns>
    public string? FindRevoked(TlsState current) =>
        ReferenceEquals(Interlocked.Exchange(ref _checked, current), current) ? null : current.FindRevoked(serials);
}
