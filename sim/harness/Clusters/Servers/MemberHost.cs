using Microsoft.Extensions.Logging.Abstractions;
using Vigil.Core;
using Vigil.Replica;
using Vigil.Server;
using Vigil.Server.Hosting;
using Vigil.Server.Mapping;
using Vigil.Sim.Engine;
using Vigil.Storage;

namespace Vigil.Sim.Harness;

/// <summary>One member of a cluster: a server with consensus and a disk.</summary>
internal sealed class MemberHost : ServerHost
{
    /// <summary>The name of the task that runs the node's loop.</summary>
    private const string LifeName = "member";

    private readonly Scheduler _scheduler;
    private readonly SimNetwork _network;
    private readonly ClusterPlan _plan;
    private readonly Founding? _founding;
    private readonly IReadOnlyList<Api.Member> _hosts;
    private readonly MachineProfile _nature;
    private readonly StartCheck _starts;
    private (long LeaderChanges, long SnapshotsInstalled) _countsBefore;
    private (SimServer Server, CallTimeCheck Times)? _listener;

    /// <summary>Its own disk while it has an empty one; otherwise null.</summary>
    private DiskImage? _lost;
    private CancellationTokenSource _stop = new();
    private Task _life = Task.CompletedTask;

    /// <summary>The number of calls that the disk had refused at the last <see cref="StartAfterDiskFault"/>.</summary>
    private int _refusedWhenHealed;

    /// <summary>The same at the last start.</summary>
    private int _refusedAtStart;

    /// <summary>The virtual time at which the machine was created.</summary>
    private readonly TimeSpan _createdAt;

    /// <summary>Whether this process started together with the other initial members.</summary>
    private bool _startsWithCluster;

    /// <summary>Creates a machine that is powered off.</summary>
    /// <param name="scheduler">The scheduler to run on.</param>
    /// <param name="network">The network to connect to.</param>
    /// <param name="plan">The configuration shared by all members.</param>
    /// <param name="identity">The member's identity.</param>
    /// <param name="founding">The initial members if it is one of them; null when it joins later.</param>
    /// <param name="hosts">The members that it knows when it joins.</param>
    /// <param name="nature">The machine's properties without faults.</param>
    public MemberHost(
        Scheduler scheduler,
        SimNetwork network,
        ClusterPlan plan,
        ServerIdentity identity,
        Founding? founding,
        IReadOnlyList<Api.Member> hosts,
        MachineProfile nature)
        : base(identity.Name, identity, scheduler.NewProcess(identity.Name, nature.Drift))
    {
        _hosts = hosts;
        _scheduler = scheduler;
        _network = network;
        _plan = plan;
        _founding = founding;
        _nature = nature;
        _createdAt = scheduler.Now;
        _starts = new StartCheck(identity.Name, plan.OnBroken);
        Disk = new DiskImage(identity.Name);
        Damage = new ValueDamage(this, scheduler.Choices);
        HealDisk();
        Process.Kill();
    }

    /// <summary>The disk, which survives restarts.</summary>
    public DiskImage Disk { get; private set; }

    public StorageIdentity StorageIdentity => new(Identity.ClusterId, Identity.MemberId);

    /// <summary>Whether an operator is working on it, so that nobody else starts it.</summary>
    public bool IsHeld { get; set; }

    /// <summary>Whether it runs without its directory.</summary>
    public bool HasLostDirectory => _lost is not null;

    /// <summary>Whether it is an initial member whose first start is later than that of the other members.</summary>
    public bool StartsLate { get; set; }

    /// <summary>Whether its next starts have <c>--force-new-cluster</c>, until that has succeeded.</summary>
    public bool ForcesNewCluster { get; set; }

    /// <summary>Whether a forced start skips revisions, as it does in production.</summary>
    /// <remarks>The linearizability oracle needs consecutive revisions, so its faults force without a loss.</remarks>
    public bool MayLackWrites { get; set; }

    /// <summary>How far the wall clock of the next process is behind when the process starts.</summary>
    public TimeSpan ClockLag { get; set; }

    /// <summary>The names of the files of values on the disk.</summary>
    public IReadOnlyList<string> ValueFiles => [.. Disk.Names.Where(name => FileNames.ReadValues(name) is not null)];

    /// <summary>Damages and repairs its value files.</summary>
    public ValueDamage Damage { get; }

    /// <inheritdoc/>
    public override WatchableStore? Store => Assembly?.Member.Store;

    public ClusterNode? Node => Assembly?.Node;

    public MemberNotes? Notes => Node?.Parts.Observer as MemberNotes;

    public AuthStore? Auth => Assembly?.Member.Auth;

    /// <summary>The alarms that it knows; empty until it has read its disk.</summary>
    public IReadOnlyList<Api.AlarmMember> Alarms => Assembly?.Member.Alarms.List(Api.AlarmType.None) ?? [];

