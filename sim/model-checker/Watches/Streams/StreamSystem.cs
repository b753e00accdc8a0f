using Vigil.Core;
using Vigil.Model;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;
using static Vigil.Model.WatchResponse;
using static Vigil.Sim.Harness.Violations;

namespace Vigil.Sim.ModelChecker;

/// <summary>The real store, one real stream, and a reader whose responses the model checks.</summary>
internal sealed class StreamSystem : IResponseMemory
{
    private readonly StateWorld _world;
    private readonly StreamScope _scope;
    private readonly ModeledStore _store;
    private readonly WatchStream _stream;
    private readonly StreamChecker _checker;
    private bool _hasMemory = true;

    /// <summary>The reader's wait; null while it is awake. A lost wake-up therefore leaves it at rest.</summary>
    private Task? _waiting;

    /// <summary>A revision whose events went straight into the only watch's buffer; 0 if none is known.</summary>
    private long _bufferedRevision;

    /// <summary>Creates an empty store and a stream whose reader waits.</summary>
    public StreamSystem(StateWorld world, StreamScope scope, ModelHistory empty)
    {
        (_world, _scope) = (world, scope);
        _store = new ModeledStore(scope.Store, empty);
        _checker = new StreamChecker(_store.Model);
        _stream = _store.Real.OpenStream(int.MaxValue, memory: this);
        Wait();
        _store.EndStep();
    }

    /// <summary>Whether the reader is awake.</summary>
    public bool CanRead => _waiting is null;

    /// <summary>The writes and the compactions so far.</summary>
    public ModelTimeline Model => _store.Model;

    /// <summary>The watches that can be canceled.</summary>
    public IEnumerable<long> WatchIds => _checker.Watches.Select(static one => one.Id);

    /// <inheritdoc/>
    public bool TryReserve(long bytes) => _hasMemory;

    /// <summary>Reads a response, and waits if no work is left.</summary>
    /// <param name="hasMemory">Whether there is memory for a response.</param>
    /// <param name="preemption">A write that runs as soon as the wait releases the lock; null for none.</param>
    public void Read(bool hasMemory = true, WriteKind? preemption = null) => Step(() =>
    {
        _hasMemory = hasMemory;
        var isRead = _scope.UsesPublicRead ? _stream.TryRead(out var response) : _stream.TryBorrow(out response);
        _hasMemory = true;
        if (isRead)
        {
            Check(response.ToModel());
        }
        else if (_scope.UsesPublicRead)
        {
            // The public read returns false only if nothing is left.
            CheckAtRest();
        }

        Preempt(preemption);
        Wait();
    });

    public void Write(WriteKind kind) => Step(() =>
    {
        _store.Write(kind);
        _world.Log.Write?.Invoke("store", $"writes {Model.History.DescribeLastWrite()}");
        var wantsPrevious = _checker.Watches.Any(static one => one.Watch.Request.PrevKv);
        if (wantsPrevious && _scope.Watches == 1 && _waiting is not null)
        {
            _bufferedRevision = Model.Revision;
        }
    });

    public void Compact(int revision) => Step(() => _store.Compact(revision));

    public void Scrub() => Step(() => _store.Real.Scrub(_scope.Writes));

    public void Install(ModelHistory history, int compacted) => Step(() => _store.Install(history, compacted));

    /// <summary>Creates a watch.</summary>
    /// <param name="request">The watch.</param>
    /// <param name="preemption">A write that runs as soon as the creation releases the lock; null for none.</param>
    public void Create(WatchRequest request, WriteKind? preemption) => Step(() =>
    {
        var revisionBefore = Model.Revision;
        Preempt(preemption);
        var id = _stream.Create(request.ToCore());
        Require(id == _checker.Create(request, revisionBefore), Law.Compatible, "Create returns a wrong ID.");
        if (id is { } created)
        {
            _world.Log.Observe?.Invoke(new WatchFact.Started(created, "reader", request));
        }
    });

    public void Cancel(long id) => Step(() =>
    {
        Require(_stream.Cancel(id), Law.AnsweredInOrder, "The stream does not know the watch.");
        _checker.Cancel(id);
    });

    public void RequestProgress() => Step(() =>
    {
        _stream.RequestProgress();
        _checker.RequestProgress();
    });

    /// <summary>Lets the interval of progress notifications pass.</summary>
    public void Tick() => Step(() =>
    {
        _stream.NotifyProgress();
        _checker.Tick(isAtRest: _waiting is not null);
    });

    /// <summary>Reads all keys and closes the stream. The search discards this instance afterward.</summary>
    public StateViolation? CheckReadsAndClose()
    {
        _store.CheckReads();
        if (_scope.UsesPublicRead)
        {
            CheckResponsesStayValid();
        }

        _stream.Dispose();
        Require(_store.Real.ReadStats().BufferedBytes == 0, Law.NoLeak, "A closed stream still buffers events.");
        return RetentionCheck.FindRetained(_store.Real) is [var retained, ..]
            ? Of(Law.NoLeak, $"Closing the stream now does not empty {retained}.")
            : null;
    }

    private void Step(Action call)
    {
        call();
        _world.Log.Observe?.Invoke(Model.History);
        if (_waiting is { IsCompleted: false })
        {
            CheckAtRest();
        }
        else
        {
            _waiting = null;
        }

        if (_store.EndStep() is var situations && _world.Log.Write is not null)
        {
            Reach(situations);
        }
    }

    private void Reach(Situations situations) => Array.ForEach(situations.Names(), _world.Reach);

    private void Preempt(WriteKind? write)
    {
        if (write is not null)
        {
            _store.PreemptingWrite = write;
            _world.Reach(nameof(Situations.Preemption));
        }
    }

    private void Check(Vigil.Model.WatchResponse response)
    {
        if (_world.Log.Write is { } write)
        {
            write("reader", $"gets {response}");
            Reach(SituationOf(response));
            _world.Log.Observe?.Invoke(new WatchFact.Delivered(response));
        }

        var isBuffered = response is Events { Items: [.., var last] } && last.Revision == _bufferedRevision;
        _checker.Check(isBuffered ? response.From(EventSource.Writes) : response);
        _world.Log.Observe?.Invoke(new WatchFact.Accepted());
        _bufferedRevision = response is Progress ? _bufferedRevision : 0;
    }

    private static Situations SituationOf(Vigil.Model.WatchResponse response) => response switch
    {
        Events => Situations.Events,
        Progress { WatchId: NoWatchId } => Situations.Progress,
        Progress => Situations.Notification,
        Compacted => Situations.CompactionError,
        Canceled => Situations.Cancellation,
        Rejected => Situations.Rejection,
        _ => Situations.None,
    };

    private void CheckAtRest()
    {
        _checker.Idle();
        _bufferedRevision = 0;
    }

    private void Wait()
    {
        var wait = _stream.WaitToReadAsync(CancellationToken.None).AsTask();
        _waiting = wait.IsCompleted ? null : wait;
    }

    private void CheckResponsesStayValid()
    {
        var kept = new List<(Core.WatchResponse Response, Event[] Copy)>();
        while (_stream.TryRead(out var response))
        {
            kept.Add((response, response.Events.ToArray()));
        }

        Require(
            kept.TrueForAll(static read => read.Response.Events.Span.SequenceEqual(read.Copy)),
            Law.Faithful,
            "If the reader now reads all responses, a later read changes the events of an earlier response.");
    }
}
