using Grpc.Core;
using Vigil.Api;
using Vigil.Core;
using Vigil.Replica;
using Vigil.Seams;
using Vigil.Seams.Hosting;
using Vigil.Server;
using Vigil.Storage;

namespace Vigil.Embedded;

/// <summary>Runs the replica behind a <see cref="VigilStore"/>, and reports why it has closed. Thread-safe.</summary>
internal sealed class StoreEngine : IAsyncDisposable
{
    private readonly ReplicaAssembly _replica;
    private readonly AutoCompactor? _memoryCompactor;
    private readonly StoreUpkeep _upkeep;
    private readonly CancellationTokenSource _closed = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly TaskCompletionSource _disposed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task _running = Task.CompletedTask;
    private ReadOnlyLog? _readOnlyLog;

    /// <summary>Whether a durable store has finished opening.</summary>
    private bool _isOpen;
    private volatile Exception? _failure;
    private volatile bool _isDisposing;

    private StoreEngine(string name, MemberLog? log, VigilStoreOptions options, StoreEnvironment environment)
    {
        (Name, Options, Time) = (name, options, environment.Time);
        Memory = new StoreMemory(environment);
        var seams = new MemberSeams(environment.Time, environment.Entropy, environment.Spawner, (_, e) => Fail(e))
        {
            RetentionTime = options.TimeProvider,
            Memory = Memory.Account,
        };
        var ids = log?.Storage.Identity ?? new StorageIdentity(1, 1);
        var compaction = options.CreateCompactionPolicy();

        // The WAL must replay with any limit, so requests are checked before they get to the store.
        var limits = options.Limits with { TxnOpsMax = int.MaxValue };
        Store = new WatchableStore(seams.Memory.Plan.LimitEmbedded(limits, log?.Storage.Space));
        _replica = new ReplicaAssembly(
            seams,
            new ServerIdentity(ids.ClusterId, ids.MemberId),
            Store,
            new ServerLimits { QuotaBytes = 0 },
            log is null ? null : compaction,
            log,
            CallerOptions.Default);
        _upkeep = new StoreUpkeep(_replica, options, environment);

        // It compacts inside the timer's callback, so a test sees the effect as soon as it has advanced its clock.
        if (log is null && compaction is not null)
        {
            _memoryCompactor = new AutoCompactor(Store, compaction, options.TimeProvider);
        }
    }

    /// <summary>The data directory, or "memory".</summary>
    public string Name { get; }

    public VigilStoreOptions Options { get; }

    /// <summary>The clock for waits. Unlike the clock of the options, the application can't stop it.</summary>
    public TimeProvider Time { get; }

    /// <summary>The store, for reads. It has every acknowledged write and no write that could still be lost.</summary>
    public WatchableStore Store { get; }

    public StoreMemory Memory { get; }

    public LocalMember Member => _replica.Member;

    /// <summary>Canceled when the store is disposed or has failed.</summary>
    public CancellationToken Closed => _closed.Token;

    public bool IsClosed => _isDisposing || _failure is not null;

    public static StoreEngine CreateInMemory(VigilStoreOptions options, StoreEnvironment environment)
    {
        if (options.ReadOnly)
        {
            throw new ArgumentException("ReadOnly requires a data directory. Use OpenAsync.", nameof(options));
        }

        var engine = new StoreEngine("memory", log: null, options, environment);
        engine._replica.Begin();
        return engine;
    }

    /// <summary>Opens a durable store, and waits until it has applied its whole WAL.</summary>
    public static async Task<StoreEngine> OpenAsync(
        IDisk disk, VigilStoreOptions options, StoreEnvironment environment, CancellationToken cancellationToken)
    {
        var log = await StandaloneLog.OpenAsync(disk, environment);
        StoreEngine? engine = null;
        try
        {
            engine = new StoreEngine(disk.Name, log, options, environment);
            await engine.ReplayAsync(environment.Spawner, cancellationToken);

            // The removal of a member may be in the WAL without having been committed.
            return engine.Member.Cluster.Members.Count > 1
                ? throw StandaloneLog.NotAlone(disk)
                : await engine.InvokeAsync(_ => engine.LeadAsync(cancellationToken), cancellationToken);
        }
        catch
        {
            await (engine?.DisposeAsync() ?? ValueTask.CompletedTask);
            log.Storage.Dispose();
            throw;
        }
    }

