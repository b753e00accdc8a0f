using Vigil.Core;
using Vigil.Sim.Harness.Checks.Oracle;
using Vigil.Sim.Harness.Clusters.Invariants;
using static Vigil.Sim.Harness.ModelChecking.StateViolation;

namespace Vigil.Sim.Harness.ModelChecking.Watches.Streams;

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

/// <summary>The real store, one real stream, and a reader whose responses the oracle checks.</summary>
internal sealed class StreamActor : Actor<StreamAction, StreamOutput, StreamView>, IResponseMemory
{
    private static readonly int KindCount = Enum.GetValues<StreamActionKind>().Length;

    private readonly StreamScope _scope;
    private readonly ModeledStore _store;
    private readonly WatchStream _stream;
    private readonly StreamOracle _oracle;
    private readonly byte[] _taken = new byte[KindCount];
    private bool _hasMemory = true;

    /// <summary>The reader's wait; null while it is awake. A lost wake-up therefore leaves it at rest.</summary>
    private Task? _waiting;

    /// <summary>Creates an empty store and a stream whose reader waits.</summary>
    public StreamActor(StreamScope scope, ModelHistory empty)
    {
        _scope = scope;
        _store = new ModeledStore(scope.Store, empty);
        _oracle = new StreamOracle(scope, _store);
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
            _oracle.CheckAtRest();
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
        var view = new StreamView(
            _store.History, _store.Compacted, _waiting is null, [.. _oracle.WatchIds], _taken, _store.FindSituations());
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
                _oracle.OnWritten(wasAtRest: _waiting is not null);
                break;
            case StreamActionKind.Compact:
                _store.Compact(input.Revision);
                break;
            case StreamActionKind.Scrub:
                _store.Real.Scrub(_scope.Writes);
                break;
            case StreamActionKind.Install:
                _store.Install(input.Ahead(_store.History), input.Revision);
                break;
            case StreamActionKind.Create:
                var revisionBefore = _store.History.Revision;
                Preempt(input.Write);
                var id = _stream.Create(_scope.Shapes[input.Number].ToStore(input.Revision));
                _oracle.OnCreate(id, input.Number, input.Revision, revisionBefore);
                break;
            case StreamActionKind.Cancel:
                Require(_stream.Cancel(input.Number), Law.AnsweredInOrder, "The stream does not know the watch.");
                _oracle.OnCancel(input.Number);
                break;
            case StreamActionKind.RequestProgress:
                _stream.RequestProgress();
                _oracle.OnProgressRequest();
                break;
            case StreamActionKind.Tick:
                _stream.NotifyProgress();
                _oracle.OnTick(wasAtRest: _waiting is not null);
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
            var situation = _oracle.Check(response);
            Outputs?.Add(new(situation, $"gets {StreamOracle.Describe(response)}"));
        }
        else if (_scope.UsesPublicRead)
        {
            // The public read returns false only if nothing is left.
            _oracle.CheckAtRest();
        }
    }

    private void Wait()
    {
        var wait = _stream.WaitToReadAsync(CancellationToken.None).AsTask();
        _waiting = wait.IsCompleted ? null : wait;
    }

    private void CheckResponsesStayValid()
    {
        var kept = new List<(WatchResponse Response, Event[] Copy)>();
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
