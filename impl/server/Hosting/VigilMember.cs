using System.Diagnostics.Metrics;
using Google.Protobuf;
using Grpc.AspNetCore.Server;
using Grpc.Core;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Vigil.Core;
using Vigil.Replica;
using Vigil.Seams;
using Vigil.Server.Hosting.Observing;
using Vigil.Server.Hosting.Tls;
using Vigil.Storage;

namespace Vigil.Server.Hosting;

/// <summary>
/// The member of a host: created before the host accepts requests, and run as long as the host runs. If the member
/// stops by itself, it stops the host.
/// </summary>
internal sealed partial class VigilMember(
    IOptions<VigilServerOptions> options,
    TimeProvider time,
    IEntropy entropy,
    ISpawner spawner,
    IMeterFactory meters,
    INodeObserver observer,
    OpenStreams streams,
    MemoryAccount memory,
    IOptions<GrpcServiceOptions> grpc,
    IHostApplicationLifetime lifetime,
    ILoggerFactory loggers) : IHostedLifecycleService, IDisposable
{
    /// <summary>Guards <see cref="_logged"/>.</summary>
    private readonly object _gate = new();

    private readonly ILogger _logger = loggers.CreateLogger<VigilMember>();

    /// <summary>
    /// Logs only why the member stopped, which the user of a <see cref="VigilHost"/> also learns from an exception.
    /// </summary>
    private readonly ILogger _ending = loggers.CreateLogger<MemberStoppedException>();

    /// <summary>Logged refusals by other members: each is logged once, although it recurs with every attempt.</summary>
    private readonly SortedSet<string> _logged = new(StringComparer.Ordinal);
    private readonly CancellationTokenSource _stopping = new();
    private readonly BoundedWork _passwordWork = new();
    private MemberAssembly? _assembly;
    private Task _running = Task.CompletedTask;

    /// <summary>The durable member's data; null for a member in memory.</summary>
    public DurableMember? Durable { get; private set; }

    /// <summary>Why the member stopped by itself; null if it has not.</summary>
    public MemberStoppedException? Failure { get; private set; }

    /// <summary>The member.</summary>
    /// <exception cref="InvalidOperationException">The host has not started.</exception>
    public MemberAssembly Assembly =>
        _assembly ?? throw new InvalidOperationException("The member is not available until its host starts.");

    public async Task StartingAsync(CancellationToken cancellationToken)
    {
        var set = options.Value;
        try
        {
            await AssembleAsync(set, cancellationToken);
        }
        catch (InvalidDataException e)
        {
            // The file's checksum is right, but its content is not valid.
            throw new StartException(
                $"the newest snapshot in {set.DataDir} can't be used: {e.Message} Nothing was changed. Use the build"
                + " that wrote it. Otherwise keep this directory, remove this member from its cluster, and add it again"
                + " with a new directory; or restore a backup if it is the only member",
                e);
        }
        catch (Exception e) when (set.DataDir is not null && e is IOException or UnauthorizedAccessException)
        {
            throw new StartException(DiskErrors.Explain(set.DataDir, e), e)
            {
                HasDiskFailed = !DiskErrors.IsDenied(e),
            };
        }

        // This phase ends before the host starts Kestrel or any other hosted service.
        await BeginAsync(cancellationToken);
    }

    private async Task AssembleAsync(VigilServerOptions set, CancellationToken cancellationToken)
    {
        if (set.DataDir is not null)
        {
            Durable = await DurableMember.OpenAsync(
                set, memory.Plan.BacklogBytes, time, entropy, observer, LogRefusal, LogForged,
                new TlsRefusals(_logger, time).Add, cancellationToken);
            foreach (var warning in Durable.Warnings)
            {
                _logger.LogWarning("{Warning}", warning);
            }
        }

        var identity = Durable?.Identity ?? ServerIdentity.Create(entropy) with
        {
            Name = set.Name,
            EtcdVersion = set.EtcdVersion,
            ClientUrls = set.AdvertiseClientUrls ?? set.ClientUrls,
        };
        var store = new WatchableStore(
            memory.Plan.Limit(set.Store) with { TxnOpsMax = int.MaxValue, KeepRoom = () => memory.Heap?.KeepRoom() });
        _assembly = new MemberAssembly(
            new MemberSeams(time, entropy, spawner, (what, e) => _logger.LogError(e, "{Task} failed", what))
            {
                Memory = memory,
                EncodesResponses = grpc.Value is { Interceptors.Count: 0, ResponseCompressionAlgorithm: null },
                Watches = new WatchMetrics(Instruments.Of(meters), time),
            },
            identity with { SendsEtcdSnapshots = set.SendEtcdSnapshots },
            store,
            set.Limits with { TxnOpsMax = set.Store.TxnOpsMax },
            set.AutoCompaction,
            Durable?.TakeLog(),
            set.Auth with
            {
                CommonNameOf = set.Tls is { ClientCertAuth: true } ? ClientCertificate.CommonNameOf : null,
                Work = _passwordWork,
                JwtKeys = set.Auth.Jwt is { } jwt ? JwtKeyFiles.Read(jwt) : null,
            },
            streams.Stopping);
        MemberMetrics.AddTo(Instruments.Of(meters), _assembly.Member);
        ProcessMetrics.AddTo(Instruments.Of(meters));
    }

    /// <summary>Runs the member, and waits until it has its data.</summary>
    /// <exception cref="MemberStoppedException">The member stopped while it replayed its WAL.</exception>
    private async Task BeginAsync(CancellationToken cancellationToken)
    {
        if (Durable is null)
        {
            Assembly.Begin();
            return;
        }

        var replayed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _running = RunAsync(replayed);
        await replayed.Task.WaitAsync(cancellationToken);
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <remarks>
    /// If the disk does not respond, the member's loop is abandoned after the host's shutdown time-out.
    /// </remarks>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        await _stopping.CancelAsync();
        _assembly?.Dispose();
        try
        {
            await _running.WaitAsync(cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            _logger.LogError("The member did not stop in time: its disk does not respond");
        }
    }

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Transfers leadership to another member, if this one leads.</summary>
    public async Task HandOverAsync(CancellationToken cancellationToken)
    {
        if (_assembly?.Node is not { } node || Failure is not null)
        {
            return;
        }

        try
        {
            await node.HandOverAsync(cancellationToken);
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException)
        {
            // No member took over: the others will elect a leader when this one has stopped.
        }
    }

    public void Dispose()
    {
        _assembly?.Dispose();
        _assembly?.Member.Store.CloseStreams();
        Durable?.Dispose();
        _stopping.Dispose();
        _passwordWork.Dispose();
    }

    private async Task RunAsync(TaskCompletionSource replayed)
    {
        var stopping = _stopping.Token;
        try
        {
            if (await Task.Run(() => Assembly.RunAsync(replayed.SetResult, stopping)) == NodeEnd.Removed)
            {
                Failure = new MemberStoppedException(
                    MemberStop.Removed,
                    $"member {Assembly.Member.Identity.MemberId:x} has been permanently removed from the cluster: to"
                    + " rejoin, add it with member add and start it with a new directory. Keep this directory if"
                    + " another member was started with --force-new-cluster: it may have the only copy of some writes");
            }
        }
        catch (Exception e)
        {
            // After any failure the member can't continue, and the process must not keep running as if it could.
            Failure = Explain(e, options.Value.DataDir);
            LogEnd(_ending, Failure.Message);
        }
        finally
        {
            // A failure during the replay fails the start. Stopping the application would turn it into a cancellation.
            if (!replayed.TrySetException((Exception?)Failure ?? new OperationCanceledException(stopping)))
            {
                lifetime.StopApplication();
            }
        }
    }

    [LoggerMessage(1, LogLevel.Critical, "The member has stopped: {Why}")]
    private static partial void LogEnd(ILogger logger, string why);

    private void LogRefusal(Api.Member other, string cause)
    {
        var text = $"the member at {string.Join(", ", other.PeerURLs)} rejects this member: {cause}";
        lock (_gate)
        {
            if (!_logged.Add(text))
            {
                return;
            }
        }

        _logger.LogError("{Refusal}", text);
    }

    private void LogForged(string what, bool isForged) =>
        _logger.LogWarning("{What}; {Remedy}", what, isForged
            ? "a correctly configured member does not cause this: check that only members can reach the peer port"
            : "if the sender is a new member, it is accepted once a known member confirms it");

    /// <remarks>
    /// A parser's exception is an <see cref="IOException"/> too, but does not mean that the disk failed.
    /// </remarks>
    private static MemberStoppedException Explain(Exception failure, string? directory) => failure switch
    {
        InvalidProtocolBufferException or InvalidDataException => new MemberStoppedException(
            MemberStop.Broken,
            $"the content of the WAL or a snapshot can't be read: {failure.Message} Use the build that wrote it, or"
            + " remove this member from its cluster and add it again with a new directory. Keep this directory",
            failure),
        IOException => new MemberStoppedException(
            MemberStop.DiskFailed, DiskErrors.Explain(directory, failure), failure),
        StorageException => new MemberStoppedException(MemberStop.DiskFailed, failure.Message, failure),
        OutOfMemoryException => new MemberStoppedException(MemberStop.Broken, MemoryTrouble.Explain(), failure),
        _ => new MemberStoppedException(
            MemberStop.Broken, $"the member stopped, and this is a bug: {failure}", failure),
    };
}
