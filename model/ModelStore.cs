namespace Vigil.Model;

/// <summary>A <see cref="Model.State"/> that changes, and remembers its history. Not thread-safe.</summary>
internal sealed class ModelStore : IStoreHistory
{
    /// <summary>The changes of each revision, from revision 0.</summary>
    private readonly List<IReadOnlyList<Change>> _changes = [[], []];
    private readonly HashSet<long> _compactions = [];

    /// <summary>A limit for transactions that is lower than <see cref="TxnRequest.MaxOperations"/>.</summary>
    public int MaxTxnOps { get; init; } = TxnRequest.MaxOperations;

    /// <summary>Receives each request with its response; null for no callback.</summary>
    public Action<Request, Response>? OnApplied { get; init; }

    /// <summary>The state after all requests so far.</summary>
    public State State { get; private set; } = State.Initial;

    /// <inheritdoc/>
    public long Revision => State.Revision;

    /// <inheritdoc/>
    public long CompactRevision => State.CompactRevision;

    /// <summary>Applies a request, and returns its response.</summary>
    public Response Apply(Request request)
    {
        (State, var response, var changes) = State.Step(request, MaxTxnOps);
        if (changes.Count > 0)
        {
            _changes.Add(changes);
        }

        if (response is CompactResponse)
        {
            _compactions.Add(CompactRevision);
        }

        OnApplied?.Invoke(request, response);
        return response;
    }

    /// <inheritdoc/>
    public IReadOnlyList<Change> ChangesAt(long revision) =>
        revision >= 0 && revision <= Revision ? _changes[(int)revision] : [];

    /// <inheritdoc/>
    public bool WasCompactedAt(long revision) => _compactions.Contains(revision);
}
