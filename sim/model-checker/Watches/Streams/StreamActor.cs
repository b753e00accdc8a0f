using Vigil.Core;
using Vigil.Model;
using Vigil.Sim.Harness;
using static Vigil.Model.WatchResponse;
using static Vigil.Sim.ModelChecker.StateViolation;

namespace Vigil.Sim.ModelChecker;

/// <summary>Something that the reader has observed.</summary>
internal readonly record struct StreamOutput(Situations Situation, string Text);

/// <summary>What determines the enabled actions in a state of a stream.</summary>
/// <param name="History">The writes so far.</param>
/// <param name="Compacted">The compacted revision.</param>
/// <param name="CanRead">Whether the reader is awake.</param>
/// <param name="WatchIds">The watches that can be canceled.</param>
/// <param name="Taken">How often each bounded <see cref="StreamActionKind"/> was taken.</param>
/// <param name="Situations">The situations that the store has been in.</param>
internal sealed record StreamView(
    ModelHistory History, int Compacted, bool CanRead, int[] WatchIds, byte[] Taken, Situations Situations);

/// <summary>The real store, one real stream, and a reader whose responses the model checks.</summary>
internal sealed class StreamActor : Actor<StreamAction, StreamOutput, StreamView>, IResponseMemory
{
    private static readonly int KindCount = Enum.GetValues<StreamActionKind>().Length;

    private readonly StreamScope _scope;
    private readonly ModeledStore _store;
    private readonly WatchStream _stream;
    private readonly StreamChecker _checker;
    private readonly byte[] _taken = new byte[KindCount];
    private bool _hasMemory = true;

    /// <summary>The reader's wait; null while it is awake. A lost wake-up therefore leaves it at rest.</summary>
    private Task? _waiting;

    /// <summary>A revision whose events went straight into the only watch's buffer; 0 if none is known.</summary>
    private long _bufferedRevision;

    /// <summary>Creates an empty store and a stream whose reader waits.</summary>
    public StreamActor(StreamScope scope, ModelHistory empty)
    {
        _scope = scope;
        _store = new ModeledStore(scope.Store, empty);
        _checker = new StreamChecker(_store.Model);
        _stream = _store.Real.OpenStream(int.MaxValue, memory: this);
        Wait();
        _store.EndStep();
    }

    /// <inheritdoc/>
    public bool TryReserve(long bytes) => _hasMemory;

    /// <inheritdoc/>
    public override void Apply(StreamAction input)
    {
        if (input.Kind is not (StreamActionKind.Read or StreamActionKind.Write))
        {
            _taken[(int)input.Kind]++;
        }

        Call(input);
        if (_waiting is { IsCompleted: false })
        {
            CheckAtRest();
        }
        else
        {
            _waiting = null;
        }

        _store.EndStep();
    }

    /// <inheritdoc/>
    public override StreamView Inspect()
    {
        int[] ids = [.. _checker.Watches.Select(static one => (int)one.Id)];
        var view = new StreamView(
            _store.Model.History, _store.Model.Compacted, _waiting is null, ids, _taken, _store.FindSituations());
        _store.CheckReads();
        if (_scope.UsesPublicRead)
        {
            CheckResponsesStayValid();
        }

        _stream.Dispose();
        Require(_store.Real.ReadStats().BufferedBytes == 0, Law.NoLeak, "A closed stream still buffers events.");
        return RetentionCheck.FindRetained(_store.Real) is [var retained, ..]
            ? throw new StateViolationException(Law.NoLeak, $"Closing the stream now does not empty {retained}.")
            : view;
    }

    private void Call(StreamAction input)
    {
        switch (input.Kind)
        {
            case StreamActionKind.Read or StreamActionKind.ReadWithoutMemory:
                Read(hasMemory: input.Kind == StreamActionKind.Read);
                Preempt(input.Write);
                Wait();
                break;
            case StreamActionKind.Write:
                _store.Write(input.Write.GetValueOrDefault());
                var wantsPrevious = _checker.Watches.Any(static one => one.Watch.Request.PrevKv);
                if (wantsPrevious && _scope.Watches == 1 && _waiting is not null)
                {
                    _bufferedRevision = _store.Model.Revision;
                }

                break;
            case StreamActionKind.Compact:
                _store.Compact(input.Revision);
                break;
            case StreamActionKind.Scrub:
                _store.Real.Scrub(_scope.Writes);
                break;
            case StreamActionKind.Install:
                _store.Install(input.Ahead(_store.Model.History), input.Revision);
                break;
            case StreamActionKind.Create:
                var revisionBefore = _store.Model.Revision;
                Preempt(input.Write);
                var request = _scope.Shapes[input.Number] with { StartRevision = input.Revision };
                var id = _stream.Create(request.ToCore());
                Require(id == _checker.Create(request, revisionBefore), Law.Compatible, "Create returns a wrong ID.");
                break;
            case StreamActionKind.Cancel:
                Require(_stream.Cancel(input.Number), Law.AnsweredInOrder, "The stream does not know the watch.");
                _checker.Cancel(input.Number);
                break;
            case StreamActionKind.RequestProgress:
                _stream.RequestProgress();
                _checker.RequestProgress();
                break;
            case StreamActionKind.Tick:
                _stream.NotifyProgress();
                _checker.Tick(isAtRest: _waiting is not null);
                break;
            default:
                throw new ArgumentOutOfRangeException(nameof(input));
        }
    }

    private void Preempt(WriteKind? write)
    {
        if (write is not null)
        {
            _store.PreemptingWrite = write;
            Outputs?.Add(new(Situations.Preemption, "continues after the write"));
        }
    }

    private void Read(bool hasMemory)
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
    }

    private void Check(Model.WatchResponse response)
    {
        var isBuffered = response is Events { Items: [.., var last] } && last.Revision == _bufferedRevision;
        _checker.Check(isBuffered ? response.From(EventSource.Writes) : response);
        _bufferedRevision = response is Progress ? _bufferedRevision : 0;
        Outputs?.Add(new(SituationOf(response), $"gets {response}"));
    }

    private static Situations SituationOf(Model.WatchResponse response) => response switch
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
