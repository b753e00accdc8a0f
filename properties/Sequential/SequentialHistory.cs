using Vigil.Model;
using Vigil.Properties.Sequential.Targets;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;

namespace Vigil.Properties.Sequential;

/// <summary>Records a sequential case as a history, so that each <see cref="Guarantee"/> applies to it.</summary>
internal sealed class SequentialHistory
{
    private readonly HistoryRecorder _history = new(new StateClock());

    /// <summary>The requests in the order in which they took effect.</summary>
    public List<Request> Requests { get; } = [];

    /// <summary>Records a call. The runner has compared the store's response with the model's.</summary>
    public void Add(Request request, Response response)
    {
        Requests.Add(request);
        _history.Return(_history.Invoke(client: 0, request), Outcome.Ok(response));
    }

    /// <summary>Records the start of a watch, and returns the callback for its responses.</summary>
    /// <remarks>A snapshot ends the record, because the events after it don't continue those before it.</remarks>
    public Action<WatchResponse> StartWatch(WatchRequest request)
    {
        var watch = _history.StartWatch(client: 0, request);
        if (request.SnapshotFirst || request.FromLastRevision)
        {
            _history.Closed(watch);
        }

        return response =>
        {
            if (watch.IsLive)
            {
                _history.Add(watch, response);
            }
        };
    }

    /// <summary>Fails the case if its history violates a guarantee.</summary>
    public void Check()
    {
        foreach (var violation in Guarantee.FindViolations(_history.Finish(null, converged: false), hasOneMember: true))
        {
            Target.Fail(violation.Law, violation.Message);
        }
    }
}
