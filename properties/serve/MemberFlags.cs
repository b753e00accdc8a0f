using System.Security.Cryptography.X509Certificates;
using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Sim.Harness;
using Vigil.Tests.Support;

namespace Vigil.Properties.Serve;

/// <summary>The flags of an execution's members, as the search draws them, and what clients need for them.</summary>
internal sealed class MemberFlags
{
    public const int MaxRequestBytes = 128 * 1024;
    public const string Origin = "https://shop.example";
    public const string Host = "store.example";

    private readonly SortedDictionary<string, string> _common = new(StringComparer.Ordinal);
    private readonly string _peerScheme = "http";

    public MemberFlags(WorkloadRandom draw, WorldOptions world, IReadOnlyList<string> names)
    {
        var folder = Directory.CreateDirectory(Path.Combine(Path.GetTempPath(), "secrets")).FullName;
        Set("data-dir", "data");
        Set("heartbeat-interval", 250);
        Set("election-timeout", 1250);
        Set("snapshot-bytes", world.SnapshotAfterBytes);
        Set("snapshot-catchup-entries", Math.Max(1, world.KeepEntries));
        Set("watch-progress-notify-interval", "15s");
        Set("max-request-bytes", MaxRequestBytes);
        Set("bcrypt-cost", 4);
        Set("log-format", draw.OneOf("serve.log", ["console", "json"]));
        Set("log-level", draw.OneOf("serve.level", ["warn", "info"]));
        Maybe("metrics", "extensive");
        Maybe("listen-metrics-urls", "http://0.0.0.0:2381");
        Maybe("audit-log", "audit.log");
        Maybe("cors", Origin);
        Maybe("host-whitelist", Host);
        Maybe("corrupt-check-time", "17s");
        Maybe("grpc-keepalive-interval", "20s");
        if (world.HasPeerSecret)
        {
            File.WriteAllText(Path.Combine(folder, "secret"), new string('s', 44));
            Set("peer-secret-file", Path.Combine(folder, "secret"));
        }

        if (draw.Chance("serve.tls", 25))
        {
            using var authority = new TestAuthority(folder, "ca");
            var (cert, key) = authority.Issue("anybody", [.. names], from: -2, until: 2);
            foreach (var side in (string[])["", "peer-"])
            {
                Set($"{side}cert-file", cert);
                Set($"{side}key-file", key);
                Set($"{side}trusted-ca-file", authority.CaFile);
            }

            Maybe("auth-token", $"jwt,priv-key={key},sign-method=ES256");
            Tls = new VigilTlsOptions { TrustedCaFile = authority.CaFile, CertFile = cert, KeyFile = key };
            _peerScheme = "https";
        }
        else if (draw.Chance("serve.peer-auto-tls", 10))
        {
            Set("peer-auto-tls", "true");
            _peerScheme = "https";
        }

        if (!world.HasPeerSecret && Tls is null)
        {
            Set("peer-allow-unauthenticated", "true");
        }

        Set("initial-cluster", string.Join(',', names.Select(name => $"{name}={PeerUrlOf(name)}")));
        AreVariables = draw.Chance("serve.variables", 25);

        void Set(string flag, object value) => _common[flag] = $"{value}";

        void Maybe(string flag, string value)
        {
            if (draw.Chance($"serve.{flag}", 33))
            {
                Set(flag, value);
            }
        }
    }

    /// <summary>What a client needs; null for plain text.</summary>
    public VigilTlsOptions? Tls { get; }

    /// <summary>Whether the flags are given as environment variables.</summary>
    public bool AreVariables { get; }

    public bool Has(string flag) => _common.ContainsKey(flag);

    public string UrlOf(string member) => $"{(Tls is null ? "http" : "https")}://{member}:2379";

    public string PeerUrlOf(string member) => $"{_peerScheme}://{member}:2380";

    public SortedDictionary<string, string> Of(string member) => new(_common, StringComparer.Ordinal)
    {
        ["name"] = member,
        ["listen-client-urls"] = UrlOf("0.0.0.0"),
        ["listen-peer-urls"] = PeerUrlOf("0.0.0.0"),
        ["advertise-client-urls"] = UrlOf(member),
        ["initial-advertise-peer-urls"] = PeerUrlOf(member),
    };

    /// <summary>The flags by which the commands of <c>vigil</c> reach a member.</summary>
    public string[] Endpoint(string member) =>
    [
        $"--endpoints={UrlOf(member)}",
        .. Tls is null
            ? []
            : new[] { $"--cacert={Tls.TrustedCaFile}", $"--cert={Tls.CertFile}", $"--key={Tls.KeyFile}" },
    ];

    public VigilClient Connect(IEnumerable<string> members, VigilClientOptions options) =>
        VigilChannel.Connect([.. members.Select(UrlOf)], options, new VigilChannelOptions { Tls = Tls });

    /// <summary>A client of HTTP/1.1.</summary>
    public HttpClient Browse(bool showsCertificate = true)
    {
        var handler = new SocketsHttpHandler();
        if (Tls is { CertFile: { } cert, TrustedCaFile: { } authority })
        {
            handler.SslOptions.ClientCertificates =
                showsCertificate ? [X509Certificate2.CreateFromPemFile(cert, Tls.KeyFile)] : null;
            handler.SslOptions.CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
                CustomTrustStore = { X509CertificateLoader.LoadCertificateFromFile(authority) },
            };
        }

        return new HttpClient(handler);
    }
}
