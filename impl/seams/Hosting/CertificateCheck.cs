using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Vigil.Seams.Hosting;

/// <summary>Verifies the peer's certificate.</summary>
internal static class CertificateCheck
{
    /// <summary>Creates the chain policy for verifying a peer's certificate.</summary>
    /// <remarks>
    /// As in Go, a trusted CA need not be a root. .NET only supports roots, so <see cref="WhyRefused"/> checks
    /// whether the chain contains one of the authorities, and must always be called.
    /// </remarks>
    /// <param name="authorities">The only trusted authorities; null for those that the machine trusts.</param>
    public static X509ChainPolicy PolicyOf(X509Certificate2Collection? authorities)
    {
        // A certificate can name URLs to download others from, so any peer could make this process call any address.
        var policy = new X509ChainPolicy
        {
            DisableCertificateDownloads = true,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        if (authorities is not null)
        {
            policy.TrustMode = X509ChainTrustMode.CustomRootTrust;
            policy.CustomTrustStore.AddRange(authorities);
            policy.VerificationFlags = X509VerificationFlags.AllowUnknownCertificateAuthority;
        }

        return policy;
    }

    /// <summary>
    /// Gets the reason to reject the certificate and what to do about it, as a sentence without its subject; null if
    /// it is valid.
    /// </summary>
    /// <param name="certificate">The peer's certificate.</param>
    /// <param name="chain">The chain that was built for it.</param>
    /// <param name="errors">The errors that .NET found.</param>
    /// <param name="host">The expected host; null to accept any.</param>
    /// <param name="trusted">The command-line flag that sets the authorities.</param>
    public static string? WhyRefused(
        X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors, string? host, string trusted)
    {
        if (certificate is not X509Certificate2 shown || chain is null)
        {
            return "has no certificate";
        }

        const X509ChainStatusFlags Unknown = X509ChainStatusFlags.UntrustedRoot | X509ChainStatusFlags.PartialChain;
        var found = chain.ChainStatus.Aggregate(
            X509ChainStatusFlags.NoError, (all, status) => all | status.Status);
        if (chain.ChainPolicy.TrustMode == X509ChainTrustMode.CustomRootTrust)
        {
            found = HasAuthority(chain) ? found & ~Unknown : found | X509ChainStatusFlags.UntrustedRoot;
        }

        if (errors == SslPolicyErrors.None && found == X509ChainStatusFlags.NoError)
        {
            return null;
        }

        return found switch
        {
            _ when Has(found, Unknown) =>
                $"has a certificate of {shown.Subject}, issued by {IssuerOf(shown)}, which is not a trusted CA:"
                + $" {trusted} names the trusted CAs",
            _ when Has(found, X509ChainStatusFlags.NotTimeValid) && shown.NotAfter < DateTime.Now =>
                $"has a certificate that expired at {shown.NotAfter.ToUniversalTime():u}: renew the certificate",
            _ when Has(found, X509ChainStatusFlags.NotTimeValid) =>
                $"has a certificate that is not valid before {shown.NotBefore.ToUniversalTime():u}: check the clocks",
            _ when Has(found, X509ChainStatusFlags.NotValidForUsage) => "has a certificate that is not for "
                + (host is null ? "clients: clientAuth" : "servers: serverAuth") + " must be in its extended key usage",
            _ when found != X509ChainStatusFlags.NoError => $"has a certificate that is not valid: {found}",
            _ => $"has a certificate for {NamesOf(shown)}, not for {host}: use an address or a name that it is for",
        };
    }

    /// <summary>Gets the IP addresses and the DNS names that a certificate is valid for.</summary>
    public static (IReadOnlyList<string> Addresses, IReadOnlyList<string> Names) HostsOf(X509Certificate2 certificate)
    {
        var hosts = certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().ToList();
        return (
            [.. hosts.SelectMany(names => names.EnumerateIPAddresses()).Select(address => address.ToString())],
            [.. hosts.SelectMany(names => names.EnumerateDnsNames())]);
    }

    /// <summary>
    /// Compares whole certificates: to .NET, they are equal if issuer and serial number are, which can be forged.
    /// </summary>
    private static bool HasAuthority(X509Chain chain) => chain.ChainElements.Any(part =>
        chain.ChainPolicy.CustomTrustStore.Any(trusted =>
            trusted.RawDataMemory.Span.SequenceEqual(part.Certificate.RawDataMemory.Span)));

    private static string IssuerOf(X509Certificate2 certificate) =>
        certificate.Issuer == certificate.Subject ? "itself" : certificate.Issuer;

    private static bool Has(X509ChainStatusFlags found, X509ChainStatusFlags any) => (found & any) != 0;

    private static string NamesOf(X509Certificate2 certificate)
    {
        var (addresses, names) = HostsOf(certificate);
        return names.Count + addresses.Count == 0 ? "no host" : string.Join(", ", names.Concat(addresses));
    }
}