    /// <summary>Opens a store that does no background work and rejects writes. It disposes the log.</summary>
    public static async Task<StoreEngine> OpenReadOnlyAsync(
        ReadOnlyLog log, VigilStoreOptions options, StoreEnvironment environment, CancellationToken cancellationToken)
    {
        options = options with { RetainFor = null, RetainRevisions = null };
        var engine = new StoreEngine(log.Name, log: null, options, environment) { _readOnlyLog = log };
        try
        {
            await log.LoadAsync(engine._replica, environment.Time, engine.Fail, cancellationToken);
            engine.Member.Budget.Report();
            return engine;
        }
        catch
        {
            await engine.DisposeAsync();
            throw;
        }
    }

    /// <summary>Compacts history, and frees its space.</summary>
    public async ValueTask<CompactResult> CompactAsync(long revision, CancellationToken cancellationToken)
    {
        var sizeBefore = Store.SizeBytes;
        var result = await WriteAsync<CompactResult>(new CompactCommand(revision), cancellationToken);
        if (Store.IsLogged)
        {
            await _upkeep.FreeCompactedAsync(sizeBefore, cancellationToken);
        }
        else
        {
            Member.Supervisor.Run("store.scrub", Member.ScrubAsync);
        }

        return result;
    }

    /// <summary>Removes all compacted values from the disk, and returns whether there was space to do so.</summary>
    public async ValueTask<bool> TryDefragmentAsync(CancellationToken cancellationToken)
    {
        ThrowIfReadOnly();
        await Member.ScrubAsync();
        return _replica.Node is not { } node || await node.DefragmentAsync(cancellationToken);
    }

    /// <summary>Copies the store to an empty disk, and returns the revision of the copy.</summary>
    public async Task<long> BackupAsync(IDisk target, CancellationToken cancellationToken)
    {
        ThrowIfEnded(cancellationToken);
        try
        {
            return await StoreBackup.WriteAsync(Member, _replica.LeaseClock, target, cancellationToken);
        }
        catch (StorageException failure) when (IsClosed || failure.LibraryMessage is not null)
        {
            throw IsClosed ? ClosedException() : failure.ForLibrary();
        }
    }

    /// <exception cref="StoreException">The store is read-only.</exception>
    public void ThrowIfReadOnly()
    {
        if (Options.ReadOnly)
        {
            throw new StoreException(StoreError.ReadOnly);
        }
    }

    /// <exception cref="StoreException">The store is full.</exception>
    public Task ProbeSpaceAsync(CancellationToken cancellationToken) =>
        Options.ReadOnly ? Task.CompletedTask : _upkeep.ProbeAsync(cancellationToken);

    /// <summary>Applies a command, once it is durable.</summary>
    /// <exception cref="StoreException">The store rejected the command.</exception>
    public Task<T> WriteAsync<T>(StoreCommand command, CancellationToken cancellationToken)
        where T : class
    {
        using (CallerContext.Leave())
        {
            return ProposeAsync<T>(command, cancellationToken);
        }
    }

    /// <summary>Reads the store on the caller's thread, unless the result has to wait for memory.</summary>
    public Task<T> ReadAsync<T>(Func<IResponseMemory, T> read, CancellationToken cancellationToken) =>
        CallAsync(_ => Memory.ReadAsync(read, cancellationToken), cancellationToken);

    /// <summary>Calls the member, outside the caller's synchronization context.</summary>
    public Task<T> CallAsync<T>(Func<LocalMember, ValueTask<T>> call, CancellationToken cancellationToken)
    {
        using (CallerContext.Leave())
        {
            return InvokeAsync(call, cancellationToken);
        }
    }

    /// <summary>Throws <see cref="ClosedException"/> if the store has closed, or reports a cancellation.</summary>
    public void ThrowIfEnded(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (IsClosed)
        {
            throw ClosedException();
        }
    }

    /// <summary>Creates the exception that says why the store has closed.</summary>
    public Exception ClosedException()
    {
        if (_failure is not { } failure)
        {
            return new ObjectDisposedException(nameof(VigilStore));
        }

        var cause = StoreMemory.IsShortage(failure) ? "the process ran out of memory" : failure.Message.TrimEnd('.');
        return new IOException(
            $"The store in {Name} has stopped: {cause}. Fix the cause, dispose the store and open it again.", failure);
    }

    /// <summary>Closes the store. Every call waits until the directory is unlocked.</summary>
    public async ValueTask DisposeAsync()
    {
        if (!Interlocked.Exchange(ref _isDisposing, true))
        {
            await StopAsync();
        }

        await _disposed.Task;
    }

