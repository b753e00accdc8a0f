using Vigil.Core;
using Vigil.Embedded;
using Vigil.Replica;
using Vigil.Sim.Engine;
using Vigil.Storage;

namespace Vigil.Sim.Harness;

/// <summary>An application with an embedded store: its disk, which survives crashes, and its current process.</summary>
/// <param name="scheduler">The scheduler to run on.</param>
/// <param name="world">The store's settings.</param>
/// <param name="fail">Reports a violation.</param>
internal sealed class EmbeddedApp(Scheduler scheduler, WorldOptions world, Action<Law, string> fail)
{
    /// <summary>The name of the process. Reports show the store in the lane with this name.</summary>
    public const string Name = ServerNames.Single;

    private SimProcess? _process;
    private StoreEngine? _engine;
    private int _diskErrorsAtStart;

    /// <summary>The disk of the next process.</summary>
    public DiskImage Disk { get; set; } = new(Name);

    /// <summary>The application's options, apart from the clock and the limits.</summary>
    public VigilStoreOptions Options { get; set; } = new();

    /// <summary>The limits that the next process can measure.</summary>
    public MachineLimits Limits { get; set; } = MachineLimits.Large;

    /// <summary>How far the wall clock of the next process is behind when the process starts.</summary>
    public TimeSpan ClockLag { get; set; }

    /// <summary>Whether the store has the sizes of <see cref="Limits"/>, instead of those of the world.</summary>
    public bool IsScaled { get; init; }

    /// <summary>The sizes of the WAL's files; null for the sizes of the world.</summary>
    public StorageOptions? Storage { get; init; }

    /// <summary>Runs other steps at each release of the store's lock; null for no such steps.</summary>
    public Interruptions? Interruptions { get; init; }

    public bool IsDurable => world.Embedding == Embedding.Durable;

    public SimProcess Process => _process ?? throw new InvalidOperationException("The application has not started.");

    /// <summary>The store of the current process; null until it is open.</summary>
    public VigilStore? Store { get; private set; }

    /// <summary>The latest disk failure that kept a process from opening the store; null if none has.</summary>
    public Exception? OpenFailure { get; private set; }

    /// <summary>The member behind <see cref="Store"/>.</summary>
    public LocalMember Member => Engine.Member;

    /// <summary>The statistics of the current store.</summary>
    public StoreStats Stats => (_engine?.Store ?? new WatchableStore()).ReadStats();

    /// <summary>Whether the application has begun to dispose its store.</summary>
    public bool IsStopping { get; private set; }

    /// <summary>Starts a new process, which opens the store and passes it to <paramref name="onOpened"/>.</summary>
    public Task StartAsync(Action<VigilStore> onOpened)
    {
        if (_process is null)
        {
            StateRow.Follow(scheduler.StateLog, () => StateRow.Of(Name, Process.IsAlive ? _engine?.Store : null));

            // An interrupted step may have applied a part of an entry.
            var log = new LogCheck("the embedded store", fail);
            scheduler.OnStep += _ => log.AfterStep(Interruptions is { IsInterrupted: true } ? null : _engine?.Member);
        }

        _process = scheduler.NewProcess(Name);
        _process.OnFailure = Failed;
        _process.Clock.Jump(-ClockLag);
        (_engine, Store, IsStopping, _diskErrorsAtStart) = (null, null, false, Disk.Refused);
        return _process.Spawn("open", async () =>
        {
            try
            {
                _engine = await OpenAsync(_process);
                if (Interruptions is not null)
                {
                    LockSwitch.Attach(_engine.Store, _engine, _process, Interruptions);
                }

                onOpened(Store = new VigilStore(_engine));
            }
            catch (Exception e) when (e is IOException or StorageException && HasDiskFailed)
            {
                // The application stays down until the fault ends.
                OpenFailure = e;
            }
        });
    }

    /// <summary>Copies the open store to an empty disk.</summary>
    public Task BackUpAsync(DiskImage target) => Engine.BackupAsync(new SimDisk(Process, target), default);

    /// <summary>Cuts the power. The disk keeps any part of what was not flushed.</summary>
    public void Crash()
    {
        Process.Kill();
        Disk.Crash(scheduler.Choices);
    }

    /// <summary>Disposes the store while it is in use.</summary>
    public Task StopAsync() => Process.Spawn("dispose", async () =>
    {
        IsStopping = true;
        await (Store?.DisposeAsync() ?? ValueTask.CompletedTask);
    });

    /// <summary>Checks that a stopped application has no task, timer or stream left.</summary>
    public void CheckStopped()
    {
        LeakCheck.CheckProcesses([Process], fail);
        CheckNoStreams();
    }

    /// <summary>Checks that the store has no stream or watcher.</summary>
    public void CheckNoStreams() => LeakCheck.CheckStores(_engine is null ? [] : [_engine.Store], fail);

    /// <summary>Whether an exception is the documented result of the disposal or of a disk fault.</summary>
    public bool Explains(Exception failure) => failure switch
    {
        ObjectDisposedException => IsStopping,
        IOException => HasDiskFailed,
        _ => false,
    };

    private StoreEngine Engine => _engine ?? throw new InvalidOperationException("The store is not open.");

    private bool HasDiskFailed => Disk.Refused > _diskErrorsAtStart;

    private async Task<StoreEngine> OpenAsync(SimProcess process)
    {
        var plan = ClusterPlan.Of(world, mutants: default, Failed, fail);
        var limits = plan.Store with { Scale = IsScaled ? Limits.Scale : plan.Store.Scale };
        var options = VigilStoreOptions.Checked(Options with { TimeProvider = process.Clock, Limits = limits });
        var environment = new StoreEnvironment(process.Clock, process, process)
        {
            Node = plan.Node with { CorruptCheckInterval = TimeSpan.Zero },
            Storage = Storage ?? plan.Storage,
        };
        environment = Limits.Apply(environment, Disk);
        return IsDurable
            ? await StoreEngine.OpenAsync(new SimDisk(process, Disk), options, environment, CancellationToken.None)
            : StoreEngine.CreateInMemory(options, environment);
    }

    private void Failed(string task, Exception failure) =>
        fail(Law.InvariantHeld, $"{task}: {ExceptionText.Of(failure)}");
}
