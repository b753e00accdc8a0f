using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Vigil.Seams.Hosting;

namespace Vigil.Server.Hosting.Tls;

/// <summary>Creates self-signed certificates.</summary>
internal static class SelfSigned
{
    private const string ForServers = "1.3.6.1.5.5.7.3.1";
    private const string ForClients = "1.3.6.1.5.5.7.3.2";

    /// <summary>Creates a certificate for a member, valid from now on.</summary>
    /// <param name="hosts">The addresses and names, without ports.</param>
    /// <param name="years">The validity in years of 365 days.</param>
    public static SslStreamCertificateContext Create(IEnumerable<string> hosts, int years)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("O=Vigil", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        foreach (var host in hosts.Distinct())
        {
            if (IPAddress.TryParse(host.Trim('[', ']'), out var address))
            {
                names.AddIpAddress(address);
            }
            else
            {
                names.AddDnsName(host);
            }
        }

        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(
            new X509EnhancedKeyUsageExtension([new Oid(ForServers), new Oid(ForClients)], critical: false));
        var now = DateTimeOffset.UtcNow;
        var made = CertificateFiles.Usable(request.CreateSelfSigned(now, now.AddDays(365.0 * years)));
        return SslStreamCertificateContext.Create(made, additionalCertificates: null, offline: true);
    }
}
