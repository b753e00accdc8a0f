using System.Security.Cryptography;
using Grpc.Core;
using Microsoft.Extensions.Time.Testing;
using Microsoft.IdentityModel.JsonWebTokens;
using Org.BouncyCastle.Crypto.Generators;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.OpenSsl;
using Org.BouncyCastle.Security;
using Vigil.Api;
using Vigil.Server;
using Vigil.Server.Hosting;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>JSON Web Tokens: signed by one member, accepted by every member that has the key.</summary>
[Trait("Category", "Slow")]
public sealed class JwtTests : IAsyncLifetime
{
    private readonly CancellationTokenSource _timeout = new(Hang.Timeout);
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("vigil-jwt-");
    private readonly List<VigilHost> _hosts = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var host in _hosts)
        {
            await host.DisposeAsync();
        }

        _timeout.Dispose();
        _folder.Delete(recursive: true);
    }

    [Theory]
    [InlineData("RS256")]
    [InlineData("RS512")]
    [InlineData("PS384")]
    [InlineData("ES256")]
    [InlineData("ES512")]
    [InlineData("HS256")]
    [InlineData("EdDSA")]
    public async Task A_token_is_accepted_only_by_members_that_have_the_key(string method)
    {
        var (own, known) = Write(method, "own");
        var maker = await StartAsync(new JwtOptions { SignMethod = method, PrivateKeyFile = own });
        var taker = await StartAsync(new JwtOptions
        {
            SignMethod = method,
            PublicKeyFile = known,
            PrivateKeyFile = known is null ? own : null,
        });
        var other = Write(method, "other").Own;
        var stranger = await StartAsync(new JwtOptions { SignMethod = method, PrivateKeyFile = other });
        var token = await LoginAsync(maker);
        Assert.Null(await GetAsync(maker, token));
        Assert.Null(await GetAsync(taker, token));
        Assert.Equal(EtcdErrors.InvalidAuthToken.Message, await GetAsync(stranger, token));
        var parts = token.Split('.');
        Assert.Equal(EtcdErrors.InvalidAuthToken.Message, await GetAsync(maker, $"{parts[0]}.{parts[1]}."));
        if (known is not null)
        {
            var refusal = await Assert.ThrowsAsync<RpcException>(() => LoginAsync(taker));
            Assert.Equal(EtcdErrors.VerifyOnly.Message, refusal.Status.Detail);
        }
    }

    /// <summary>
    /// Tokens are not stored: they expire by themselves, and are invalidated by a change of their user's password.
    /// </summary>
    [Fact]
    public async Task A_password_change_invalidates_tokens()
    {
        var url = await StartAsync(new JwtOptions { SignMethod = "ES256", PrivateKeyFile = Write("ES256", "own").Own });
        var token = await LoginAsync(url);
        using var channel = Direct.Channel(url);
        var change = new AuthUserChangePasswordRequest { Name = "root", Password = "new" };
        await new Auth.AuthClient(channel).UserChangePasswordAsync(change, new Metadata { { "token", token } });
        Assert.Equal(EtcdErrors.AuthOldRevision.Message, await GetAsync(url, token));
    }

    [Fact]
    public async Task A_token_expires()
    {
        var time = new FakeTimeProvider();
        var own = Write("HS256", "own").Own;
        var tokens = TokensOf(new JwtOptions { SignMethod = "HS256", PrivateKeyFile = own }, time);
        var token = await tokens.AssignAsync(new Replica.AuthInfo("alice", 1), default);
        time.Advance(TimeSpan.FromSeconds(299));
        Assert.Equal("alice", (await tokens.FindAsync(token, default))?.User);
        time.Advance(TimeSpan.FromSeconds(2));
        Assert.Null(await tokens.FindAsync(token, default));
    }

    /// <summary>As golang-jwt 5 reads them, which etcd uses: both limits are optional, and nothing is added.</summary>
    [Theory]
    [InlineData("", true)]
    [InlineData("\"exp\":1001,", true)]
    [InlineData("\"exp\":1000,", false)]
    [InlineData("\"exp\":\"never\",", false)]
    [InlineData("\"nbf\":1000,", true)]
    [InlineData("\"nbf\":1001,", false)]
    [InlineData("\"nbf\":\"never\",", false)]
    [InlineData("\"nbf\":1001,\"exp\":2000,", false)]
    [InlineData("\"iat\":1001,", true)]
    public async Task A_token_is_valid_from_its_begin_to_its_end(string times, bool isValid)
    {
        var time = new FakeTimeProvider(DateTimeOffset.FromUnixTimeSeconds(1000));
        var options = new JwtOptions { SignMethod = "HS256", PrivateKeyFile = Write("HS256", "own").Own };
        var token = new JsonWebTokenHandler { SetDefaultTimesOnTokenCreation = false }.CreateToken(
            $$"""{{{times}}"username":"alice","revision":1}""", JwtKeyFiles.Read(options).Signing);
        Assert.Equal(isValid ? "alice" : null, (await TokensOf(options, time).FindAsync(token, default))?.User);
    }

    [Theory]
    [InlineData("RS256", "no key")]
    [InlineData("ES256", "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----")]
    [InlineData("EdDSA", "no key")]
    [InlineData("none", "")]
    public void An_invalid_key_file_is_refused_at_startup(string method, string text)
    {
        var file = Path.Combine(_folder.FullName, "bad");
        File.WriteAllText(file, text);
        var refusal = Assert.Throws<StartException>(
            () => JwtKeyFiles.Read(new JwtOptions { SignMethod = method, PrivateKeyFile = file }));
        Assert.StartsWith("--auth-token has ", refusal.Message, StringComparison.Ordinal);
    }

    /// <summary>The shortest accepted keys, and shorter ones: in bytes for HMAC secrets, in bits for RSA.</summary>
    [Theory]
    [InlineData("HS256", 32, true)]
    [InlineData("HS256", 31, false)]
    [InlineData("HS384", 48, true)]
    [InlineData("HS384", 47, false)]
    [InlineData("HS512", 64, true)]
    [InlineData("HS512", 63, false)]
    [InlineData("RS256", 2048, true)]
    [InlineData("RS256", 1024, true)]
    [InlineData("PS512", 1024, false)]
    public async Task A_key_that_is_too_short_is_refused_at_startup(string method, int size, bool isTaken)
    {
        var file = Path.Combine(_folder.FullName, "short");
        if (method.StartsWith("HS", StringComparison.Ordinal))
        {
            File.WriteAllBytes(file, RandomNumberGenerator.GetBytes(size));
        }
        else
        {
            using var key = RSA.Create(size);
            File.WriteAllText(file, key.ExportRSAPrivateKeyPem());
        }

        var options = new JwtOptions { SignMethod = method, PrivateKeyFile = file };
        if (isTaken)
        {
            var tokens = TokensOf(options, new FakeTimeProvider());
            var token = await tokens.AssignAsync(new Replica.AuthInfo("alice", 1), default);
            Assert.Equal("alice", (await tokens.FindAsync(token, default))?.User);
            return;
        }

        var refusal = Assert.Throws<StartException>(() => JwtKeyFiles.Read(options));
        Assert.Contains($"which is not a key for {method}: It ", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("RS256")]
    [InlineData("ES256")]
    [InlineData("EdDSA")]
    public void A_public_key_given_as_the_private_key_is_refused_at_startup(string method)
    {
        var options = new JwtOptions { SignMethod = method, PrivateKeyFile = Write(method, "own").Known };
        var refusal = Assert.Throws<StartException>(() => JwtKeyFiles.Read(options));
        Assert.Contains("It can't sign", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("PS256")]
    [InlineData("ES384")]
    [InlineData("EdDSA")]
    public void Keys_that_are_not_a_pair_are_refused_at_startup(string method)
    {
        var (own, known) = Write(method, "own");
        var other = Write(method, "other").Known;
        var keys = new JwtOptions { SignMethod = method, PrivateKeyFile = own, PublicKeyFile = known };
        Assert.NotSame(JwtKeyFiles.Read(keys).Verifying, JwtKeyFiles.Read(keys).Signing?.Key);
        var refusal = Assert.Throws<StartException>(() => JwtKeyFiles.Read(keys with { PublicKeyFile = other }));
        Assert.Contains("which are not a pair", refusal.Message, StringComparison.Ordinal);
    }

    /// <summary>Without a cluster, which is needed only for tokens issued by other members.</summary>
    private static Vigil.Server.Auth.Jwt.JwtTokenProvider TokensOf(JwtOptions options, TimeProvider time) => new(
        new Replica.AuthStore(time, new AuthOptions().TokenTtl), null!, JwtKeyFiles.Read(options), time);

    private static async Task<string> LoginAsync(string url)
    {
        using var channel = Direct.Channel(url);
        var request = new AuthenticateRequest { Name = "root", Password = "r" };
        return (await new Auth.AuthClient(channel).AuthenticateAsync(request)).Token;
    }

    /// <returns>The message of the refusal; null if the call succeeded.</returns>
    private static async Task<string?> GetAsync(string url, string token)
    {
        using var channel = Direct.Channel(url);
        try
        {
            await new KV.KVClient(channel).RangeAsync(
                new RangeRequest { Key = Google.Protobuf.ByteString.CopyFromUtf8("a") },
                new Metadata { { "token", token } });
            return null;
        }
        catch (RpcException e)
        {
            return e.Status.Detail;
        }
    }

    private async Task<string> StartAsync(JwtOptions jwt)
    {
        var host = await VigilHost.StartAsync(
            new VigilServerOptions
            {
                InMemory = true,
                ListenClientUrls = ["http://127.0.0.1:0"],
                Auth = new AuthOptions { BcryptCost = 4, Jwt = jwt },
            },
            _timeout.Token);
        _hosts.Add(host);
        using var channel = Direct.Channel(host.Urls[0]);
        var auth = new Auth.AuthClient(channel);
        await auth.UserAddAsync(new AuthUserAddRequest { Name = "root", Password = "r" });
        await auth.UserGrantRoleAsync(new AuthUserGrantRoleRequest { User = "root", Role = "root" });
        await auth.AuthEnableAsync(new AuthEnableRequest());
        return host.Urls[0];
    }

    /// <summary>Writes a key pair to files; for HMAC there is only a secret.</summary>
    private (string Own, string? Known) Write(string method, string name)
    {
        var own = Path.Combine(_folder.FullName, name);
        var known = own + ".pub";
        switch (method[..2])
        {
            case "HS":
                File.WriteAllBytes(own, RandomNumberGenerator.GetBytes(64));
                return (own, null);
            case "ES":
                var curve = method == "ES256" ? ECCurve.NamedCurves.nistP256 : ECCurve.NamedCurves.nistP521;
                using (var key = ECDsa.Create(curve))
                {
                    File.WriteAllText(own, key.ExportECPrivateKeyPem());
                    File.WriteAllText(known, key.ExportSubjectPublicKeyInfoPem());
                }

                return (own, known);
            case "Ed":
                var pair = new Ed25519KeyPairGenerator();
                pair.Init(new Ed25519KeyGenerationParameters(new SecureRandom()));
                var keys = pair.GenerateKeyPair();
                File.WriteAllText(own, Pem(new Pkcs8Generator(keys.Private)));
                File.WriteAllText(known, Pem(keys.Public));
                return (own, known);
            default:
                using (var key = RSA.Create(2048))
                {
                    File.WriteAllText(own, key.ExportRSAPrivateKeyPem());
                    File.WriteAllText(known, key.ExportSubjectPublicKeyInfoPem());
                }

                return (own, known);
        }
    }

    private static string Pem(object key)
    {
        using var text = new StringWriter();
        using (var writer = new PemWriter(text))
        {
            writer.WriteObject(key);
        }

        return text.ToString();
    }
}
