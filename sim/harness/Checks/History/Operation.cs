using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>One call of a client, from invocation to response.</summary>
internal sealed class Operation
{
    /// <summary>The caller of the store's own operations: ending expired leases.</summary>
    public const int TheStore = -1;

    /// <summary>The caller of the members' own maintenance operations: compacting history.</summary>
    public const int Upkeep = -2;

    internal Operation(int id, int client, Request request, long invoked, TimeSpan invokedAt)
    {
        Id = id;
        Client = client;
        Request = request;
        Invoked = invoked;
        InvokedAt = invokedAt;
    }

    /// <summary>The index in the history, from 0, in order of invocation.</summary>
    public int Id { get; }

    /// <summary>The client that called.</summary>
    public int Client { get; }

    /// <summary>Whether a client called it rather than a server itself.</summary>
    public bool IsOfClient => Client >= 0;

    /// <summary>Describes an operation that a member may have performed on its own.</summary>
    internal string ByItself =>
        Client == TheStore ? $"may expire a lease from now on: {Request}" : $"may compact from now on: {Request}";

    /// <summary>The request.</summary>
    public Request Request { get; }

    /// <summary>The sequence number of the invocation.</summary>
    public long Invoked { get; }

    /// <summary>The sequence number of the response; <see cref="long.MaxValue"/> until there is one.</summary>
    public long Returned { get; private set; } = long.MaxValue;

    /// <summary>The virtual time of the invocation.</summary>
    public TimeSpan InvokedAt { get; }

    /// <summary>The virtual time of the response; null until there is one.</summary>
    public TimeSpan? ReturnedAt { get; private set; }

    /// <summary>The outcome; unknown until the call returns.</summary>
    public Outcome Outcome { get; private set; }

    /// <summary>The status of a failed call; null if the call has a response, or if the client canceled it.</summary>
    internal Grpc.Core.RpcException? Failure { get; set; }

    /// <summary>A readable form for reports.</summary>
    public override string ToString() => Client == TheStore
        ? $"the expiry of a lease ({Request})"
        : Client == Upkeep
        ? $"a member's compaction policy ({Request})"
        : $"operation {Id} of client {Client} ({Request}; {Outcome})";

    internal void Return(Outcome outcome, long returned, TimeSpan returnedAt)
    {
        if (Returned != long.MaxValue)
        {
            throw new InvalidOperationException($"Operation {Id} returned twice.");
        }

        Outcome = outcome;
        Returned = returned;
        ReturnedAt = returnedAt;
    }
}
