using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>Takes the steps of a client's script beside other clients, and records its calls for the oracle.</summary>
/// <remarks>A derived class sends the requests to one kind of store, and takes the steps that only it has.</remarks>
/// <param name="number">The client's index, from 0.</param>
/// <param name="script">The script.</param>
/// <param name="history">Records the calls.</param>
/// <param name="leases">The leases of all clients.</param>
internal abstract class ScriptRunner(int number, ClientScript script, HistoryRecorder history, LeaseBook leases)
{
    /// <inheritdoc cref="WorldOptions.OverlappingSteps"/>
    public int OverlappingSteps { get; init; }

    /// <summary>The client's index, from 0.</summary>
    protected int Number => number;

    /// <summary>Records the calls and watches.</summary>
    protected HistoryRecorder History => history;

    /// <summary>The leases of all clients.</summary>
    protected LeaseBook Leases => leases;

    /// <summary>Turns steps into requests.</summary>
    protected StepRequests Requests { get; } = new(number, leases);

    /// <summary>The index of the step of the script that was begun last; -1 before the first.</summary>
    protected int Position { get; private set; } = -1;

    /// <summary>The step at <see cref="Position"/>; null before the first.</summary>
    protected ScriptStep? Current => script.Steps.ElementAtOrDefault(Position);

    /// <summary>Whether the script must pause before its next step.</summary>
    protected virtual bool IsStopping => false;

    /// <summary>Takes the steps of the script that have not been begun.</summary>
    public async Task RunScriptAsync()
    {
        while (!IsStopping && Position + 1 < script.Steps.Count)
        {
            var count = Math.Min(1 + OverlappingSteps, script.Steps.Count - Position - 1);
            var steps = new List<Task>(count);
            while (steps.Count < count)
            {
                steps.Add(TakeAsync(script.Steps[++Position]));
            }

            foreach (var step in steps)
            {
                await step;
                await ThinkAsync();
            }
        }
    }

    /// <summary>Takes one step, independent of the script. Skips a step that the store doesn't have.</summary>
    public virtual Task TakeAsync(ScriptStep step) => step switch
    {
        PutStep or DeleteStep or GetStep or TxnStep => CallAsync(Requests.OfKeys(step)),
        CompactStep compact => CallAsync(Requests.Of(compact)),
        PauseStep pause => ReaderPauses.YieldAsync(pause.Steps),
        _ => Task.CompletedTask,
    };

    /// <summary>Sends a request, and records it with its outcome.</summary>
    public virtual async Task<Outcome> CallAsync(Request request)
    {
        var operation = history.Invoke(number, request);
        var outcome = await SendAsync(operation);
        history.Return(operation, outcome);
        Requests.Learn(request, outcome);
        return outcome;
    }

    /// <summary>Sends the request of an operation to the store.</summary>
    protected abstract Task<Outcome> SendAsync(Operation operation);

    /// <summary>Waits after a step of the script.</summary>
    protected abstract Task ThinkAsync();
}
