using System.Security.Cryptography;
using Microsoft.IdentityModel.Tokens;
using Vigil.Server.Auth.Jwt;

namespace Vigil.Sim.Harness.Suites.Auth;

/// <summary>The keys with which simulated members sign tokens. They are all zeros.</summary>
internal static class TokenKeys
{
    /// <summary>The PKCS #8 encoding of an Ed25519 key, up to its 32 bytes. Source: RFC 8410.</summary>
    private const string PrivateKeyHead = "302E020100300506032B657004220420";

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
        key.CryptoProviderFactory.CacheSignatureProviders = false;
        return new JwtKeys(Ed25519Key.Algorithm, new SigningCredentials(key, Ed25519Key.Algorithm), key, ttl);
    }
}