    /// <summary>The accumulated counters of its nodes, across all restarts.</summary>
    public (long LeaderChanges, long SnapshotsInstalled) Counts => (
        _countsBefore.LeaderChanges + (Node?.Stats.LeaderChanges ?? 0),
        _countsBefore.SnapshotsInstalled + (Node?.Stats.SnapshotsInstalled ?? 0));

    /// <summary>The members that it knew when its last process ended; empty before.</summary>
    private IReadOnlyList<Api.Member> Known { get; set; } = [];

    /// <summary>
    /// Whether it knows another member's address. A member that knows no others can't be reached by them either.
    /// </summary>
    public bool Knows(MemberHost other)
    {
        var known = Node?.Members ?? Known;
        return known.Count == 0 || known.Any(member => member.ID == other.Identity.MemberId);
    }

    /// <summary>Whether it has applied another member's attributes.</summary>
    public bool KnowsToHaveRun(MemberHost other) =>
        (Node?.Members ?? Known).Any(member => member.ID == other.Identity.MemberId && member.ClientURLs.Count > 0);

    /// <summary>Whether an operator has requested its removal.</summary>
    public bool IsLeaving { get; set; }

    /// <summary>Whether it was removed from the cluster and has learned so; it is then not restarted.</summary>
    public bool HasRetired { get; private set; }

    /// <summary>How often one of its processes ended because of a disk error.</summary>
    public int DiskDeaths { get; private set; }

    /// <summary>Whether its disk has refused a call of the running process, which must end for that.</summary>
    public bool HasIgnoredDisk => IsRunning && Disk.Refused > _refusedAtStart;

    /// <summary>Starts the member. Does nothing if it is running, held or removed.</summary>
    public override void Start()
    {
        if (IsRunning || HasRetired || IsHeld)
        {
            return;
        }

        Process = _scheduler.NewProcess(Name, _nature.Drift);
        Process.EntropyOffset = ServerNames.PlaceOf(Name);
        Process.OnFailure = _plan.OnFailure;
        Process.Clock.Jump(-ClockLag);
        (_stop, _refusedAtStart) = (new CancellationTokenSource(), Disk.Refused);
        _startsWithCluster = _founding is not null && _scheduler.Now == _createdAt;
        _life = Process.Spawn(LifeName, RunAsync);
    }

    /// <summary>Ends the disk's faults, and starts the member if it is down, or once they have ended it.</summary>
    public void Heal()
    {
        Disk.Faults = DiskFaults.None;
        if (Disk.Hanging > 0)
        {
            Kill(isSilent: false);
        }

        StartAfterDiskFault();
    }

    /// <summary>Starts the member if it is down. If a disk error is still ending it, it starts afterwards.</summary>
    public void StartAfterDiskFault()
    {
        _refusedWhenHealed = Disk.Refused;
        Start();
    }

    /// <inheritdoc/>
    public override void Kill(bool isSilent)
    {
        End();
        _network.Killed(Process, isSilent);
    }

    /// <summary>Shuts the machine down for good after the member was removed.</summary>
    public void Retire()
    {
        if (IsRunning)
        {
            Kill(isSilent: false);
        }

        HasRetired = true;
    }

    /// <summary>Removes all disk faults.</summary>
    public void HealDisk() => Disk.Faults = _nature.SyncMs == 0
        ? DiskFaults.None
        : new DiskFaults { SlowSyncPercent = 100, SlowSync = TimeSpan.FromMilliseconds(_nature.SyncMs) };

    /// <summary>Gives the stopped member an empty disk.</summary>
    public void LoseDirectory() => (_lost, Disk) = (Disk, new DiskImage(Name));

    /// <summary>Replaces the disk of the stopped member with an earlier copy.</summary>
    public void RollBack(DiskImage copy)
    {
        Disk = copy;
        _starts.RolledBack();
        _plan.Snapshots.End();
    }

    /// <summary>Gives the stopped member its own disk again.</summary>
    public void RegainDirectory()
    {
        (_lost, Disk) = (null, _lost ?? Disk);
        HealDisk();
    }

    /// <summary>Connects a process to the members as this one does before it runs.</summary>
    /// <param name="process">The caller.</param>
    /// <param name="secret">Null for that of the cluster.</param>
    public IPeerConnector ConnectorOf(SimProcess process, PeerSecret? secret = null)
    {
        var plain = new MemberConnector(_network, process, _plan);
        return (secret ?? _plan.Secret) is { } proof
            ? new AuthenticatedConnector(plain, proof, new ProofNumbers(process.Clock, process, member: 0))
            : plain;
    }

