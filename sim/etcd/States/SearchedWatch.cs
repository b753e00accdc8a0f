using Vigil.Model;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Etcd;

/// <summary>One watch of a <see cref="WatchSystem"/>: its client, which resumes, and the model's checker.</summary>
/// <param name="request">The watch.</param>
/// <param name="model">The store before the request.</param>
/// <param name="isFresh">Whether the watch must see everything that was acknowledged before.</param>
internal sealed class SearchedWatch(WatchRequest request, IStoreHistory model, bool isFresh)
{
    /// <summary>The responses that wait for the order of the overlapping writes.</summary>
    private readonly List<WatchResponse> _unchecked = [];
    private WatchChecker _checker = isFresh ? new(request, model.Revision, model.CompactRevision) : new(request);
    private long _next = request.StartRevision;
    private bool _wasCreated;

    /// <summary>The first request.</summary>
    public WatchRequest Request => request;

    /// <summary>The current stream; null if the watch has to resume, or has ended.</summary>
    public DirectStream? Stream { get; set; }

    /// <summary>Whether the current stream has reported the creation.</summary>
    public bool IsCreated { get; private set; }

    /// <summary>Whether the server has ended the watch.</summary>
    public bool HasEnded { get; private set; }

    /// <summary>The responses with events or progress, if a user's property needs them.</summary>
    public List<Api.WatchResponse> Responses { get; } = [];

    /// <summary>Opens a stream that starts or resumes the watch.</summary>
    public DirectStream Open()
    {
        (Stream, IsCreated) = (new DirectStream(), false);
        Stream.Send(request.ToClient().ToRequest(_next));
        return Stream;
    }

    /// <summary>Records a response.</summary>
    public void Receive(Api.WatchResponse response)
    {
        Violations.Require(
            IsCreated != response.Created,
            Law.AnsweredInOrder,
            "The first response of a watch, and only that response, must set Created.");
        var revision = response.Canceled ? 0 : ModelMapping.RevisionOf(response.Header);
        if (response is { Created: true, Canceled: false } && !_wasCreated)
        {
            _unchecked.Add(new WatchResponse.Created(revision));
            (_wasCreated, _next) = (true, _next == 0 ? revision + 1 : _next);
        }

        if (response.Events is [.., var last])
        {
            _unchecked.Add(new WatchResponse.Events(revision, [.. response.Events.Select(ModelMapping.FromApi)]));
            _next = last.Kv.ModRevision + 1;
        }
        else if (response is { Created: false, Canceled: false, CompactRevision: 0 })
        {
            _unchecked.Add(new WatchResponse.Progress(revision));
            _next = Math.Max(_next, revision + 1);
        }

        (IsCreated, HasEnded) = (true, response.Canceled || response.CompactRevision > 0);
        if (HasEnded)
        {
            _unchecked.Add(response.CompactRevision > 0
                ? new WatchResponse.Compacted(response.CompactRevision)
                : new WatchResponse.Canceled(revision, response.CancelReason));
        }
    }

    /// <summary>Passes the responses so far to the checker. The model must have every write that has begun.</summary>
    public void Check(IStoreHistory store)
    {
        _unchecked.ForEach(response => _checker = _checker.Check(response, store));
        _unchecked.Clear();
    }

    /// <summary>Describes what the watch is still owed; null if it has everything.</summary>
    public string? DescribeOwed(IStoreHistory store) => HasEnded ? null
        : !_wasCreated ? "is never created"
        : _checker.StartsCompacted ? "never gets the compaction error"
        : _checker.Undelivered(store).FirstOrDefault() is { } missing ? $"has a gap: it never delivers {missing}"
        : null;
}