    /// <remarks>Not built on <see cref="InvokeAsync"/>: a closure would add much to the cost of a put.</remarks>
    private async Task<T> ProposeAsync<T>(StoreCommand command, CancellationToken cancellationToken)
        where T : class
    {
        ThrowIfEnded(cancellationToken);
        ThrowIfReadOnly();
        var (growth, isReserved, isApplied) = (Growth.Of(command, Store), false, false);
        try
        {
            if (command is WriteCommand write)
            {
                Member.Budget.CheckComparisons(write.Op);
            }

            await _upkeep.ReserveAsync(command, growth, cancellationToken);
            isReserved = true;
            using var share = await Member.Memory.ReserveProposalAsync(
                growth.RequestBytes, Timeout.InfiniteTimeSpan, cancellationToken);
            var result = await Member.Cluster.ProposeAsync(command, AuthInfo.Root, cancellationToken);
            isApplied = true;
            result = result.Value is UnreadAnswer ? await Memory.ReadAsync(result, cancellationToken) : result;
            return result.As<T>().Value;
        }
        catch (InsufficientMemoryException e) when (!isApplied)
        {
            throw StoreMemory.Reject(e);
        }
        catch (Exception e) when (IsCausedByStop(e))
        {
            await _running;
            throw ClosedException();
        }
        finally
        {
            if (isReserved)
            {
                _upkeep.Release(growth);
            }
        }
    }

    private async Task<T> InvokeAsync<T>(Func<LocalMember, ValueTask<T>> call, CancellationToken cancellationToken)
    {
        ThrowIfEnded(cancellationToken);
        try
        {
            return await call(Member);
        }
        catch (InsufficientMemoryException e)
        {
            throw StoreMemory.Reject(e);
        }
        catch (Exception e) when (IsCausedByStop(e))
        {
            // The node fails its requests before it reports the cause.
            await _running;
            throw ClosedException();
        }
    }

    /// <remarks>A value file that can't be read has either been closed by the node, or stops the node.</remarks>
    private static bool IsCausedByStop(Exception failure) =>
        failure is StorageException || (failure is RpcException error && EtcdErrors.Stopped.Is(error));

    private async Task ReplayAsync(ISpawner spawner, CancellationToken cancellationToken)
    {
        var replayed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _running = spawner.Spawn("store", () => RunAsync(replayed));
        await replayed.Task.WaitAsync(cancellationToken);
        ThrowIfEnded(cancellationToken);
    }

    /// <summary>Waits until the member has elected itself, which leases and retention require.</summary>
    private async ValueTask<StoreEngine> LeadAsync(CancellationToken cancellationToken)
    {
        await Member.Cluster.ConfirmReadAsync(cancellationToken);
        await _upkeep.OpenAsync(cancellationToken);
        _isOpen = true;
        return this;
    }

    private async Task RunAsync(TaskCompletionSource replayed)
    {
        try
        {
            await _replica.RunAsync(replayed.SetResult, _stopping.Token);
        }
        catch (Exception e)
        {
            Fail(e);
        }

        replayed.TrySetResult();
    }

    private async Task StopAsync()
    {
        EndWaits();
        try
        {
            // Records how long the leases have run, in case the next start finds the wall clock behind.
            await (_replica.Node?.HandOverAsync(CancellationToken.None) ?? default);
            await (_failure is null && _isOpen ? _upkeep.CloseAsync() : Task.CompletedTask);
        }
        catch (RpcException e) when (IsCausedByStop(e))
        {
            // The node has failed, and the next start catches up on its work.
        }
        catch (IOException e)
        {
            // Only the ages of the last revisions are lost. The next start records them.
            Fail(e);
        }
        finally
        {
            _stopping.Cancel();
            await _running;
            _memoryCompactor?.Dispose();
            _upkeep.Dispose();
            _replica.Dispose();
            _readOnlyLog?.Dispose();
            _disposed.SetResult();
        }
    }

    private void Fail(Exception failure)
    {
        var cause = DirectoryOwnershipException.In(failure) ?? (failure as StorageException)?.ForLibrary() ?? failure;
        Interlocked.CompareExchange(ref _failure, cause, null);
        EndWaits();
        _stopping.Cancel();
    }

    private void EndWaits()
    {
        Store.CloseStreams();
        _closed.Cancel();
    }
}
