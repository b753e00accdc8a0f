using System.Net.Sockets;
using System.Runtime.ExceptionServices;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Vigil.Replica;
using Vigil.Seams;
using Vigil.Server.Hosting.Gateway;
using Vigil.Server.Hosting.Pages;

namespace Vigil.Server.Hosting;

/// <summary>Represents a complete Vigil server that runs in the current process.</summary>
/// <remarks>
/// The server consists of Kestrel, etcd's services and a store, which is either in memory or in a data directory.
/// </remarks>
public sealed class VigilHost : IAsyncDisposable
{
    private static readonly TimeSpan ReadyPollInterval = TimeSpan.FromMilliseconds(20);

    private readonly WebApplication _app;
    private readonly VigilMember _member;
    private readonly TimeSpan _timeout;
    private int _isDisposed;

    private VigilHost(WebApplication app, Listeners listeners, TimeSpan timeout)
    {
        (_app, _timeout, Warnings) = (app, timeout, listeners.Warnings);
        _member = app.Services.GetRequiredService<VigilMember>();
        var addresses = app.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>();
        Urls = listeners.FindClientUrls(addresses?.Addresses ?? []);
    }

    /// <summary>
    /// Gets the URLs on which the server listens for clients, with the ports that are actually in use.
    /// </summary>
    public IReadOnlyList<string> Urls { get; }

    /// <summary>Warnings about the given options. Usually empty.</summary>
    internal IReadOnlyList<string> Warnings { get; }

    /// <summary>The durable member's data; null if everything is in memory.</summary>
    internal DurableMember? Member => _member.Durable;

    /// <summary>Starts a server.</summary>
    /// <remarks>
    /// When the operation completes, the server accepts requests and has applied all writes that it knows to be
    /// committed. New writes might have to wait until the cluster elects its first leader.
    /// </remarks>
    /// <exception cref="ListenException">The server can't listen on one of its URLs.</exception>
    /// <exception cref="StartException">The member can't start with these options.</exception>
    /// <exception cref="Storage.StorageException">The data in the data directory can't be used.</exception>
    /// <exception cref="MemberStoppedException">
    /// The member stopped while it was replaying its write-ahead log (WAL).
    /// </exception>
    public static Task<VigilHost> StartAsync(VigilServerOptions options, CancellationToken cancellationToken)
    {
        using (CallerContext.Leave())
        {
            return BeginAsync(options, cancellationToken);
        }
    }

    /// <summary>Starts an in-memory server for a test, on a free port of the loopback address.</summary>
    /// <param name="cancellationToken">A token that cancels the startup.</param>
    public static Task<VigilHost> StartForTestAsync(CancellationToken cancellationToken = default) => StartAsync(
        new VigilServerOptions { InMemory = true, ListenClientUrls = ["http://127.0.0.1:0"] }, cancellationToken);

    /// <summary>Lists all problems that a start would find before it opens a port or the data directory.</summary>
    internal static List<string> FindProblems(VigilServerOptions options)
    {
        List<string> problems = [.. new VigilServerOptionsValidator().Validate(null, options).Failures ?? []];
        _ = new Listeners(options, problem => problems.Add(problem.Message));
        return problems;
    }

    private static async Task<VigilHost> BeginAsync(VigilServerOptions options, CancellationToken cancellationToken)
    {
        if (new VigilServerOptionsValidator().Validate(null, options) is { Failed: true } invalid)
        {
            throw new StartException(invalid.FailureMessage);
        }

        var listeners = new Listeners(options);
        var app = Build(options, listeners);
        await ListenAsync(app, listeners.All, cancellationToken);
        return new VigilHost(app, listeners, 2 * options.Cluster.ElectionTimeout);
    }

    /// <summary>
    /// Waits until the process receives a stop signal (Ctrl+C or SIGTERM), or until
    /// <paramref name="cancellationToken"/> is canceled.
    /// </summary>
    /// <exception cref="MemberStoppedException">
    /// The member stopped on its own. This happens only to a member with a data directory.
    /// </exception>
    public Task WaitAsync(CancellationToken cancellationToken)
    {
        using (CallerContext.Leave())
        {
            return UntilEndAsync(cancellationToken);
        }
    }

    /// <summary>Waits until the member has joined its cluster and knows a leader.</summary>
    /// <param name="end">Ends the wait.</param>
    /// <returns>False if <paramref name="end"/> has completed first.</returns>
    internal async Task<bool> WaitUntilReadyAsync(Task end)
    {
        while (!end.IsCompleted && _member.Assembly.Member.Cluster.Status is { IsJoining: true } or { Leader: 0 })
        {
            await LongTimers.DelayAsync(ReadyPollInterval, TimeProvider.System, CancellationToken.None);
        }

        return !end.IsCompleted;
    }

    private async Task UntilEndAsync(CancellationToken cancellationToken)
    {
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var stopping = _app.Lifetime.ApplicationStopping.Register(() => ended.TrySetResult());
        using var cancelled = cancellationToken.Register(() => ended.TrySetResult());
        await ended.Task;
        if (_member.Failure is { } failure)
        {
            ExceptionDispatchInfo.Throw(failure);
        }
    }

