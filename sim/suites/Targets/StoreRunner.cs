using Vigil.Core;
using Vigil.Model;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Suites;

/// <summary>Sends one request at a time to a target and to the model, and compares their responses.</summary>
/// <param name="target">The API.</param>
/// <param name="model">The model, which has the target's history so far.</param>
/// <param name="fail">Reports a violation.</param>
internal sealed class StoreRunner(IStoreTarget target, ModelStore model, Action<Law, string> fail)
{
    /// <summary>The innermost request that has no response yet.</summary>
    private Call? _current;

    /// <summary>Runs after the target and the model have both executed a request; null for nothing.</summary>
    public Func<Task>? AfterRequest { get; init; }

    /// <summary>Sends a request, and returns the target's response.</summary>
    /// <param name="request">The request.</param>
    /// <param name="send">Sends the request in a special way; null for <see cref="IStoreTarget.SendAsync"/>.</param>
    /// <remarks>The model grants a lease with the ID that the target reports, if the request has none.</remarks>
    public async Task<Response> SendAsync(Request request, Func<Request, Task<Response>>? send = null)
    {
        var call = _current = new Call(request, _current);
        try
        {
            var actual = await (send?.Invoke(request) ?? target.SendAsync(request));
            Compare(call, actual);
            await (AfterRequest?.Invoke() ?? Task.CompletedTask);
            return actual;
        }
        finally
        {
            _current = call.Outer;
        }
    }

    /// <summary>Sends a request to a store that responds synchronously.</summary>
    /// <param name="request">The request.</param>
    /// <param name="store">The store.</param>
    /// <param name="send">Sends the request. It returns null if the store has no memory for the response.</param>
    public void Send(Request request, WatchableStore store, Func<Response?> send)
    {
        var call = _current = new Call(request, _current);
        if (send() is { } actual)
        {
            Compare(call, actual);
        }
        else
        {
            Follow(store);
            if (call.Response is null && !Unwritten(call).Any())
            {
                fail(Law.Compatible, $"{request} was not applied, because its response is too large.");
            }
        }

        _current = call.Outer;
    }

    /// <summary>Reads all keys, at the current revision and at the oldest revision.</summary>
    public async Task CheckContentsAsync()
    {
        var all = new RangeRequest(Model.KeyRange.All);
        await SendAsync(all);
        await SendAsync(all with { Revision = model.CompactRevision });
    }

    /// <summary>Runs other calls wherever a call releases the lock of a store, as another thread could.</summary>
    /// <param name="store">The store.</param>
    /// <param name="call">Makes the call, which must complete synchronously.</param>
    /// <param name="others">Makes any number of other calls. To interrupt those, it calls this method.</param>
    public void Interrupt(WatchableStore store, Action call, Action others)
    {
        store.Lock.OnReleased = OnReleased;
        call();
        store.Lock.OnReleased = null;

        void OnReleased()
        {
            store.Lock.OnReleased = null;
            Follow(store);
            others();
            store.Lock.OnReleased = OnReleased;
        }
    }

    /// <summary>Notes a state that the current request may have seen, and applies the request once it writes.</summary>
    private void Follow(WatchableStore store)
    {
        if (_current is { } call)
        {
            var isWritten = store.CurrentRevision > model.Revision;
            call.EarlierStates.Add(model.State);
            call.Response = isWritten ? model.Apply(call.Request) : call.Response;
        }
    }

    /// <summary>An interrupted request that changes nothing may be ordered before any interruption.</summary>
    private IEnumerable<Response> Unwritten(Call call) => call.EarlierStates.Distinct()
        .Select(state => state.Step(call.Request, model.MaxTxnOps))
        .Where(static step => step.Changes.Count == 0)
        .Select(static step => step.Response);

    private void Compare(Call call, Response actual)
    {
        if (call.Response is null && Unwritten(call).Any(earlier => Difference.Of(earlier, actual) is null))
        {
            return;
        }

        var request = (call.Request, actual) is (LeaseGrantRequest { Id: 0 } grant, LeaseGrantResponse granted)
            ? grant with { Id = granted.Id }
            : call.Request;
        if (Difference.Of(call.Response ?? model.Apply(request), actual) is { } difference)
        {
            fail(Law.Compatible, $"{request} differs from the model: {difference}.");
        }
    }

    /// <summary>A request in progress, and the request that it interrupts.</summary>
    private sealed record Call(Request Request, Call? Outer)
    {
        /// <summary>The model's response, if the model has applied the request already.</summary>
        public Response? Response { get; set; }

        /// <summary>The state of the model at each release of the store's lock.</summary>
        public List<State> EarlierStates { get; } = [];
    }
}
