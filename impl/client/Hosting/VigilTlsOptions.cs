namespace Vigil.Client.Hosting;

/// <summary>Specifies the certificates for a client's TLS connections.</summary>
/// <remarks>
/// All files must be in PEM format. The client reads them when it is created. If the files change, the client reads
/// them again for new connections. Open connections are not affected.
/// </remarks>
public sealed record VigilTlsOptions
{
    /// <summary>
    /// Gets the path of the file with the trusted certificate authorities (CAs), or <see langword="null"/> to use the
    /// CAs that the machine trusts.
    /// </summary>
    public string? TrustedCaFile { get; init; }

    /// <summary>
    /// Gets the path of the file with the client certificate, followed by any intermediate certificates. If the value
    /// is <see langword="null"/>, the client presents no certificate.
    /// </summary>
    public string? CertFile { get; init; }

    /// <summary>Gets the path of the file with the certificate's unencrypted private key.</summary>
    /// <remarks>
    /// The path is required if <see cref="CertFile"/> is set, and must be <see langword="null"/> otherwise.
    /// </remarks>
    public string? KeyFile { get; init; }

    /// <summary>Gets a value that indicates whether the client accepts any server certificate.</summary>
    /// <remarks>Use this option only in tests, because it allows man-in-the-middle attacks.</remarks>
    public bool SkipVerification { get; init; }
}
