using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Vigil.Seams.Hosting;

/// <summary>Reads certificates from PEM files.</summary>
internal static class CertificateFiles
{
    /// <summary>Reads this side's certificate and its key.</summary>
    /// <param name="certFile">The certificate, followed by any intermediate certificates.</param>
    /// <param name="keyFile">The certificate's private key, unencrypted.</param>
    /// <exception cref="InvalidDataException">
    /// A file can't be read, or the key does not belong to the certificate.
    /// </exception>
    public static SslStreamCertificateContext ReadOwn(string certFile, string keyFile)
    {
        var chain = ReadAuthorities(certFile);
        try
        {
            var own = X509Certificate2.CreateFromPem(File.ReadAllText(certFile), File.ReadAllText(keyFile));
            chain.RemoveAt(0);
            return SslStreamCertificateContext.Create(Usable(own), chain, offline: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new InvalidDataException($"The key in {keyFile} can't be read: {e.Message}", e);
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            throw new InvalidDataException(
                $"{keyFile} does not hold the key of the certificate in {certFile}: specify a matching certificate"
                + " and an unencrypted key, both in PEM format.",
                e);
        }
    }

    /// <summary>Reads all certificates in a file, in their order.</summary>
    /// <exception cref="InvalidDataException">The file can't be read, or has no certificates.</exception>
    public static X509Certificate2Collection ReadAuthorities(string file)
    {
        var all = new X509Certificate2Collection();
        try
        {
            all.ImportFromPemFile(file);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw new InvalidDataException($"The certificate in {file} can't be read: {e.Message}", e);
        }

        return all.Count > 0
            ? all
            : throw new InvalidDataException(
                $"{file} holds no certificate: it should be in PEM format, which begins with -----BEGIN"
                + " CERTIFICATE-----.");
    }

    /// <summary>On Windows, TLS connections can't use a key that exists only in memory.</summary>
    public static X509Certificate2 Usable(X509Certificate2 own) => OperatingSystem.IsWindows()
        ? X509CertificateLoader.LoadPkcs12(own.Export(X509ContentType.Pkcs12), password: null)
        : own;
}
