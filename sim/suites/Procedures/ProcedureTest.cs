using Google.Protobuf;
using Vigil.Api;
using Vigil.Sim.Engine.Network;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>
/// Carries out the procedures of the guides for operators on a cluster, one at a time. Nothing else goes wrong, so the
/// model knows every answer and every refusal, the members, the alarms, and how long each lease must and may last.
/// </summary>
internal sealed class ProcedureTest
{
    /// <summary>The mark that a member was elected after the first one.</summary>
    public const string Elected = nameof(Elected);

    private static readonly int[] Lengths = [8, 16, 32];
    private static readonly int[] Weights = [0, 1, 1, 3];
    private static readonly int[] WaitsMs = [700, 2_000, 5_000, 9_000, 28_000];
    private static readonly int[] CheckpointSeconds = [3, 20, 300];

    private readonly WorkloadRandom _draw;
    private readonly ModeledCluster _cluster;
    private readonly ModeledContent _content;
    private readonly ModeledLeases _leases;
    private readonly MemberProcedures _members;
    private readonly Outages _outages;
    private readonly Disasters _disasters;

    /// <summary>Null if the members do not watch their disks.</summary>
    private readonly ModeledAlarms? _alarms;

    private ProcedureTest(SimWorld world)
    {
        _draw = new WorkloadRandom(world.Scheduler.Choices);
        var scope = WorkloadProfile.OfCluster(1, 2, 3, 3, 3, 4, 5) with { Faults = FaultOptions.None };
        var options = WorkloadGenerator.DrawWorld(_draw, scope) with
        {
            Tuning = (Tuning)_draw.Below("tuning", (int)Tuning.FewMessages),
        };
        var hasAlarms = _draw.Chance("watches disks", 30);
        world.Network.Options =
            new LinkOptions { LatencyMin = TimeSpan.Zero, Latencies = 1, WindowBytes = options.WindowBytes };
        _cluster = new(world, _draw, options, plan => plan with
        {
            Node = plan.Node with
            {
                LeaseCheckpointInterval = TimeSpan.FromSeconds(_draw.OneOf("checkpoints", CheckpointSeconds)),
                LearnersMax = 1 + _draw.Below("learners", 2),
            },
            Limits = plan.Limits with { MemoryBudgetBytes = _draw.Below("memory budget", 2) * (1L << 30) },
            VersionOf = name => _cluster?.Members.Find(one => one.Name == name)?.Version ?? Replica.Versions.Known,
            ReadDisk = hasAlarms ? name => _alarms?.ReadDisk(name) ?? default : null,
            Rot = (name, log) => _disasters?.Read(name, log) ?? log,
            OnFailure = Threw,
        });
        (_content, _leases, _members, _disasters) = (new(_cluster), new(_cluster), new(_cluster), new(_cluster));
        (_outages, _alarms) = (new(_cluster, _leases), hasAlarms ? new(_cluster) : null);

        void Threw(string task, Exception failure)
        {
            if (_disasters?.TryCount(failure) != true)
            {
                world.Threw("a member", task, failure);
            }
        }
    }

    /// <summary>Runs one execution.</summary>
    public static Task RunAsync(SimWorld world) => new ProcedureTest(world).RunAsync();

    private async Task RunAsync()
    {
        Procedure put = new(() => WriteAsync(_content.WriteAsync)), promote = new(_members.PromoteAsync);
        Procedure add = new(_members.AddAsync, MayElect: true), remove = new(_members.RemoveAsync, MayElect: true);
        Procedure move = new(_members.MoveLeaderAsync, MayElect: true);
        Procedure leave = new(_outages.LeaveAsync, MayElect: true), back = new(_outages.ReturnAsync, MayElect: true);
        (int Weight, Procedure[] Steps)[] all =
        [
            (2, [put]), (3, [new(WaitAsync)]), (1, [new(_content.SyncEndpointsAsync)]),
            (3, [new(() => WriteAsync(_leases.GrantAsync))]),
            (1, [new(_leases.RenewAsync)]), (2, [new(_leases.KeepAsync)]),
            (1, [new(_members.UpdateAsync)]), (1, [new(_members.StartAsync)]), (1, [add]), (1, [promote]),
            (2, [remove]), (2, [move]), (1, [add, promote, move]), (1, [add, promote, remove]),
            (1, [new(_members.RaceAsync, MayElect: true)]),
            (3, [leave]), (1, [leave, new(_content.FillLogAsync), back]),
            (2, [new(_outages.RestartAsync, MayElect: true)]),
            .. _alarms is null ? [] : new[] { (3, new Procedure[] { new(_alarms.ToggleAsync) }) },
        ];
        Procedure[][] drawn =
        [
            [put],
            .. all.SelectMany(one => Enumerable.Repeat(one.Steps, one.Weight * _draw.OneOf("weight", Weights))),
        ];
        await RunAsync(new Procedure(static () => Task.CompletedTask, MayElect: true));
        foreach (var _ in _cluster.World.Repeat("procedure", _draw.OneOf("procedures", Lengths)))
        {
            var isAway = _cluster.Members.Exists(static one => one.AbsentSince is not null);
            foreach (var step in isAway && _draw.Chance("returns", 25) ? [back] : _draw.OneOf("procedure", drawn))
            {
                await RunAsync(step);
            }
        }

        await _draw.OneOf<Func<Task>>("end", [EndAsync, EndAsync, _disasters.ForceAsync])();
    }

    private async Task RunAsync(Procedure procedure)
    {
        var (begin, elections) = (_cluster.Now, _cluster.Elections.Count);
        if (_alarms is not null && procedure.MayElect && elections > 0 && _draw.Chance("changes a disk", 50))
        {
            await _alarms.ChangeDiskAsync();
        }

        await procedure.RunAsync();
        await _cluster.SettleAsync();
        _cluster.Require(
            procedure.MayElect || _cluster.Elections.Count == elections, Law.Available, "a leader was deposed");
        for (var election = Math.Max(1, elections); election < _cluster.Elections.Count; election++)
        {
            _cluster.World.Reach(Elected);
        }

        _members.Check();
        await _leases.CheckAsync(begin);
        await (_alarms?.CheckAsync() ?? Task.CompletedTask);
        await _content.CheckAsync();
    }

    private async Task EndAsync()
    {
        await RunAsync(new Procedure(ReturnAllAsync, MayElect: true));
        await _cluster.SettleAsync();
        AgreementCheck.Check(_cluster.Host, compacts: false, _cluster.Fail);
        await WriteAsync(_disasters.DamageAsync);

        Task ReturnAllAsync()
        {
            _outages.ReturnAll();
            return Task.CompletedTask;
        }
    }

    /// <summary>Each member checks by itself that it refuses writes exactly while it knows of an alarm.</summary>
    private async Task WriteAsync(Func<Task> write)
    {
        if (_alarms is { MayBeRaised: true })
        {
            var asked = _cluster.DrawAsked();
            await _cluster.CallsTo(asked).EndOfAsync(to => new KV.KVClient(_cluster.To(asked))
                .PutAsync(new() { Key = ByteString.CopyFromUtf8("refused") }, to));
            return;
        }

        await write();
    }

    private Task WaitAsync() => _cluster.World.Delay(TimeSpan.FromMilliseconds(_draw.OneOf("wait", WaitsMs)));

    /// <param name="RunAsync">Carries it out.</param>
    /// <param name="MayElect">Whether it may lead to an election.</param>
    private sealed record Procedure(Func<Task> RunAsync, bool MayElect = false);
}