    /// <summary>Stops the server.</summary>
    /// <remarks>
    /// If this member is the leader, it first transfers leadership. The server then closes all watch streams, gives
    /// running requests up to 5 seconds to finish, and stops listening. Later calls to this method do nothing, and do
    /// not wait for the first call to complete.
    /// </remarks>
    public ValueTask DisposeAsync()
    {
        using (CallerContext.Leave())
        {
            return EndAsync();
        }
    }

    private async ValueTask EndAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
        {
            return;
        }

        using (var timeout = LongTimers.CancelAfter(_timeout, TimeProvider.System))
        {
            await _member.HandOverAsync(timeout.Token);
        }

        await _app.StopAsync(CancellationToken.None);
        await _app.DisposeAsync();
    }

    private static WebApplication Build(VigilServerOptions options, Listeners listeners)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            Configure(kestrel, options.Http);
            listeners.Bind(kestrel);
        });
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = TimeSpan.FromSeconds(5));
        VigilServices.AddMember(builder.Services);
        builder.Services.AddOptions<SocketTransportOptions>()
            .Configure<MemoryPlan>(static (sockets, memory) => sockets.MaxReadBufferSize = memory.WindowBytes);
        builder.Services.AddSingleton<IConnectionListenerFactory>(
            static provider => provider.GetRequiredService<Http1Listener>());
        builder.Services.AddSingleton(Options.Create(options)).AddSingleton(listeners);
        options.Logging?.Invoke(builder.Logging);

        // Errors and cancellations of single calls are reported to the client, not logged here.
        builder.Logging.AddFilter("Grpc.AspNetCore.Server", LogLevel.Warning);
        builder.Services.AddSingleton<ILoggerFactory>(static provider => new QuietLoggers(new LoggerFactory(
            provider.GetServices<ILoggerProvider>(),
            provider.GetRequiredService<IOptionsMonitor<LoggerFilterOptions>>(),
            provider.GetRequiredService<IOptions<LoggerFactoryOptions>>())));
        var app = builder.Build();
        app.Use(new WebAccess(options).Guard);
        PagesListener.Use(app, options.Http);
        app.MapVigil();
        app.MapVigilHealth();
        app.MapVigilHttp();
        return app;
    }

    private static void Configure(KestrelServerOptions kestrel, HttpOptions http)
    {
        kestrel.Limits.Http2.MaxStreamsPerConnection = http.StreamsPerConnectionMax;
        kestrel.Limits.MaxRequestBodySize = null;
        kestrel.AddServerHeader = false;

        // Raft's streams and watches may be idle for a long time and then slow. Heartbeats and pings detect failures,
        // not a minimum data rate, which would end all calls of a client that reads one watch slowly.
        kestrel.Limits.MinRequestBodyDataRate = null;
        kestrel.Limits.MinResponseDataRate = null;

        // Detects clients that have disappeared silently, and releases their resources.
        kestrel.Limits.Http2.KeepAlivePingDelay =
            http.PingInterval == TimeSpan.Zero ? TimeSpan.MaxValue : LongTimers.Clamp(http.PingInterval);
        kestrel.Limits.Http2.KeepAlivePingTimeout = LongTimers.Clamp(http.PingTimeout);
    }

    private static async Task ListenAsync(
        WebApplication app, IReadOnlyList<ListenUrl> listens, CancellationToken cancellationToken)
    {
        try
        {
            await app.StartAsync(cancellationToken);
        }
        catch (Exception e)
        {
            await app.StopAsync(CancellationToken.None);
            await app.DisposeAsync();
            switch (e)
            {
                case IOException { InnerException: AddressInUseException } inUse:
                    throw Refusal(inUse, listens);
                case SocketException:
                case IOException { InnerException: AggregateException { InnerException: SocketException } }:
                    throw new ListenException(
                        string.Join(", ", listens.Select(listen => listen.Url)),
                        e.GetBaseException().Message,
                        "specify an address of this machine and a port that this user may use",
                        e);
                default:
                    throw;
            }
        }
    }

    /// <remarks>
    /// Kestrel reports the address only in its message. The operating system only says that the port is in use, which
    /// may also be by an outgoing connection.
    /// </remarks>
    private static ListenException Refusal(IOException inUse, IReadOnlyList<ListenUrl> listens)
    {
        var one = listens.FirstOrDefault(
            listen => inUse.Message.Contains($":{listen.SocketPath ?? $"{listen.Port}"}:", StringComparison.Ordinal));
        var named = one is null ? listens : (IReadOnlyList<ListenUrl>)[one];
        var flags = string.Join(" or ", named.Select(listen => listen.Flag).Distinct());
        return new ListenException(
            string.Join(", ", named.Select(listen => listen.Url)),
            one is { SocketPath: not null }
                ? "another server listens there, or the file is not a socket"
                : "the port is in use, by another server or by an outgoing connection",
            one is { SocketPath: null }
                ? $"stop that process ({CommandToShowOwner(one.Port)} shows it), or specify another {flags}"
                : $"stop that server, or specify another {flags}",
            inUse);
    }

    private static string CommandToShowOwner(int port) =>
        OperatingSystem.IsWindows() ? "netstat -ano"
        : OperatingSystem.IsMacOS() ? $"lsof -i :{port}"
        : $"ss -tanp 'sport = :{port}'";
}
