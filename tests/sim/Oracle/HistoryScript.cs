using Vigil.Model;
using Vigil.Sim.Harness;

namespace Vigil.Tests.Sim.Oracle;

/// <summary>Overlapping calls of three clients to the model, and watches of what they wrote.</summary>
/// <remarks>Revisions are taken modulo those that exist, so that they stay valid when calls are removed.</remarks>
/// <param name="Calls">The calls, in order of invocation. At most one of them gets a wrong answer.</param>
/// <param name="Watches">The watches, which start after all calls.</param>
/// <param name="AreValuesUnique">Whether each put gets a value of its own, in place of the one that it has.</param>
/// <param name="IsEndKnown">Whether the history has the final revision.</param>
internal sealed record HistoryScript(
    HistoryScript.Call[] Calls, HistoryScript.Watch[] Watches, bool AreValuesUnique, bool IsEndKnown)
{
    private enum Phase
    {
        Invoked,
        Applied,
        Returned,
    }

    /// <summary>Runs the calls, until all are invoked and those that return have returned.</summary>
    public ExecutionHistory Run()
    {
        var recorder = new HistoryRecorder(TimeProvider.System);
        var state = State.Initial;
        var log = new List<Change>();
        var operations = new Operation[Calls.Length];
        var responses = new Response[Calls.Length];
        var (values, isCorrupted) = (0, false);
        foreach (var (_, phase, call) in Timeline())
        {
            if (phase == Phase.Invoked)
            {
                operations[call] = recorder.Invoke(call % 3, Resolve(Calls[call].Request));
            }
            else if (phase == Phase.Applied)
            {
                (state, responses[call], var changes) = state.Step(operations[call].Request);
                log.AddRange(changes);
            }
            else
            {
                var wrong = isCorrupted ? null : Calls[call].Wrong;
                var response = wrong?.Apply(responses[call]) ?? responses[call];
                isCorrupted |= wrong is not null;
                recorder.Return(
                    operations[call],
                    response is RefusedResponse no ? Outcome.Refused(no.Error) : Outcome.Ok(response));
            }
        }

        foreach (var watch in Watches)
        {
            watch.Record(recorder, log, state.Revision);
        }

        return recorder.Finish(IsEndKnown ? state.Revision : null, converged: false);

        Request Resolve(Request request) => request switch
        {
            PutRequest { IgnoreValue: false } put when AreValuesUnique =>
                put with { Value = Blob.Utf8($"v{values++}") },
            RangeRequest range => range with { Revision = range.Revision % (state.Revision + 2) },
            TxnRequest txn => txn with
            {
                Compares = [.. txn.Compares.Select(test => test with { Number = test.Number % (state.Revision + 1) })],
                Success = [.. txn.Success.Select(put => (KvRequest)Resolve(put))],
            },
            _ => request,
        };
    }

    /// <summary>Only the sizes: properties print the history itself.</summary>
    public override string ToString() => $"{Calls.Length} calls and {Watches.Length} watches";

    /// <summary>What happens, in order. A call without an answer has no effect if that would come last.</summary>
    private List<(int At, Phase Phase, int Call)> Timeline()
    {
        var timeline = new List<(int At, Phase Phase, int Call)>();
        var now = 0;
        foreach (var (index, call) in Calls.Index())
        {
            now += call.InvokedAfter;
            timeline.Add((now, Phase.Invoked, index));
            timeline.Add((now + call.AppliedAfter, Phase.Applied, index));
            if (call.ReturnedAfter is { } delay)
            {
                timeline.Add((now + call.AppliedAfter + delay, Phase.Returned, index));
            }
        }

        timeline.Sort();
        return timeline[..(timeline.FindLastIndex(step => step.Phase != Phase.Applied) + 1)];
    }

    /// <summary>One call.</summary>
    /// <param name="Request">The request.</param>
    /// <param name="InvokedAfter">The time since the previous invocation.</param>
    /// <param name="AppliedAfter">The time from its invocation to its effect.</param>
    /// <param name="ReturnedAfter">The time from its effect to its answer; null if the answer is lost.</param>
    /// <param name="Wrong">What is wrong with the answer, unless an earlier one was wrong; null for nothing.</param>
    public sealed record Call(
        Request Request, int InvokedAfter, int AppliedAfter, int? ReturnedAfter, Corruption? Wrong);

    /// <summary>A change of an answer: its revision moves, or else it loses or invents a pair.</summary>
    public sealed record Corruption(int Move, bool IsOfRevision, KeyValue Invented)
    {
        /// <summary>The wrong answer.</summary>
        public Response Apply(Response response) => (response, IsOfRevision) switch
        {
            (RefusedResponse, _) => new RefusedResponse(ModelError.KeyNotFound),
            (PutResponse put, false) => put with { PrevKv = put.PrevKv is null ? Invented : null },
            (RangeResponse { Count: 0 } range, false) => range with { Kvs = [Invented], Count = 1 },
            (RangeResponse range, false) => range with { Kvs = [], Count = 0 },
            (DeleteRangeResponse delete, false) => delete with { Deleted = delete.Deleted == 0 ? 1 : 0, PrevKvs = [] },
            _ => response with { Revision = response.Revision + Move },
        };
    }

    /// <summary>A correct watch, which has delivered everything up to a revision.</summary>
    public sealed record Watch(WatchRequest Request, int Until)
    {
        /// <summary>Records what the watch delivers of the changes up to the last revision.</summary>
        public void Record(HistoryRecorder recorder, List<Change> log, long last)
        {
            var request = Request with { StartRevision = 1 + (Request.StartRevision % (last + 1)) };
            var until = Until % (last + 1);
            var watch = recorder.StartWatch(0, request);
            recorder.Created(watch, last);
            var revisions = log.Where(change => change.Revision >= request.StartRevision && change.Revision <= until)
                .Where(change => request.Wants(change.Type, change.Kv.Key))
                .GroupBy(change => change.Revision);
            foreach (var revision in revisions)
            {
                recorder.Events(watch, last, [.. revision.Select(change =>
                    new WatchEvent(change.Type, change.Kv, request.PrevKv ? change.PrevKv : null))]);
            }

            recorder.Progress(watch, Math.Max(until, request.StartRevision - 1));
        }
    }
}
