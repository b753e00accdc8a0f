using System.Runtime.InteropServices;
using Vigil.Raft;
using Vigil.Seams;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Suites;

/// <summary>
/// Simulates a cluster of Raft nodes with their disks, messages, clients and faults, one step at a time.
/// </summary>
/// <remarks>
/// Time passes in rounds. In each round every node has a number of ticks, clients have a number of actions, and
/// sometimes a fault occurs. The order of these and of message deliveries is chosen, and the round ends when nothing
/// is left. Messages that take longer than a round are delayed explicitly.
/// </remarks>
internal sealed class RaftWorld
{
    private const int StepsMax = 20_000;

    private readonly RaftCluster _cluster;
    private readonly RaftMachines _machines;
    private readonly RaftClients _clients;
    private readonly RaftFaults _faults;
    private readonly RaftConvergence _convergence;
    private readonly Scheduler _lanes;
    private readonly Lane _clientLane;
    private readonly Lane _faultLane;
    private readonly List<Lane> _works = [];
    private readonly List<Lane> _clocks = [];
    private readonly Dictionary<ulong, SimProcess> _processes = [];
    private readonly Dictionary<(ulong From, ulong To), Lane> _links = [];
    private readonly List<Step> _enabled = [];
    private readonly List<Footprint> _touched = [];
    private readonly SendOrPostCallback _work;
    private readonly SendOrPostCallback _tick;
    private readonly SendOrPostCallback _arrive;
    private readonly SendOrPostCallback _act;
    private readonly SendOrPostCallback _fail;

    public RaftWorld(ChoiceStream choices, RaftScope scope)
    {
        _lanes = new Scheduler(choices);
        var outside = _lanes.NewProcess("outside");
        _clientLane = _lanes.NewLane(outside, "clients", outside.Resource);
        _faultLane = _lanes.NewLane(outside, "faults", outside.Resource);
        _cluster = new RaftCluster(choices, scope, LaneOf);
        _machines = new RaftMachines(_cluster);
        _clients = new RaftClients(_cluster);
        _faults = new RaftFaults(_cluster, _machines);
        _convergence = new RaftConvergence(_cluster, _machines, _clients);
        _work = state => _machines.Work(MemberOf(state));
        _tick = state => _machines.Tick(MemberOf(state));
        _arrive = state =>
            _machines.Arrive((RaftFlight)(state ?? throw Invariant.Unreachable("The step has no message.")));
        _act = _ => _clients.Act();
        _fail = _ => _faults.Fail();
        var founders = new ConfState([.. Enumerable.Range(1, scope.Members).Select(id => (ulong)id)], []);
        for (var id = 1UL; id <= (ulong)(scope.Members + RaftScope.Spares); id++)
        {
            var process = _lanes.NewProcess($"n{id}");
            _processes.Add(id, process);
            _works.Add(_lanes.NewLane(process, $"n{id} work", process.Resource));
            _clocks.Add(_lanes.NewLane(process, $"n{id} clock", process.Resource));
            var member = new RaftMember(id);
            if (founders.IsVoter(id))
            {
                member.Disk.Found(founders);
            }

            _cluster.Members.Add(member);
            _cluster.Guard(member, () => _machines.Start(member));
        }
    }

    /// <summary>Runs the execution until its end or the first fatal violation.</summary>
    public RaftReport Run()
    {
        if (_cluster.Settings.WarmStart)
        {
            _cluster.IsCalm = true;
            _cluster.Guard(_cluster.Members[0], () => _cluster.Members[0].Node?.Campaign());
            _machines.Drain();
            _cluster.IsCalm = false;
        }

        foreach (var round in _lanes.Repeat("round", _cluster.Settings.Rounds).TakeWhile(_ => !_cluster.IsOver))
        {
            _cluster.Log($"round {round + 1}");
            BeginRound();
            while (!_cluster.IsOver && _cluster.Steps < StepsMax && TakeStep())
            {
            }
        }

        if (!_cluster.IsOver)
        {
            _convergence.Heal();
        }

        var (choices, oracle) = (_cluster.Choices, _cluster.Oracle);
        choices.Note(unchecked((ulong)oracle.Committed));
        choices.Note(unchecked((ulong)_cluster.Steps));
        return new RaftReport(
            choices.Made,
            choices.Hash,
            oracle.Violations,
            oracle.Coverage,
            _cluster.Steps,
            oracle.Elections,
            _convergence.HealingTicks,
            _cluster.Trace);
    }

    private void BeginRound()
    {
        foreach (var down in _cluster.Members.Where(member => member.Node is null))
        {
            if (_cluster.Choices.Next(ChoiceKind.Fault, "raft.restart", 3) < 2)
            {
                _machines.Restart(down);
            }
        }

        foreach (var member in _cluster.Up)
        {
            member.Ticks = !_cluster.Settings.Drifts
                ? 1
                : _cluster.Choices.Next(ChoiceKind.Fault, "raft.drift", 5) switch { 1 => 0, 2 => 2, 3 => 4, _ => 1 };
        }

        _clients.BeginRound();
        _faults.BeginRound();
    }

    /// <returns>False when the round is over.</returns>
    private bool TakeStep()
    {
        _enabled.Clear();
        foreach (var member in _cluster.Members)
        {
            if (member.Node?.HasReady == true)
            {
                Enable(_works[(int)member.Id - 1], _work, member);
            }
        }

        foreach (var flight in _cluster.Network.Flights)
        {
            Enable(flight.Lane, _arrive, flight);
        }

        foreach (var member in _cluster.Members)
        {
            if (member.Node is not null && member.Ticks > 0)
            {
                Enable(_clocks[(int)member.Id - 1], _tick, member);
            }
        }

        if (_clients.Pending > 0)
        {
            Enable(_clientLane, _act, this);
        }

        if (_faults.Pending > 0)
        {
            Enable(_faultLane, _fail, this);
        }

        if (_enabled.Count == 0)
        {
            return false;
        }

        var step = _enabled[_cluster.Choices.NextStep(CollectionsMarshal.AsSpan(_enabled))];
        _cluster.Steps++;
        _cluster.Running = step.Lane.Process.Name;
        step.Run();
        _cluster.Running = null;
        _touched.Clear();
        _touched.Add(step.Footprint);
        _cluster.Choices.Taken(step, _touched);
        return true;
    }

    private void Enable(Lane lane, SendOrPostCallback callback, object state) => _enabled.Add(new Step(
        lane, callback, state, _cluster.Steps, default, default, 0, new Footprint(lane.Resource, Writes: true)));

    private static RaftMember MemberOf(object? state) =>
        (RaftMember)(state ?? throw Invariant.Unreachable("The step has no node."));

    /// <summary>The lane of a message, which belongs to its recipient.</summary>
    private Lane LaneOf(ulong from, ulong to)
    {
        if (!_links.TryGetValue((from, to), out var lane))
        {
            lane = _lanes.NewLane(_processes[to], $"n{from} to n{to}", _processes[to].Resource);
            _links.Add((from, to), lane);
        }

        return lane;
    }
}
