using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.IdentityModel.Tokens;
using Org.BouncyCastle.Asn1.X509;
using Org.BouncyCastle.Crypto.Operators;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Math;
using Org.BouncyCastle.X509;
using Vigil.Server.Auth.Jwt;

namespace Vigil.Sim.Suites;

/// <summary>The keys with which simulated members sign tokens, and the certificates of their users.</summary>
internal static class TestCredentials
{
    /// <summary>The encodings of Ed25519 keys, up to their 32 bytes. Source: RFC 8410.</summary>
    private const string PrivateKeyHead = "302E020100300506032B657004220420",
        PublicKeyHead = "302A300506032B6570032100";

    /// <summary>The types of attributes in a name. Source: RFC 4519.</summary>
    private const string CommonName = "2.5.4.3", Unit = "2.5.4.11";

    /// <summary>A shared secret.</summary>
    public static JwtKeys Hmac(TimeSpan ttl)
    {
        // The cache of signers has a thread of its own.
        var key = new SymmetricSecurityKey(new byte[32]);
        key.CryptoProviderFactory = new CryptoProviderFactory { CacheSignatureProviders = false };
        var signing = new SigningCredentials(key, SecurityAlgorithms.HmacSha256);
        return new JwtKeys(signing.Algorithm, signing, key, ttl);
    }

    /// <summary>A pair of keys, whose algorithm Vigil has added to those of .NET.</summary>
    public static JwtKeys Ed25519(TimeSpan ttl)
    {
        var key = Ed25519Key.Read(
            PemEncoding.WriteString("PRIVATE KEY", [.. Convert.FromHexString(PrivateKeyHead), .. new byte[32]]));
        byte[] encoded = [.. Convert.FromHexString(PublicKeyHead), .. key.Known.GetEncoded()];
        var known = Ed25519Key.Read(PemEncoding.WriteString("PUBLIC KEY", encoded));
        key.CryptoProviderFactory.CacheSignatureProviders = known.CryptoProviderFactory.CacheSignatureProviders = false;
        return new JwtKeys(Ed25519Key.Algorithm, new SigningCredentials(key, Ed25519Key.Algorithm), known, ttl);
    }

    /// <summary>A certificate with another common name first, and the user's in a part with two attributes.</summary>
    public static X509Certificate2 Issue(string user)
    {
        var subject = new AsnWriter(AsnEncodingRules.DER);
        using (subject.PushSequence())
        {
            Write((CommonName, "authority"));
            Write((CommonName, user), (Unit, "simulation"));
        }

        // The key is fixed, and no operating system takes part in the signing, so every run has the same certificate.
        var key = new Ed25519PrivateKeyParameters(new byte[Ed25519PrivateKeyParameters.KeySize]);
        var name = X509Name.GetInstance(subject.Encode());
        var generator = new X509V3CertificateGenerator();
        generator.SetSerialNumber(BigInteger.One);
        generator.SetSubjectDN(name);
        generator.SetIssuerDN(name);
        generator.SetNotBefore(DateTimeOffset.UnixEpoch.UtcDateTime);
        generator.SetNotAfter(DateTimeOffset.UnixEpoch.AddYears(100).UtcDateTime);
        generator.SetPublicKey(key.GeneratePublicKey());
        var certificate = generator.Generate(new Asn1SignatureFactory("Ed25519", key));
        return X509CertificateLoader.LoadCertificate(certificate.GetEncoded());

        void Write(params (string Type, string Value)[] attributes)
        {
            using var part = subject.PushSetOf();
            foreach (var (type, value) in attributes)
            {
                using var attribute = subject.PushSequence();
                subject.WriteObjectIdentifier(type);
                subject.WriteCharacterString(UniversalTagNumber.UTF8String, value);
            }
        }
    }
}
