using Grpc.Core;
using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Server;
using Vigil.Server.Hosting;
using Vigil.Tests.Support;

namespace Vigil.Tests.Impl.Server.Tls;

/// <summary>A server with TLS, and a folder of certificates for it and its clients.</summary>
internal sealed class TlsServer : IAsyncDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("vigil-tls-");
    private readonly CancellationTokenSource _timeout = new(Hang.Timeout);
    private VigilHost? _host;

    public TlsServer()
    {
        Authority = new TestAuthority(_folder.FullName, "authority");
        Stranger = new TestAuthority(_folder.FullName, "stranger");
    }

    public string Folder => _folder.FullName;

    public CancellationToken Token => _timeout.Token;

    public LogLines Log { get; } = new();

    /// <summary>The authority that the server and its clients trust.</summary>
    public TestAuthority Authority { get; }

    /// <summary>An authority that nobody trusts.</summary>
    public TestAuthority Stranger { get; }

    public string Url => _host?.Urls[0] ?? throw new InvalidOperationException("The server has not started.");

    /// <summary>The warnings that the server gave at startup.</summary>
    public IReadOnlyList<string> Warnings => _host?.Warnings ?? [];

    /// <summary>Starts the server.</summary>
    /// <param name="own">Its certificate; null for a valid one.</param>
    /// <param name="more">Changes the TLS options.</param>
    /// <param name="auth">Its options for users; null for the defaults.</param>
    public async Task StartAsync(
        (string Cert, string Key)? own = null, Func<TlsOptions, TlsOptions>? more = null, AuthOptions? auth = null)
    {
        var (cert, key) = own ?? Authority.Issue("server");
        var tls = new TlsOptions { CertFile = cert, KeyFile = key };
        _host = await VigilHost.StartAsync(
            new VigilServerOptions
            {
                InMemory = true,
                ListenClientUrls = ["https://127.0.0.1:0"],
                Tls = more?.Invoke(tls) ?? tls,
                Auth = auth ?? new AuthOptions(),
                Logging = Log.To,
            },
            Token);
    }

    /// <summary>Puts a key over a new connection.</summary>
    /// <returns>The failure; null if the put succeeded.</returns>
    public async Task<RpcException?> PutAsync(VigilTlsOptions tls)
    {
        await using var client = VigilChannel.Connect(
            [Url], new VigilClientOptions { AttemptsMax = 1 }, new VigilChannelOptions { Tls = tls });
        try
        {
            await client.PutAsync("greeting", "hello", Token);
            return null;
        }
        catch (RpcException e)
        {
            return e;
        }
    }

    /// <summary>Client options that trust the authority, with a client certificate if one is given.</summary>
    public VigilTlsOptions Client((string Cert, string Key)? own = null) =>
        new() { TrustedCaFile = Authority.CaFile, CertFile = own?.Cert, KeyFile = own?.Key };

    public async ValueTask DisposeAsync()
    {
        if (_host is not null)
        {
            await _host.DisposeAsync();
        }

        Authority.Dispose();
        Stranger.Dispose();
        Log.Dispose();
        _timeout.Dispose();
        _folder.Delete(recursive: true);
    }
}
