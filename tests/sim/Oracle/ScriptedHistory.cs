using Vigil.Model;
using Vigil.Sim.Harness;

namespace Vigil.Tests.Sim.Oracle;

/// <summary>One client that calls a correct store sequentially, and watches whose responses the test writes.</summary>
internal sealed class ScriptedHistory
{
    private State _state = State.Initial;

    /// <summary>The recorder, for whatever the script has no method for.</summary>
    public HistoryRecorder Recorder { get; } = new(TimeProvider.System);

    /// <summary>Every change so far, in order.</summary>
    public List<Change> Log { get; } = [];

    /// <summary>A UTF-8 blob.</summary>
    public static Blob B(string text) => Blob.Utf8(text);

    /// <summary>Calls the store and records the model's answer.</summary>
    public Response Call(Request request)
    {
        var operation = Recorder.Invoke(0, request);
        (_state, var response, var changes) = _state.Step(request);
        Log.AddRange(changes);
        Recorder.Return(
            operation, response is RefusedResponse no ? Outcome.Refused(no.Error) : Outcome.Ok(response));
        return response;
    }

    /// <summary>Puts a key.</summary>
    public Response Put(string key, string value) => Call(new PutRequest(B(key), B(value)));

    /// <summary>Deletes a key.</summary>
    public Response Delete(string key) => Call(new DeleteRangeRequest(KeyRange.Of(B(key))));

    /// <summary>Compacts the store at a revision.</summary>
    public Response Compact(long revision) => Call(new CompactRequest(revision));

    /// <summary>Puts two keys in one revision.</summary>
    public Response PutBoth(string one, string other, string value) => Call(new TxnRequest
    {
        Success = [new PutRequest(B(one), B(value)), new PutRequest(B(other), B(value))],
    });

    /// <summary>The correct events of a revision for all keys, with or without previous pairs.</summary>
    public List<WatchEvent> At(long revision, bool withPrevKv = false) =>
        [.. Log.Where(change => change.Revision == revision)
            .Select(change => new WatchEvent(change.Type, change.Kv, withPrevKv ? change.PrevKv : null))];

    /// <summary>The recorded history, converged at the current revision.</summary>
    public ExecutionHistory Finish() => Recorder.Finish(_state.Revision, converged: true);
}
