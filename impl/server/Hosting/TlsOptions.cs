using System.Security.Authentication;

namespace Vigil.Server.Hosting;

/// <summary>
/// Specifies the TLS configuration for a member's connections, either with clients or with other members.
/// </summary>
/// <remarks>
/// <para>
/// Certificate and key files must be in PEM format. The member checks the files for changes at each new connection, so
/// you can replace certificates while it runs. Open connections are not affected, unless their certificate is revoked.
/// </para>
/// <para>
/// If a certificate and its key do not match, for example because only one of the two files has been replaced so far,
/// the member keeps using the previous pair.
/// </para>
/// </remarks>
public sealed record TlsOptions
{
    /// <summary>
    /// Gets or sets the path of the file with the server certificate, followed by any intermediate certificates. The
    /// value is <see langword="null"/> if there is no such file.
    /// </summary>
    /// <remarks>
    /// A member also presents its peer certificate as a client certificate when it calls other members. That
    /// certificate must therefore be valid for both server and client authentication.
    /// </remarks>
    public string? CertFile { get; set; }

    /// <summary>Gets or sets the path of the file with the certificate's unencrypted private key.</summary>
    /// <remarks>
    /// The path is required if <see cref="CertFile"/> is set, and must be <see langword="null"/> otherwise.
    /// </remarks>
    public string? KeyFile { get; set; }

    /// <summary>
    /// Gets or sets the path of the file with the trusted certificate authorities (CAs), or <see langword="null"/> to
    /// require no client certificates.
    /// </summary>
    /// <remarks>
    /// The member verifies client certificates against these CAs. Setting this option makes client certificates
    /// required. Between members, the CAs also verify the other member's server certificate. Without this option,
    /// the CAs that the operating system trusts verify that certificate.
    /// </remarks>
    public string? TrustedCaFile { get; set; }

    /// <summary>Gets or sets a value that indicates whether a client's certificate identifies its user.</summary>
    /// <remarks>The user is the certificate's common name. This option requires <see cref="TrustedCaFile"/>.</remarks>
    public bool ClientCertAuth { get; set; }

    /// <summary>
    /// Gets or sets the path of a file with one or more certificate revocation lists in PEM or DER format, or
    /// <see langword="null"/> for no list.
    /// </summary>
    /// <remarks>
    /// The member rejects revoked certificates, and closes their open connections in both directions within 5 seconds.
    /// This option requires <see cref="TrustedCaFile"/>. As in etcd, neither the signature nor the expiration date of
    /// a list is checked.
    /// </remarks>
    public string? CrlFile { get; set; }

    /// <summary>
    /// Gets or sets the common name that the remote party's certificate must have, or <see langword="null"/> to allow
    /// any common name.
    /// </summary>
    /// <remarks>
    /// This option requires <see cref="TrustedCaFile"/>, and can't be combined with <see cref="AllowedHostName"/>.
    /// </remarks>
    public string? AllowedCommonName { get; set; }

    /// <summary>
    /// Gets or sets the host name that the remote party's certificate must be valid for, or <see langword="null"/> to
    /// allow any host name.
    /// </summary>
    /// <remarks>This option requires <see cref="TrustedCaFile"/>.</remarks>
    public string? AllowedHostName { get; set; }

    /// <summary>
    /// Gets or sets a value that indicates whether a client certificate must match the address that the client connects
    /// from. The default, <see langword="null"/>, checks other members but not clients, as etcd does.
    /// </summary>
    /// <remarks>The check applies only to certificates that contain IP addresses or host names.</remarks>
    public bool? ChecksAddress { get; set; }

    /// <summary>
    /// Gets or sets a value that indicates whether the member generates a self-signed certificate at startup if
    /// <see cref="CertFile"/> is not set.
    /// </summary>
    /// <remarks>
    /// The certificate is kept only in memory. It protects against eavesdropping, but not against man-in-the-middle
    /// attacks, because clients can't verify it.
    /// </remarks>
    public bool IsSelfSigned { get; set; }

    /// <summary>
    /// Gets or sets how long the self-signed certificate is valid, in years of 365 days. The default and the minimum
    /// are 1.
    /// </summary>
    public int SelfSignedYears { get; set; } = 1;

    /// <summary>Gets or sets the accepted TLS versions: TLS 1.2, TLS 1.3 or both. The default is both.</summary>
    public SslProtocols Protocols { get; set; } = SslProtocols.Tls12 | SslProtocols.Tls13;

    /// <summary>
    /// Gets or sets the accepted TLS 1.2 cipher suites. An empty list uses the operating system's defaults.
    /// </summary>
    /// <remarks>
    /// Specify each cipher suite by its RFC name or its name in Go. The TLS 1.3 cipher suites are always accepted. This
    /// option is not supported on Windows.
    /// </remarks>
    public IReadOnlyList<string> CipherSuites { get; set; } = [];

    /// <summary>Whether a listener with these options demands a client certificate.</summary>
    internal bool RequiresCertificate => TrustedCaFile is not null;

    /// <summary>Whether any option limits who can connect.</summary>
    internal bool RestrictsCallers =>
        RequiresCertificate || ClientCertAuth || (CrlFile ?? AllowedCommonName ?? AllowedHostName) is not null;

    /// <summary>Whether any option concerns the member's own certificate.</summary>
    internal bool HasCertificate => IsSelfSigned || (CertFile ?? KeyFile) is not null;

    /// <summary>Whether any option limits the TLS versions or the cipher suites.</summary>
    internal bool RestrictsEncryption =>
        CipherSuites.Count > 0 || Protocols != (SslProtocols.Tls12 | SslProtocols.Tls13);
}
