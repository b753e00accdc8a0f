using Vigil.Sim.Engine;
using static Vigil.Sim.ModelChecker.StreamActionKind;

namespace Vigil.Sim.ModelChecker;

/// <summary>The states of a store with one stream. A state is the number of a state of the only component.</summary>
internal sealed class StreamSpace : StateSpace<int, StreamAction>
{
    private readonly StreamScope _scope;
    private readonly Component<StreamAction, StreamOutput, StreamView> _stream;

    /// <summary>Creates the state space of a scope.</summary>
    public StreamSpace(StreamScope scope)
    {
        var empty = new ModelHistory();
        _scope = scope;
        _stream = new(() => new StreamActor(scope, empty), new HeapHasher());
    }

    /// <inheritdoc/>
    public override IReadOnlyList<IComponent> Components => [_stream];

    /// <inheritdoc/>
    public override IReadOnlyList<int> InitialStates => [0];

    /// <inheritdoc/>
    public override ulong Hash(in int state) => Hash64.Append(0, state);

    /// <inheritdoc/>
    public override void AddFairActions(in int state, List<StreamAction> actions)
    {
        if (_stream[state].CanRead)
        {
            actions.Add(new(Read));
        }
    }

    /// <inheritdoc/>
    public override void AddOptionalActions(in int state, List<StreamAction> actions)
    {
        var view = _stream[state];
        var writes = Array.FindAll(_scope.WriteKinds, kind => _scope.CanWrite(view.History, kind));
        var preemptions = _scope.HasPreemptions ? writes : [];
        actions.AddRange(writes.Select(static kind => new StreamAction(Write) { Write = kind }));
        if (view.CanRead)
        {
            actions.AddRange(preemptions.Select(static kind => new StreamAction(Read) { Write = kind }));
            AddWithin(_scope.MemoryShortages, ReadWithoutMemory);
        }

        for (var revision = Math.Max(2, view.Compacted + 1); revision <= view.History.Revision; revision++)
        {
            AddWithin(_scope.Compactions, Compact, revision: revision);
        }

        foreach (var id in view.WatchIds)
        {
            AddWithin(_scope.Cancellations, Cancel, id);
        }

        actions.AddRange(view.Taken[(int)Install] < _scope.Snapshots ? ListSnapshots(view, writes) : []);
        actions.AddRange(view.Taken[(int)Create] < _scope.Watches ? ListCreations(preemptions) : []);
        AddWithin(view.Compacted > 0 ? _scope.Scrubs : 0, Scrub);
        AddWithin(_scope.ProgressRequests, RequestProgress);
        AddWithin(_scope.Ticks, Tick);

        void AddWithin(int bound, StreamActionKind kind, int number = 0, int revision = 0)
        {
            if (view.Taken[(int)kind] < bound)
            {
                actions.Add(new(kind, number, revision));
            }
        }
    }

    /// <inheritdoc/>
    public override int Next(in int state, StreamAction action, StateTrace? trace)
    {
        if (trace is not null)
        {
            Describe(action, _stream[state].History, trace);
        }

        var (next, outputs) = _stream.Step(state, action);
        Reached |= _stream[next].Situations;
        foreach (var output in outputs)
        {
            Reached |= output.Situation;
            trace?.Add("reader", output.Text);
        }

        return next;
    }

    /// <inheritdoc/>
    /// <remarks>The oracle is part of the actor, which makes this check whenever its reader waits.</remarks>
    public override void CheckAtRest(in int state)
    {
    }

    private IEnumerable<StreamAction> ListSnapshots(StreamView view, WriteKind[] writes) =>
        from kind in writes
        from earlierPuts in Enumerable.Range(0, _scope.Writes - view.History.Writes.Length)
        from compacted in new[] { view.Compacted, view.History.Revision + earlierPuts + 1 }
        select new StreamAction(Install, earlierPuts, compacted) { Write = kind };

    private IEnumerable<StreamAction> ListCreations(WriteKind[] preemptions) =>
        from shape in Enumerable.Range(0, _scope.Shapes.Length)
        from start in _scope.Starts
        from write in preemptions.Cast<WriteKind?>().Prepend(null)
        select new StreamAction(Create, shape, start) { Write = write };

    private void Describe(StreamAction action, ModelHistory history, StateTrace trace)
    {
        var written = action.Write is { } kind ? $"writes {history.After(kind).DescribeLastWrite()}" : "";
        var (who, what) = action.Kind switch
        {
            Read => ("reader", "reads"),
            ReadWithoutMemory => ("reader", $"{TraceLine.Fault}reads, but has no memory for a response"),
            Write => ("store", written),
            Compact => ("store", $"compacts at revision {action.Revision}"),
            Scrub => ("store", "frees the compacted history"),
            Install => ("store", $"installs a snapshot that is compacted at {action.Revision}, and ends with "
                + action.Ahead(history).DescribeLastWrite()),
            Create => ("user", _scope.Shapes[action.Number].Describe(action.Revision)),
            Cancel => ("user", $"cancels watch {action.Number}"),
            RequestProgress => ("user", "requests progress"),
            Tick => ("store", "the interval of progress notifications passes"),
            _ => throw new ArgumentOutOfRangeException(nameof(action)),
        };
        trace.Add(who, what);
        if (action is { Kind: Read or Create, Write: not null })
        {
            var call = action.Kind == Read ? "the wait after the read" : "the creation";
            trace.Add("store", $"{written}, as soon as {call} releases the lock");
        }
    }
}
