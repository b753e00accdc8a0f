using Grpc.Core;
using Vigil.Api;
using Vigil.Client;

namespace Vigil.Sim.Harness;

/// <summary>Opens many watches on one stream without the client library, as third-party clients do.</summary>
/// <remarks>The stream is not reopened when it breaks; its watches then end for their user.</remarks>
internal sealed class StreamConsumer(
    CallInvoker server,
    int client,
    StreamStep step,
    int fragmentBytes,
    Func<WatchStep, (WatchRecord Record, ClientWatchOptions Options)> start,
    HistoryRecorder history,
    Func<Task> rest,
    Func<bool> isCalm,
    Action<Law, string> fail) : IProgressReader
{
    private readonly SortedDictionary<long, WatchRecord> _live = [];
    private readonly PendingWatchRequests _owed = new(fail);

    /// <summary>The IDs of the watches that were created and not canceled since.</summary>
    private readonly HashSet<long> _wanted = [];
    private int _responses;

    /// <summary>
    /// The watches that requested progress notifications, and those that received anything in the quiet phase.
    /// </summary>
    private readonly HashSet<WatchRecord> _wantProgress = [];
    private readonly HashSet<WatchRecord> _heard = [];
    private bool _isOver;

    /// <summary>The indexes of ended watches that are to be created again.</summary>
    private readonly Queue<int> _again = [];

    /// <summary>How often a watch was created with the ID of one that had ended.</summary>
    private int _recreated;

    private readonly FragmentJoiner _fragments = new(step.Fragments, fragmentBytes, fail);

    /// <summary>The newest revision that the server has reported, and the highest requested start revision.</summary>
    private long _seen;
    private long _latestStart;

    public async Task RunAsync(CancellationToken stop)
    {
        try
        {
            using var call = new Api.Watch.WatchClient(server).Watch(new CallOptions(cancellationToken: stop));
            await WhileOpenAsync(CreateAsync(call.RequestStream, stop), stop);
            while (await call.ResponseStream.MoveNext(stop))
            {
                if (_fragments.Join(call.ResponseStream.Current) is { } whole)
                {
                    Record(whole);
                }

                await WhileOpenAsync(RequestAsync(call.RequestStream, stop), stop);
                await rest();
            }

            fail(Law.InvariantHeld, $"A watch stream ended without a status, though nobody had canceled it.");
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException or InvalidOperationException
            || BrokenConnection.Ended(e))
        {
            // The stream broke or was stopped: its watches end here, and no more responses are due.
            // Learners serve no watches.
            if (!stop.IsCancellationRequested && e is RpcException failure && !BrokenConnection.Ended(failure)
                && !StatusCheck.IsOfLearner(failure))
            {
                fail(Law.InvariantHeld, $"A watch stream ended with {failure.Status}, though nobody had canceled it.");
            }

            if (stop.IsCancellationRequested && isCalm() && IsCancellation(e))
            {
                _owed.CheckAllAnswered();
            }
        }
        finally
        {
            // Also after an unexpected response: nothing more is read, so the server owes these watches nothing.
            _isOver = true;
            foreach (var record in _live.Values.Concat(_owed.Records))
            {
                history.Closed(record);
            }
        }
    }

    public void CalmBegins() => _heard.Clear();

    public void CheckNotified(long newest, bool answersRequests)
    {
        foreach (var (id, record) in _isOver || step.Watches[0].RestMs > IProgressReader.MaxRestMs ? [] : _live)
        {
            if (_wantProgress.Contains(record) && !_heard.Contains(record) && record.Request.StartRevision <= newest)
            {
                fail(
                    Law.ProgressNotified,
                    $"{record}, {id} on its stream, wants progress notifications, but got none in time.");
            }
        }
    }

    private static bool IsCancellation(Exception failure) =>
        failure is OperationCanceledException or RpcException { StatusCode: StatusCode.Cancelled };

    private static async Task WhileOpenAsync(Task writes, CancellationToken stop)
    {
        try
        {
            await writes;
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Cancelled && !stop.IsCancellationRequested)
        {
            // The server has ended the call. Its status is checked when it is read.
        }
    }

    private long IdOf(int place) => step.ChoosesIds ? 7 * (place + 1) : place;

    private async Task CreateAsync(IClientStreamWriter<Api.WatchRequest> requests, CancellationToken stop)
    {
        for (var place = 0; place < step.Watches.Count; place++)
        {
            await CreateAsync(requests, place, mayBeRefused: step.Watches[place].Exact < 0, stop);
            if (step.ChoosesIds && place == 0)
            {
                // Refused while the first watch has the ID; the stream must stay open.
                await CreateAsync(requests, place, mayBeRefused: true, stop);
            }

            if (step.Pipelines && place == 0)
            {
                await RefuseAsync(requests, stop);
            }
        }
    }

    private async Task CreateAsync(
        IClientStreamWriter<Api.WatchRequest> requests, int place, bool mayBeRefused, CancellationToken stop)
    {
        var (record, options) = start(step.Watches[place]);
        var request = options.ToRequest(options.StartRevision);
        request.CreateRequest.Fragment = step.Fragments;
        request.CreateRequest.WatchId = step.ChoosesIds ? IdOf(place) : 0;
        _latestStart = Math.Max(_latestStart, options.StartRevision);
        if (options.ProgressNotify)
        {
            _wantProgress.Add(record);
        }

        _owed.Create(step.ChoosesIds ? IdOf(place) : null, record, mayBeRefused);
        _wanted.Add(IdOf(place));
        await requests.WriteAsync(request, stop);
    }

    /// <summary>Requests an invalid watch: either with an empty range or with a negative start revision.</summary>
    private async Task RefuseAsync(IClientStreamWriter<Api.WatchRequest> requests, CancellationToken stop)
    {
        var key = Google.Protobuf.ByteString.CopyFromUtf8("z");
        var end = Google.Protobuf.ByteString.CopyFromUtf8("a");
        _owed.Refused();
        var create = step.Watches.Count > 2
            ? new Api.WatchCreateRequest { Key = end, RangeEnd = key, StartRevision = -1 }
            : new Api.WatchCreateRequest { Key = key, RangeEnd = end };
        await requests.WriteAsync(new Api.WatchRequest { CreateRequest = create }, stop);
    }

    /// <summary>Requests progress periodically, and cancels or recreates watches.</summary>
    private async Task RequestAsync(IClientStreamWriter<Api.WatchRequest> requests, CancellationToken stop)
    {
        _responses++;
        if (isCalm())
        {
            // A response to a request sent now could still be under way when all responses must have arrived.
            return;
        }

        while (_again.TryDequeue(out var place))
        {
            if (_live.ContainsKey(IdOf(place)) || _owed.MayCreate(IdOf(place)))
            {
                // Another watch has the ID by now.
                continue;
            }

            _recreated++;
            history.Recreated();
            await CreateAsync(requests, place, mayBeRefused: false, stop);
        }

        if (step.AsksEvery > 0 && _responses % step.AsksEvery == 0 && _responses < 20 * step.AsksEvery)
        {
            await RequestProgressAsync(requests, stop);
            if (step.Pipelines)
            {
                await RequestProgressAsync(requests, stop);
            }
        }

        if (_responses == step.CancelsAfter && _wanted.Remove(IdOf(0)))
        {
            _owed.Cancel(IdOf(0));
            await requests.WriteAsync(
                new Api.WatchRequest { CancelRequest = new Api.WatchCancelRequest { WatchId = IdOf(0) } }, stop);
            if (step.Pipelines && step.ChoosesIds)
            {
                // The server frees the ID as soon as it reads the cancellation, before the client gets a response.
                await CreateAsync(requests, 0, mayBeRefused: false, stop);
                await RefuseAsync(requests, stop);
            }
        }
    }

    private async Task RequestProgressAsync(IClientStreamWriter<Api.WatchRequest> requests, CancellationToken stop)
    {
        if (_latestStart <= _seen + 1)
        {
            // Otherwise a watch may be waiting for a future revision, and there would be no response.
            _owed.Progress(_seen);
            history.Note($"client {client}", static () => "requests progress for its stream");
            await requests.WriteAsync(new Api.WatchRequest { ProgressRequest = new Api.WatchProgressRequest() }, stop);
        }
    }

    private void Record(Api.WatchResponse response)
    {
        _seen = Math.Max(_seen, response.Header.Revision);
        if (response is { Created: true, Canceled: true })
        {
            if (_owed.OnRefused() is { } refused)
            {
                history.Closed(refused);
            }
        }
        else if (response.WatchId == -1)
        {
            _owed.OnProgress(response.Header.Revision);
            foreach (var record in _live.Values)
            {
                history.Progress(record, response.Header.Revision, isAnswer: true);
            }
        }
        else if (response.Created)
        {
            OnCreated(response);
        }
        else if (!_live.TryGetValue(response.WatchId, out var watch))
        {
            throw new UnexpectedWatchException(response.WatchId);
        }
        else if (response.Canceled)
        {
            _live.Remove(response.WatchId);
            End(watch, response);
        }
        else if (response.Events.Count > 0)
        {
            _heard.Add(watch);
            history.Events(watch, response.Header.Revision, [.. response.Events.Select(ModelMapping.FromApi)]);
        }
        else
        {
            _heard.Add(watch);
            history.Progress(watch, response.Header.Revision);
        }
    }

    private void OnCreated(Api.WatchResponse response)
    {
        _owed.BeforeCreated(response.Header.Revision);
        if (_owed.OnCreated(response.WatchId) is not { } record)
        {
            return;
        }

        history.Created(record, response.Header.Revision);
        if (!_live.TryAdd(response.WatchId, record))
        {
            fail(Law.AnsweredInOrder, $"Watch {response.WatchId} was created while another watch had that ID.");
        }
    }

    private void End(WatchRecord watch, Api.WatchResponse response)
    {
        if (response.CompactRevision > 0)
        {
            _owed.OnCompacted(response.WatchId);
            _wanted.Remove(response.WatchId);
            history.Compacted(watch, response.CompactRevision);
        }
        else
        {
            _owed.OnCanceled(response.WatchId);
            history.Closed(watch);
        }

        var place = (int)(response.WatchId / 7) - 1;
        if (step.ChoosesIds && _recreated + _again.Count < step.Recreates && !_wanted.Contains(response.WatchId))
        {
            // Reuse the ID, to check that no response for the old watch reaches the new one.
            _again.Enqueue(place);
        }
    }
}

/// <summary>
/// The server sent a response for a watch that is not on the stream: it was never requested, or has ended.
/// </summary>
internal sealed class UnexpectedWatchException(long watchId)
    : Exception($"The server sent a response for watch {watchId}, which is not on the stream.");
