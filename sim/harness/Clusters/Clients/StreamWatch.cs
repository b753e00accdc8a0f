using Vigil.Client;

namespace Vigil.Sim.Harness;

/// <summary>One watch of a <see cref="StreamConsumer"/>, across the streams on which it resumes.</summary>
/// <param name="place">Its index in the step.</param>
/// <param name="record">What its user observes.</param>
/// <param name="options">Its request.</param>
internal sealed class StreamWatch(int place, WatchRecord record, ClientWatchOptions options)
{
    /// <summary>Its index in the step.</summary>
    public int Place => place;

    /// <summary>What its user observes.</summary>
    public WatchRecord Record => record;

    /// <summary>Whether it has requested progress notifications.</summary>
    public bool WantsProgress => options.ProgressNotify;

    /// <summary>Whether the server may refuse its pending creation, for example because its ID is in use.</summary>
    public bool MayBeRefused { get; set; }

    /// <summary>Whether it has received anything since the faults ended.</summary>
    public bool WasHeard { get; set; }

    /// <summary>The revision at which it was created last.</summary>
    public long Start { get; private set; }

    /// <summary>The revision at which it would resume; 0 until a watch from now is created.</summary>
    public long Next { get; private set; } = options.StartRevision;

    /// <summary>Returns the request that starts or resumes it.</summary>
    public Api.WatchRequest ToRequest() => options.ToRequest(Next);

    /// <summary>Records a creation. The user sees only the first.</summary>
    public void OnCreated(Api.WatchResponse response, HistoryRecorder history)
    {
        var revision = ModelMapping.RevisionOf(response.Header);
        Start = Next = Next == 0 ? revision + 1 : Next;
        MayBeRefused = false;
        record.Sources.Add((response.Header.MemberId, response.Header.RaftTerm));
        if (!record.Items.Any(static item => item is WatchCreated))
        {
            history.Created(record, revision);
        }
    }

    /// <summary>Records events, a progress notification, or the response to a progress request.</summary>
    public void OnDelivered(Api.WatchResponse response, HistoryRecorder history)
    {
        var (revision, isAnswer) = (ModelMapping.RevisionOf(response.Header), response.WatchId == -1);
        WasHeard |= !isAnswer;
        record.Sources.Add((response.Header.MemberId, response.Header.RaftTerm));
        if (response.Events is [.., var last])
        {
            history.Events(record, revision, [.. response.Events.Select(ModelMapping.FromApi)]);
            Next = last.Kv.ModRevision + 1;
        }
        else
        {
            history.Progress(record, revision, isAnswer);
            Next = Math.Max(Next, revision + 1);
        }
    }
}
