using System.Net;
using System.Numerics;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Vigil.Tests.Support;

/// <summary>A certificate authority for tests; its certificates are PEM files.</summary>
internal sealed class TestAuthority : IDisposable
{
    public const string ForServers = "1.3.6.1.5.5.7.3.1";
    public const string ForClients = "1.3.6.1.5.5.7.3.2";

    private static readonly string[] Here = ["localhost", "127.0.0.1"];

    private readonly string _folder;
    private readonly X509Certificate2 _own;

    /// <summary>The intermediate certificates between this authority and the root.</summary>
    private readonly string _chain;
    private int _issued;

    public TestAuthority(string folder, string name, TestAuthority? above = null)
    {
        (_folder, Name) = (folder, name);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, critical: true));
        request.CertificateExtensions.Add(
            new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        if (above is null)
        {
            _own = request.CreateSelfSigned(Now.AddDays(-60), Now.AddDays(60));
            _chain = "";
        }
        else
        {
            using var issued = request.Create(above._own, Now.AddDays(-59), Now.AddDays(59), above.NextNumber());
            _own = issued.CopyWithPrivateKey(key);
            _chain = _own.ExportCertificatePem() + "\n";
        }

        CaFile = Write($"{name}.crt", _own.ExportCertificatePem());
    }

    public static DateTimeOffset Now => DateTimeOffset.UtcNow;

    public string Name { get; }

    /// <summary>The certificate of this authority, for those who trust it.</summary>
    public string CaFile { get; }

    /// <summary>Issues a certificate, by default for this machine, valid today, and for servers and clients.</summary>
    /// <param name="name">The common name, and the name of the files.</param>
    /// <param name="hosts">Addresses and host names; null for this machine, empty for none.</param>
    /// <param name="from">The start of validity, in days from now.</param>
    /// <param name="until">The end of validity, in days from now.</param>
    /// <param name="usage">Object identifiers of extended key usages; null for servers and clients.</param>
    public (string Cert, string Key) Issue(
        string name, string[]? hosts = null, int from = -1, int until = 1, string[]? usage = null)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension(
            [.. (usage ?? [ForServers, ForClients]).Select(use => new Oid(use))], critical: false));
        if (hosts is not { Length: 0 })
        {
            var names = new SubjectAlternativeNameBuilder();
            foreach (var host in hosts ?? Here)
            {
                if (IPAddress.TryParse(host, out var address))
                {
                    names.AddIpAddress(address);
                }
                else
                {
                    names.AddDnsName(host);
                }
            }

            request.CertificateExtensions.Add(names.Build());
        }

        using var issued = request.Create(_own, Now.AddDays(from), Now.AddDays(until), NextNumber());
        return (
            Write($"{name}.crt", issued.ExportCertificatePem() + "\n" + _chain),
            Write($"{name}.key", key.ExportPkcs8PrivateKeyPem()));
    }

    /// <summary>Writes a revocation list with exactly these certificates and returns its path.</summary>
    public string Revoke(bool isPem, params string[] certFiles)
    {
        var list = new CertificateRevocationListBuilder();
        foreach (var file in certFiles)
        {
            using var revoked = X509CertificateLoader.LoadCertificateFromFile(file);
            list.AddEntry(revoked);
        }

        var bytes = list.Build(_own, 1, Now.AddDays(1), HashAlgorithmName.SHA256);
        var path = Path.Combine(_folder, $"{Name}.crl");
        File.WriteAllBytes(
            path, isPem ? System.Text.Encoding.ASCII.GetBytes(PemEncoding.WriteString("X509 CRL", bytes)) : bytes);
        return path;
    }

    public void Dispose() => _own.Dispose();

    private byte[] NextNumber() => new BigInteger(++_issued + 1000).ToByteArray(isUnsigned: true, isBigEndian: true);

    private string Write(string name, string text)
    {
        var path = Path.Combine(_folder, name);
        File.WriteAllText(path, text);
        return path;
    }
}