    /// <summary>Whether a fault of its disk or of its memory explains a failure.</summary>
    /// <param name="failure">The failure.</param>
    /// <param name="refused">The <see cref="DiskImage.Refused"/> when the work began.</param>
    public bool IsInjected(Exception failure, int refused) => failure switch
    {
        IOException => Disk.Refused > refused,
        StorageException => Disk.Refused > refused || Damage.Explains(failure),

        // A running member may only end for what it needs to apply an entry.
        OutOfMemoryException => _plan.MayLackMemory && (Assembly is null || failure.Message == Operands.Unreadable),
        _ => false,
    };

    /// <summary>Stops the member gracefully, as an operator would.</summary>
    public Task StopAsync()
    {
        _stop.Cancel();
        return _life;
    }

    private void End()
    {
        CheckUnanswered();
        EarlierTotals = Totals;
        _countsBefore = Counts;
        Known = HasLostDirectory ? Known : Node?.Members ?? Known;
        Process.Kill();
        Disk.Crash(_scheduler.Choices);
        Assembly = null;
    }

    private async Task RunAsync()
    {
        var (process, stop, refused) = (Process, _stop, Disk.Refused);
        try
        {
            HasRetired = await ServeAsync(process, stop) == NodeEnd.Removed;
        }
        catch (Exception failure) when (process.IsAlive && (IsInjected(failure, refused) || IsRefusedStart(failure)))
        {
            // As in production, the process ends, and an operator restarts it.
            DiskDeaths++;
            End();
            _network.Killed(process, isSilent: false);
            if (Disk.Refused > refused && Disk.Refused == _refusedWhenHealed)
            {
                // The member was still ending when its disk was healed.
                Start();
            }

            return;
        }

        if (HasRetired)
        {
            End();
            _network.Killed(process, isSilent: false);
        }
    }

    /// <summary>
    /// Checks that no other thread could close a file while it is read. Only the member's own task deletes files.
    /// </summary>
    private void CheckPinned(string file)
    {
        if (_scheduler.Current is { Name: not LifeName } lane && lane.Process == Process
            && Store?.Pins is { Numbers: var (oldest, next) } pins && oldest == next && pins.FindKeptFiles().Count == 0)
        {
            _plan.OnBroken(Law.ReadsUnlocked, $"{lane.Name} of {Name} reads {file} without a pin.");
        }
    }

    private void Note(Func<string> what) => _plan.OnNote?.Invoke(Name, what);

    private bool IsRefusedStart(Exception failure) => HasLostDirectory && failure is StartException or StorageException
        && failure.Message.Contains("has already been bootstrapped", StringComparison.Ordinal);

