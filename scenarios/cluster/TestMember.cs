using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Sim.Audit;
using Vigil.Tests.Support;

namespace Vigil.Scenarios.Cluster;

/// <summary>A member of a test cluster, whose addresses and directory outlive its process.</summary>
internal sealed class TestMember(string name, string directory) : IDisposable
{
    /// <summary>
    /// Long enough that a slow leader isn't taken for a lost one on a busy machine; replacing a lost one takes this
    /// long.
    /// </summary>
    private static readonly string[] Times = ["--heartbeat-interval", "100", "--election-timeout", "2000"];

    private VigilClient? _client;

    /// <summary>The name, which applies from the next start on.</summary>
    public string Name { get; set; } = name;

    public string Directory => directory;

    public string ClientUrl { get; private set; } = NewUrl();

    public string PeerUrl { get; private set; } = NewUrl();

    public string Endpoint => ClientUrl["http://".Length..];

    /// <summary>Additional peer URLs at which nobody listens; listed first.</summary>
    public IReadOnlyList<string> DeadPeerUrls { get; init; } = [];

    /// <summary>Its entry in <c>--initial-cluster</c>.</summary>
    public string Entry => string.Join(',', PeerUrls.Select(url => $"{Name}={url}"));

    public ChildProcess Process { get; private set; } = null!;

    /// <summary>A client of this member only.</summary>
    public VigilClient Client => _client ??= VigilChannel.Connect(
        [ClientUrl], new VigilClientOptions { RequestTimeout = TimeSpan.FromSeconds(15) }, new VigilChannelOptions());

    private IEnumerable<string> PeerUrls => [.. DeadPeerUrls, PeerUrl];

    /// <summary>All its flags; later ones override them.</summary>
    public string[] Flags =>
    [
        "--data-dir", directory, "--name", Name, "--listen-client-urls", ClientUrl, "--listen-peer-urls", PeerUrl,
        "--initial-advertise-peer-urls", string.Join(',', PeerUrls), .. Times,
    ];

    /// <summary>Changes its peer URL from the next start on.</summary>
    public void MovePeers() => PeerUrl = NewUrl();

    public async Task StartAsync(params string[] flags) =>
        Process = await VigilProcess.ServeAsync([.. Flags, .. flags]);

    /// <summary>The member's id, taken from its output.</summary>
    public string Id => Process.Output.Split('\n')
        .First(line => line.StartsWith("member ", StringComparison.Ordinal))
        .Split(' ')[1];

    public void Dispose()
    {
        _client?.Dispose();
        Process?.Dispose();
    }

    internal static string NewUrl() => $"http://127.0.0.1:{Ports.Next()}";
}
