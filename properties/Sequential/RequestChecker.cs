using Vigil.Model;
using Vigil.Properties.Sequential.Targets;
using Vigil.Sim.Harness.Checks;
using Vigil.Sim.Harness.Checks.Oracle;
using Vigil.Sim.Harness.Suites.Requests;

namespace Vigil.Properties.Sequential;

/// <summary>Sends requests to a target and to the model, and throws if their responses differ.</summary>
internal sealed class RequestChecker(Target target, ModelStore model)
{
    /// <summary>The number of characters that a report shows on each side of a difference.</summary>
    private const int Context = 120;

    private Call? _current;
    private long _leases;

    /// <param name="request">The request.</param>
    /// <param name="send">Gets the response; null for <see cref="Target.SendAsync"/>.</param>
    public async Task SendAsync(Request request, Func<Request, Task<Response>>? send = null)
    {
        var outer = _current;
        var call = _current = new Call(request);
        var actual = await (send?.Invoke(request) ?? target.SendAsync(request));
        _current = outer;

        // An interrupted request that changed nothing may be ordered before any interruption.
        if (call.Response is null && call.EarlierStates.Exists(state =>
            state.Step(request, model.MaxTxnOps) is { Changes: [] } earlier
            && ModeledStore.IsEqual(request, earlier.Response, actual)))
        {
            return;
        }

        var expected = call.Response ?? model.Apply(request);
        if (!ModeledStore.IsEqual(request, expected, actual))
        {
            throw new BrokenException($"{request} {DescribeDifference(expected, actual)}.");
        }

        await target.AfterRequestAsync();
    }

    /// <summary>Grants a lease, and returns the ID that the target reports.</summary>
    public async Task<long> GrantAsync(long seconds)
    {
        var granted = (LeaseGrantResponse)await target.SendAsync(new LeaseGrantRequest(++_leases, seconds));
        await SendAsync(new LeaseGrantRequest(granted.Id, seconds), _ => Task.FromResult<Response>(granted));
        return granted.Id;
    }

    /// <summary>Applies the current request to the model if the store has already written it.</summary>
    public void OnInterrupted()
    {
        _current?.EarlierStates.Add(model.State);
        if (_current is { } call && target.Store.CurrentRevision > model.State.Revision)
        {
            call.Response = model.Apply(call.Request);
        }
    }

    private static string DescribeDifference(Response expected, Response actual)
    {
        var (expectedText, actualText) = (ResponseText.Of(expected), ResponseText.Of(actual));
        var start = Math.Max(0, expectedText.AsSpan().CommonPrefixLength(actualText) - Context);
        return $"returned [{Excerpt(actualText)}] at revision {actual.Revision},"
            + $" but the model returned [{Excerpt(expectedText)}] at revision {expected.Revision}";

        string Excerpt(string text)
        {
            var end = Math.Min(text.Length, start + (2 * Context));
            return $"{(start > 0 ? "..." : "")}{text[start..end]}{(end < text.Length ? "..." : "")}";
        }
    }

    private sealed record Call(Request Request)
    {
        /// <summary>The model's response, if the model has applied the request already.</summary>
        public Response? Response { get; set; }

        /// <summary>The state of the model before each interruption.</summary>
        public List<State> EarlierStates { get; } = [];
    }
}
