namespace Vigil.Sim.Harness;

/// <summary>
/// Tracks the requests of one watch stream that have no response yet, in the order in which they were sent.
/// </summary>
/// <param name="isOrdered">
/// Whether the responses must have the order of the requests. Otherwise, progress requests need no response.
/// </param>
/// <param name="fail">Reports a violation.</param>
internal sealed class PendingWatchRequests(bool isOrdered, Action<Law, string> fail)
{
    private readonly LinkedList<Owed> _owed = [];

    /// <summary>The progress requests that may get no response, for example because a creation overtook them.</summary>
    private int _optionalProgress;

    /// <summary>The kind of a request.</summary>
    private enum Kind
    {
        /// <summary>Creates a watch.</summary>
        Create,

        /// <summary>Creates an invalid watch, for example of an empty range, which must be refused.</summary>
        Refuse,

        /// <summary>Creates a watch with an ID that may be in use.</summary>
        CreateOrRefuse,

        /// <summary>Cancels a watch.</summary>
        Cancel,

        /// <summary>Requests progress for the whole stream.</summary>
        Progress,
    }

    /// <summary>The records of all watches whose creation is still pending.</summary>
    public IEnumerable<WatchRecord> Records => _owed.Select(owed => owed.Record).OfType<WatchRecord>();

    /// <summary>Records that a watch was requested.</summary>
    /// <param name="id">The requested ID; null if the server chooses it.</param>
    /// <param name="record">The record of what the watch's user observes.</param>
    /// <param name="mayBeRefused">Whether the request may be refused, for example because the ID is in use.</param>
    public void Create(long? id, WatchRecord record, bool mayBeRefused) =>
        _owed.AddLast(new Owed(mayBeRefused ? Kind.CreateOrRefuse : Kind.Create, id, record));

    /// <summary>Whether the creation of a watch with this ID is pending.</summary>
    public bool MayCreate(long id) =>
        _owed.Any(owed => owed.Kind is Kind.Create or Kind.CreateOrRefuse && owed.Id == id);

    /// <summary>Whether the cancellation of a watch with this ID is pending.</summary>
    public bool Cancels(long id) => _owed.Any(owed => owed.Kind == Kind.Cancel && owed.Id == id);

    /// <summary>Records that an invalid watch was requested.</summary>
    public void Refused() => _owed.AddLast(new Owed(Kind.Refuse, null, null));

    /// <summary>Records that the cancellation of an existing watch was requested.</summary>
    public void Cancel(long id) => _owed.AddLast(new Owed(Kind.Cancel, id, null));

    /// <summary>Records that progress was requested while no watch was waiting for a future revision.</summary>
    /// <param name="seen">
    /// The newest revision that the server had reported by then; the response must not be below it.
    /// </param>
    public void Progress(long seen)
    {
        if (isOrdered)
        {
            _owed.AddLast(new Owed(Kind.Progress, null, null) { Seen = seen });
        }
        else
        {
            _optionalProgress++;
        }
    }

    /// <summary>Handles the creation of a watch.</summary>
    /// <returns>The watch's record; null when no such creation was pending.</returns>
    public WatchRecord? OnCreated(long id) =>
        Take(owed => owed.Kind is Kind.Create or Kind.CreateOrRefuse && (owed.Id ?? id) == id, $"the creation of {id}")
            ?.Record;

    /// <summary>
    /// Called before <see cref="OnCreated"/>. If a watch of a future revision overtakes progress requests while later
    /// requests are pending, the progress requests might get no response.
    /// </summary>
    public void BeforeCreated(long revision)
    {
        var creationAndLater = _owed.SkipWhile(static owed => owed.Kind == Kind.Progress).ToList();
        var mayDrop = creationAndLater is [var creation, _, ..]
            && creation.Record?.Request.StartRevision > revision + 1;
        while (mayDrop && _owed.First is { Value.Kind: Kind.Progress })
        {
            _owed.RemoveFirst();
            _optionalProgress++;
        }
    }

    /// <summary>Handles the refusal of a watch.</summary>
    /// <returns>The watch's record; null when the request was invalid or no refusal was possible.</returns>
    public WatchRecord? OnRefused() =>
        Take(owed => owed.Kind is Kind.Refuse or Kind.CreateOrRefuse, "a rejection")?.Record;

    /// <summary>Handles a requested cancellation.</summary>
    public void OnCanceled(long id) =>
        Take(owed => owed.Kind == Kind.Cancel && owed.Id == id, $"the cancellation of {id}");

    /// <summary>
    /// Handles the end of a watch by compaction. A cancellation that is already under way finds no such watch and
    /// gets no response, unless another creation with that ID precedes it.
    /// </summary>
    public void OnCompacted(long id)
    {
        var next = _owed.First;
        while (next is not null && next.Value.Id != id)
        {
            next = next.Next;
        }

        if (next is { Value.Kind: Kind.Cancel })
        {
            _owed.Remove(next);
        }
    }

    /// <summary>
    /// Handles a progress response. An unsynced watch delays it, and other responses may overtake it, but it must not
    /// overtake any.
    /// </summary>
    public void OnProgress(long revision)
    {
        var fitsRequired = _owed.First?.Value is { Kind: Kind.Progress } required && revision >= required.Seen;
        if (_optionalProgress > 0 && !fitsRequired)
        {
            _optionalProgress--;
            return;
        }

        if (_owed.First is { Value.Kind: Kind.Progress } first)
        {
            if (revision < first.Value.Seen)
            {
                fail(
                    Law.AnsweredInOrder,
                    $"Progress was requested after revision {first.Value.Seen}, "
                    + $"but the response has revision {revision}.");
            }

            _owed.Remove(first);
            return;
        }

        fail(Law.AnsweredInOrder, $"Expected {First}, but got progress. Pending: {this}.");
    }

    /// <summary>Checks, long after the last request, that every request got a response.</summary>
    public void CheckAllAnswered()
    {
        if (_owed.Count > 0)
        {
            fail(Law.AnsweredInOrder, $"A stream without faults has not responded to: {this}.");
        }
    }

    /// <summary>A readable form for reports.</summary>
    public override string ToString() => string.Join(", ", _owed);

    private string First => _owed.First?.Value.ToString() ?? "nothing";

    private Owed? Take(Func<Owed, bool> isIt, string what)
    {
        var next = _owed.First;
        while (next is not null && (isOrdered ? next.Value.Kind == Kind.Progress : !isIt(next.Value)))
        {
            next = next.Next;
        }

        if (next is not null && isIt(next.Value))
        {
            _owed.Remove(next);
            return next.Value;
        }

        fail(Law.AnsweredInOrder, $"Expected {next?.Value.ToString() ?? "nothing"}, but got {what}. Pending: {this}.");
        return null;
    }

    private sealed record Owed(Kind Kind, long? Id, WatchRecord? Record)
    {
        public long Seen { get; init; }

        public override string ToString() => Id is { } id ? $"{Kind} {id}" : Kind.ToString();
    }
}
