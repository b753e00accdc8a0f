using System.Formats.Asn1;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Vigil.Server;
using Vigil.Server.Hosting.Tls;
using Xunit;

namespace Vigil.Tests.Impl.Server.Tls;

/// <summary>What a certificate says about its owner, without a connection and without DNS.</summary>
public sealed class PeerAddressTests
{
    private static readonly IPAddress From = IPAddress.Parse("10.0.0.7");

    [Theory]
    [InlineData(true, "b.members.test", "other.test", "b.members.test")]
    [InlineData(true, "*.members.test", "other.test", "b.members.test")]
    [InlineData(true, "*.members.test", "b.members.test")]
    [InlineData(true, "forward.test")]
    [InlineData(false, "*.members.test", "members.test", "bmembers.test")]
    [InlineData(false, "b.members.test", "other.test")]
    [InlineData(false, "b.members.test")]
    public async Task Each_name_of_an_address_is_compared_with_the_certificate(
        bool fits, string certified, params string[] names)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=member", key, HashAlgorithmName.SHA256);
        var hosts = new SubjectAlternativeNameBuilder();
        hosts.AddDnsName(certified);
        request.CertificateExtensions.Add(hosts.Build());
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddDays(1));
        var problem = await PeerAddress.CheckAsync(certificate, From, new Names(names), CancellationToken.None);
        Assert.Equal(fits, problem is null);
    }

    /// <summary>A part of the subject can have several attributes, which are separated by a plus here.</summary>
    [Theory]
    [InlineData("alice", "CN=alice")]
    [InlineData("alice", "OU=sales+CN=alice")]
    [InlineData("alice", "CN=bob", "CN=alice+OU=sales")]
    [InlineData(null, "OU=sales+O=company")]
    public void The_last_common_name_counts_wherever_it_is(string? name, params string[] subject)
    {
        var written = new AsnWriter(AsnEncodingRules.DER);
        using (written.PushSequence())
        {
            foreach (var part in subject)
            {
                using var attributes = written.PushSetOf();
                foreach (var attribute in part.Split('+').Select(attribute => attribute.Split('=')))
                {
                    using var pair = written.PushSequence();
                    written.WriteObjectIdentifier(
                        attribute[0] switch { "CN" => "2.5.4.3", "OU" => "2.5.4.11", _ => "2.5.4.10" });
                    written.WriteCharacterString(UniversalTagNumber.UTF8String, attribute[1]);
                }
            }
        }

        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(
            new X500DistinguishedName(written.Encode()), key, HashAlgorithmName.SHA256);
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddDays(1));
        Assert.Equal(name, ClientCertificate.CommonNameOf(certificate));
    }

    /// <summary>Names for one address; only <c>forward.test</c> has an address itself.</summary>
    private sealed class Names(IReadOnlyList<string> names) : IHostResolver
    {
        public Task<IReadOnlyList<IPAddress>> FindAddressesAsync(string host, CancellationToken cancellationToken) =>
            Task.FromResult<IReadOnlyList<IPAddress>>(host == "forward.test" ? [From] : []);

        public Task<IReadOnlyList<string>> FindNamesAsync(IPAddress address, CancellationToken cancellationToken) =>
            Task.FromResult(names);
    }
}