    private async Task<NodeEnd> ServeAsync(SimProcess process, CancellationTokenSource ending)
    {
        var stop = ending.Token;
        var disk = new SimDisk(process, Disk)
        {
            OnDeleted = file => Note(() => $"deletes {file}"),
            OnBlockingRead = CheckPinned,
        };
        var (storage, recovered, isClusterNew) = await OpenAsync(disk, process);
        if (_plan.Rot?.Invoke(Name, recovered) is { } rotten && rotten != recovered)
        {
            recovered = rotten;
            _plan.Snapshots.End();
        }

        var heap = _plan.Memory is { } limited ? new ModeledHeap(limited.HeapBytes, _plan.IsHeapFull) : null;
        var memory = new MemoryAccount(
            _plan.Memory ?? MemoryPlan.Unlimited,
            process.Clock,
            (share, shortage) => Note(() => $"lacks memory for {share}: {shortage}"),
            heap);
        heap?.Account = memory;
        var options = _plan.NodeOf(Name);
        var assembly = new MemberAssembly(
            _plan.SeamsOf(process, _network) with { Memory = memory },
            Identity,
            new WatchableStore(_plan.Memory?.Limit(_plan.Store) ?? _plan.Store),
            _plan.Limits,
            _plan.NewCompaction?.Invoke(Name),
            new MemberLog(storage, recovered, new MemberConnector(_network, process, _plan), options)
            {
                KnownPeers = _hosts,
                IsClusterNew = isClusterNew,
                ReadDisk = _plan.ReadDisk is { } read ? () => read(Name) : null,
                Secret = _plan.Secret,
                Ticker = _plan.Quiescence?.TickerOf(this) ?? new SteadyTicker(),
                OnForged = _plan.OnForged,
                Observer = new MemberNotes(
                    Identity.MemberId, Note, new(Name, process.Clock, _plan.Node.ElectionTimeout, _plan.OnBroken)),
            },
            _plan.Auth,
            stop);
        var times = new CallTimeCheck(Name, _plan, process.Clock);
        var server = new SimServer(process)
        {
            OnFailure = _plan.OnFailure,
            OnAnswered = times.CheckAnswered,
            OnLeft = times.CheckLeft,
        };
        var binder = _plan.World.UsesGateway ? new GatewayCheck(_plan.OnBroken).Before(server) : server;
        if (_plan.Memory is not null)
        {
            var requests = new MeteredRequests(memory, _plan.IsHeapFull, _plan.OnBroken);
            (server.AdmitAsync, server.AdmitReceivedAsync) = (requests.AdmitAsync, requests.AdmitReceivedAsync);
        }

        assembly.Bind(_plan.MayLackMemory
            ? new InterceptedBinder(binder, new OutOfMemoryCalls(process.Clock, NullLogger<OutOfMemoryCalls>.Instance))
            : binder);
        Assembly = assembly;
        _plan.OnStore?.Invoke(assembly.Member.Store);
        if (assembly is { Node: { } node, Member: var member })
        {
            var quota = new QuotaCheck(
                Name, Identity.MemberId, member.Store, member.Alarms, _plan.Limits.QuotaBytes,
                () => node.Counted.Applied, _plan.Alarms, _plan.OnBroken)
            {
                HeapBytes = member.Memory.Plan.HeapBytes,
            };
            member.Space.OnRoom = quota.OnRoom;
            assembly.Services.Admission.OnAdmitted = quota.OnAdmitted;
            node.AbsentAlarms.OnDisarming = (type, absent) => _plan.Alarms.MayBeDisarmed((type, absent));
            var answers = new AnswerCheck(Name, member, _plan.Written, _plan.AddedAfter, _plan.OnBroken);
            var files = new DefragmentCheck(member, Disk, _plan.Puts, _plan.OnBroken);
            Notes?.OnSnapshotReceived = files.CheckValues;
            Notes?.OnSnapshot = ObserveState;
            ObserveState("loading its snapshot");
            server.OnCalled = (method, request) =>
            {
                times.OnCalled(mayHold: node.Status is { IsJoining: true } or { IsStarting: true });
                return quota.OnCalled(method, request) + answers.OnCalled(method, request) + files.OnCalled(request);
            };
        }

        var running = assembly.Node ?? throw Seams.Invariant.Unreachable("A member with a disk has no node.");
        var end = await assembly.RunAsync(Listen, stop);
        if (end == NodeEnd.Stopped)
        {
            _starts.Stopped(running);
        }

        return end;

        void Listen()
        {
            _starts.Admits(running, recovered);
            ObserveState("replaying its WAL");
            _network.Listen(server);
            _listener = (server, times);
        }

        void ObserveState(string moment) => _plan.Snapshots.Observe(Name, assembly, moment);
    }

    /// <summary>Reports calls that have been open for longer than the time limit.</summary>
    public void CheckUnanswered()
    {
        if (IsRunning && _listener is var (server, times) && server.Process == Process)
        {
            foreach (var (method, took) in server.Unanswered)
            {
                times.CheckAnswered(method, took);
            }
        }
    }

    private async Task<(LogStore Storage, Recovered Recovered, bool IsClusterNew)> OpenAsync(
        SimDisk disk, SimProcess process)
    {
        if (await LogOpener.IdentityAsync(disk) is not null)
        {
            var options = _plan.Storage with
            {
                StateReader = MemberSnapshotReader.Create,
                CoveredBytesMax = _plan.Memory?.BacklogBytes ?? long.MaxValue,
            };
            var (opened, recovered) = await LogOpener.OpenAsync(disk, StorageIdentity, options);
            if (ForcesNewCluster)
            {
                _plan.Snapshots.End();
                var forced = new ForcedCluster(StorageIdentity, recovered);
                var skip = MayLackWrites ? forced.ProposeSkip(process.Clock, process) : null;
                recovered = await forced.ForceAsync(opened, Query(ForcedCluster.TimeLimit), skip, default);
                ForcesNewCluster = false;
            }

            return (opened, recovered, false);
        }

        // Other first starts don't ask, since nobody could know more than they do.
        var isClusterNew = _startsWithCluster;
        if ((HasLostDirectory || StartsLate) && _founding is { } founding)
        {
            var initial = string.Join(',', founding.Founders.Select(static one => $"{one.Name}={one.PeerUrls[0]}"));
            var start = new FirstStart(
                Name, Identity.PeerUrls, initial, founding.ClusterToken, Query(FirstStart.TimeLimit));
            isClusterNew = (await start.DecideAsync(isNew: true, CancellationToken.None)).IsClusterNew;
        }

        var (hardState, snapshot) = _founding?.Begin() ?? default;
        var storage = await LogOpener.CreateAsync(disk, StorageIdentity, hardState, snapshot, _plan.Storage);
        return (storage, new Recovered(hardState, snapshot, [], CutBytes: 0), isClusterNew);

        PeerQuery Query(TimeSpan timeLimit) => new(ConnectorOf(process), process.Clock, timeLimit);
    }
}
