using System.Security.Cryptography;
using Microsoft.IdentityModel.Tokens;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Math.EC.Rfc8032;
using Org.BouncyCastle.OpenSsl;

namespace Vigil.Server.Auth.Jwt;

/// <summary>An Ed25519 key, which .NET does not support itself.</summary>
internal sealed class Ed25519Key : AsymmetricSecurityKey
{
    /// <summary>The algorithm's name in a token's header.</summary>
    public const string Algorithm = "EdDSA";

    private const Ed25519.Algorithm Variant = Ed25519.Algorithm.Ed25519;

    private readonly Ed25519PrivateKeyParameters? _own;

    private Ed25519Key(Ed25519PrivateKeyParameters? own, Ed25519PublicKeyParameters known)
    {
        _own = own;
        Known = known;
        CryptoProviderFactory = new CryptoProviderFactory { CustomCryptoProvider = new Provider() };
    }

    /// <summary>The public key.</summary>
    public Ed25519PublicKeyParameters Known { get; }

    public override int KeySize => Ed25519.PublicKeySize * 8;

    [Obsolete("The base class has it so.")]
    public override bool HasPrivateKey => _own is not null;

    public override PrivateKeyStatus PrivateKeyStatus =>
        _own is null ? PrivateKeyStatus.DoesNotExist : PrivateKeyStatus.Exists;

    /// <summary>Reads a private or public key.</summary>
    /// <exception cref="ArgumentException">It contains no Ed25519 key.</exception>
    /// <exception cref="IOException">The file is not valid PEM.</exception>
    public static Ed25519Key Read(string pem)
    {
        using var reader = new PemReader(new StringReader(pem));
        return reader.ReadObject() switch
        {
            Ed25519PrivateKeyParameters own => new Ed25519Key(own, own.GeneratePublicKey()),
            Ed25519PublicKeyParameters known => new Ed25519Key(own: null, known),
            _ => throw new ArgumentException("It contains no Ed25519 key."),
        };
    }

    private sealed class Provider : ICryptoProvider
    {
        public bool IsSupportedAlgorithm(string algorithm, params object[] args) =>
            algorithm == Algorithm && args is [Ed25519Key, ..];

        public object Create(string algorithm, params object[] args) => new Signer((Ed25519Key)args[0]);

        public void Release(object cryptoInstance)
        {
        }
    }

    private sealed class Signer(Ed25519Key key) : SignatureProvider(key, Ed25519Key.Algorithm)
    {
        public override byte[] Sign(byte[] input)
        {
            var signature = new byte[Ed25519.SignatureSize];
            return Sign(input, signature, out _)
                ? signature
                : throw new CryptographicException("A public key can't be used for signing.");
        }

        public override bool Sign(ReadOnlySpan<byte> data, Span<byte> destination, out int bytesWritten)
        {
            bytesWritten = Ed25519.SignatureSize;
            if (destination.Length < bytesWritten || key._own is null)
            {
                return false;
            }

            var signature = new byte[Ed25519.SignatureSize];
            key._own.Sign(Variant, ctx: null, data.ToArray(), 0, data.Length, signature, 0);
            signature.CopyTo(destination);
            return true;
        }

        public override bool Verify(byte[] input, byte[] signature) =>
            Verify(input, 0, input.Length, signature, 0, signature.Length);

        public override bool Verify(
            byte[] input,
            int inputOffset,
            int inputLength,
            byte[] signature,
            int signatureOffset,
            int signatureLength) =>
            signatureLength == Ed25519.SignatureSize
            && key.Known.Verify(
                Variant, ctx: null, input, inputOffset, inputLength, signature, signatureOffset);

        protected override void Dispose(bool disposing)
        {
        }
    }
}
