using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.IdentityModel.Tokens;
using Vigil.Seams;
using Vigil.Server.Auth.Jwt;

namespace Vigil.Server.Hosting;

/// <summary>Reads the key files of JSON Web Tokens.</summary>
internal static class JwtKeyFiles
{
    private const string Certificate = "CERTIFICATE";
    private const string Own = "priv-key";
    private const string Known = "pub-key";

    private static readonly string[] Methods =
        ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "HS256", "HS384", "HS512"];

    /// <summary>Reads and checks the configured keys.</summary>
    /// <exception cref="StartException">A key can't be used; the message says why.</exception>
    public static JwtKeys Read(JwtOptions options)
    {
        var method = options.SignMethod;
        if (!Methods.Contains(method) && method != Ed25519Key.Algorithm)
        {
            throw new StartException(
                $"--auth-token has sign-method={method}, which is unknown: specify one of {string.Join(", ", Methods)}"
                + $" or {Ed25519Key.Algorithm}");
        }

        if (options.PrivateKeyFile is null && (options.PublicKeyFile is null || method.StartsWith("HS", default)))
        {
            throw new StartException("--auth-token jwt has no key: add priv-key=<file>");
        }

        var own = options.PrivateKeyFile is { } file ? Read(Own, file, method) : null;
        var known = options.PublicKeyFile is { } other ? Read(Known, other, method) : own;
        if (own is not null && known is not null && !BelongTogether(own, known, method))
        {
            throw new StartException(
                $"--auth-token has pub-key={options.PublicKeyFile} and priv-key={options.PrivateKeyFile}, which are not"
                + " a pair: omit pub-key, and priv-key is used for both");
        }

        return new JwtKeys(
            method,
            own is null ? null : new SigningCredentials(own, method),
            known ?? throw Invariant.Unreachable("Neither a private nor a public key is set."),
            options.Ttl);
    }

    private static SecurityKey Read(string name, string file, string method)
    {
        try
        {
            SecurityKey key = method[..2] switch
            {
                "HS" => new SymmetricSecurityKey(File.ReadAllBytes(file)),
                "ES" => new ECDsaSecurityKey(
                    Import(ECDsa.Create(), File.ReadAllText(file), static shown => shown.GetECDsaPublicKey())),
                "Ed" => Ed25519Key.Read(File.ReadAllText(file)),
                _ => new RsaSecurityKey(
                    Import(RSA.Create(), File.ReadAllText(file), static shown => shown.GetRSAPublicKey())),
            };
            Try(key, method, isOwn: name == Own);
            return key;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException
            or CryptographicException)
        {
            var remedy = method.StartsWith("HS", StringComparison.Ordinal)
                ? $"Specify a file of {BitsOf(method) / 8} random bytes"
                : "Specify a PEM file that is not encrypted";
            throw new StartException(
                $"--auth-token has {name}={file}, which is not a key for {method}: {e.Message} {remedy}", e);
        }
    }

    /// <summary>Tests a key, so that a problem is found at the start and not by the first login.</summary>
    /// <exception cref="ArgumentException">The key can't be used.</exception>
    private static void Try(SecurityKey key, string method, bool isOwn)
    {
        if (key is SymmetricSecurityKey && key.KeySize < BitsOf(method))
        {
            throw new ArgumentException($"It has {key.KeySize} bits, but needs at least {BitsOf(method)}.");
        }

        try
        {
            if (isOwn)
            {
                key.CryptoProviderFactory.CreateForSigning(key, method).Sign([0]);
            }
            else
            {
                key.CryptoProviderFactory.CreateForVerifying(key, method);
            }
        }
        catch (Exception e) when (e is ArgumentException or InvalidOperationException or NotSupportedException
            or CryptographicException)
        {
            throw new ArgumentException(
                isOwn ? "It can't sign: it is a public key, or too short." : "It has the wrong size.", e);
        }
    }

    /// <summary>The hash size in bits, from the method's name.</summary>
    private static int BitsOf(string method) => int.Parse(method.AsSpan(2), CultureInfo.InvariantCulture);

    /// <summary>Whether the keys are a pair; otherwise this member would refuse its own tokens.</summary>
    private static bool BelongTogether(SecurityKey own, SecurityKey known, string method)
    {
        var text = "signed"u8.ToArray();
        var signed = own.CryptoProviderFactory.CreateForSigning(own, method).Sign(text);
        return known.CryptoProviderFactory.CreateForVerifying(known, method).Verify(text, signed);
    }

    /// <summary>Imports a key from PEM; a public key may also be in a certificate.</summary>
    private static T Import<T>(T empty, string pem, Func<X509Certificate2, T?> read)
        where T : AsymmetricAlgorithm
    {
        if (PemEncoding.TryFind(pem, out var found) && pem[found.Label] == Certificate)
        {
            using var certificate = X509Certificate2.CreateFromPem(pem);
            return read(certificate) ?? throw new ArgumentException("Its certificate has another kind of key.");
        }

        empty.ImportFromPem(pem);
        return empty;
    }
}
