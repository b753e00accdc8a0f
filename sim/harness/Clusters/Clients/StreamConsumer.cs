using Grpc.Core;
using Vigil.Api;
using Vigil.Client;

namespace Vigil.Sim.Harness;

/// <summary>Opens many watches on one stream without the client library, as third-party clients do.</summary>
/// <remarks>When the stream breaks, its watches end for their user, unless <see cref="StreamStep.Resumes"/>.</remarks>
/// <param name="servers">The connections, which are tried in turn.</param>
/// <param name="client">The client's index, from 0.</param>
/// <param name="step">The watches, and the requests beside them.</param>
/// <param name="start">Records the start of a watch.</param>
/// <param name="history">Records the responses.</param>
/// <param name="pauses">Makes the reader slow.</param>
/// <param name="fail">Reports a violation.</param>
internal sealed class StreamConsumer(
    IReadOnlyList<CallInvoker> servers,
    int client,
    StreamStep step,
    Func<WatchStep, (WatchRecord Record, ClientWatchOptions Options)> start,
    HistoryRecorder history,
    ReaderPauses pauses,
    Action<Law, string> fail) : IProgressReader
{
    /// <summary>Stands in <see cref="_unsent"/> for an invalid watch.</summary>
    private const int Invalid = -1;
    private const int ProgressAttempts = 5;
    private const int MinPauseMs = 20;
    private const int MaxPauseMs = 1_000;

    private readonly List<WatchRecord> _records = [];
    private readonly SortedDictionary<long, StreamWatch> _live = [];

    /// <summary>The creations to send: the index of each new watch, or a watch that resumes.</summary>
    private readonly List<(int Place, bool MayBeRefused, StreamWatch? Resumed)> _unsent = [];

    /// <summary>The IDs of the watches that were created and not canceled since.</summary>
    private readonly HashSet<long> _wanted = [];

    /// <summary>The indexes of ended watches that are to be created again.</summary>
    private readonly Queue<int> _again = [];
    private Model.OwedResponses<Owed> _owed = new(isOrdered: !step.Resumes);

    /// <summary>The requests of the current stream; null before the first.</summary>
    private RequestWriter? _requests;
    private int _responses;
    private int _pauseMs = MinPauseMs;
    private bool _hasCanceled;

    /// <summary>How often a watch was created with the ID of one that had ended.</summary>
    private int _recreated;

    /// <summary>The newest revision that the server has reported, and the highest requested start revision.</summary>
    private long _seen;
    private long _latestStart;

    /// <summary>The revision of the last response to a progress request.</summary>
    private long _progress;

    /// <summary>Measures the pauses between streams.</summary>
    public required TimeProvider Clock { get; init; }

    /// <inheritdoc cref="SimClient.User"/>
    public string? User { get; init; }

    /// <inheritdoc cref="SimClient.FragmentBytes"/>
    public int? FragmentBytes { get; init; }

    /// <inheritdoc cref="SimClient.OnUnimplemented"/>
    public Action<string>? OnUnimplemented { get; init; }

    /// <summary>Receives each response of a watch with events or progress; null for no callback.</summary>
    public Action<WatchRecord, WatchResponse>? OnResponse { get; init; }

    public bool IsWaiting => _live.Values.Any(static watch => watch is { WantsProgress: true, WasHeard: false });

    /// <summary>Other servers may end a stream with any status, as long as its watches can resume.</summary>
    private bool MayEndAnyhow => step.Resumes && OnUnimplemented is not null;

    private bool Pipelines => step is { Pipelines: true, Resumes: false };

    /// <summary>The watches whose creation is pending.</summary>
    private IEnumerable<StreamWatch> Requested => _owed.Pending.Select(static owed => owed.Watch).OfType<StreamWatch>();

    public async Task RunAsync(CancellationToken stop)
    {
        for (var place = 0; place < step.Watches.Count; place++)
        {
            _unsent.Add((place, step.Watches[place].Exact < 0, null));

            // Refused while the first watch has the ID; the stream must stay open.
            _unsent.AddRange(step.ChoosesIds && place == 0 ? [(place, true, null)] : []);
            _unsent.AddRange(Pipelines && place == 0 ? [(Invalid, true, null)] : []);
        }

        try
        {
            for (var stream = 0; await ReadAsync(servers[stream % servers.Count], stop) && PrepareResume(); stream++)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(_pauseMs), Clock, stop);
                _pauseMs = Math.Min(2 * _pauseMs, MaxPauseMs);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The user has stopped the watches between two streams.
        }
        finally
        {
            // Also after an unexpected response: nothing more is read, so the server owes these watches nothing.
            _live.Clear();
            _records.FindAll(static record => record.IsLive).ForEach(history.Closed);
        }
    }

    public void CalmBegins() => _live.Values.ToList().ForEach(static watch => watch.WasHeard = false);

    /// <remarks>A stream that resumes may have been open for less than an interval.</remarks>
    public void CheckNotified(long newest, bool answersRequests)
    {
        foreach (var (id, watch) in step.Resumes || step.Watches[0].RestMs > IProgressReader.MaxRestMs ? [] : _live)
        {
            if (watch is { WantsProgress: true, WasHeard: false } && watch.Record.Request.StartRevision <= newest)
            {
                fail(
                    Law.ProgressNotified,
                    $"{watch.Record}, {id} on its stream, wants progress notifications, but got none in time.");
            }
        }
    }

    /// <summary>Checks, long after the last write, that a stream that requests progress gets it.</summary>
    /// <remarks>
    /// etcd drops a request while a watch is behind, or starts after the store's revision. The request is therefore
    /// repeated, and such a start needs no response.
    /// </remarks>
    /// <param name="newest">The store's revision.</param>
    /// <param name="time">The time for all attempts.</param>
    public async Task CheckProgressAsync(long newest, TimeSpan time)
    {
        for (var attempt = 0; IsOwed() && attempt < ProgressAttempts; attempt++)
        {
            RequestProgress();
            await Task.Delay(time / ProgressAttempts, Clock);
        }

        if (IsOwed())
        {
            fail(
                Law.ProgressNotified,
                $"The stream of {_live.Values.First().Record} requested progress {ProgressAttempts} times while the "
                + $"store was idle at revision {newest}, but got no response with that revision.");
        }

        bool IsOwed() =>
            step.AsksEvery > 0 && _progress < newest && _live.Count > 0 && _live.Values.All(one => one.Start <= newest);
    }

    private static bool IsCancellation(Exception failure) =>
        failure is OperationCanceledException or RpcException { StatusCode: StatusCode.Cancelled };

    private static bool HasExpired(WatchResponse response) => response is { Created: true, Canceled: true }
        && response.CancelReason.EndsWith(EtcdErrors.InvalidAuthToken.Message, StringComparison.Ordinal);

    /// <returns>Null if the server can't serve a login now.</returns>
    private async ValueTask<CallOptions?> TryLogInAsync(CallInvoker server, CancellationToken stop)
    {
        try
        {
            return await SimUsers.LogInAsync(server, User, stop);
        }
        catch (RpcException failure)
        {
            if (!BrokenConnection.Ended(failure))
            {
                StatusCheck.Check(failure, Outcome.Unknown, $"The login of {User}", fail);
            }

            return null;
        }
    }

    /// <summary>Reads one stream to its end, and returns whether its watches are to resume.</summary>
    private async Task<bool> ReadAsync(CallInvoker server, CancellationToken stop)
    {
        var fragments = new FragmentJoiner(step.Fragments, FragmentBytes, fail);
        var ending = "without a status";
        try
        {
            if (await TryLogInAsync(server, stop) is not { } options)
            {
                return step.Resumes && !stop.IsCancellationRequested;
            }

            using var call = new Watch.WatchClient(server).Watch(options);
            _requests = new RequestWriter(call.RequestStream, stop);
            SendCreations();
            while (await call.ResponseStream.MoveNext(stop))
            {
                if (User is not null && HasExpired(call.ResponseStream.Current))
                {
                    // A stream keeps its first token, so only a new stream can create watches.
                    ending = null;
                    break;
                }

                if (fragments.Join(call.ResponseStream.Current) is { } whole)
                {
                    CheckOrder(() => Record(whole));
                }

                SendRequests();
                await pauses.RestAsync(step.Watches[0]);
            }
        }
        catch (RpcException failure) when (failure.StatusCode == StatusCode.Unimplemented && MayEndAnyhow)
        {
            OnUnimplemented?.Invoke($"WatchRequest ({failure.Status.Detail})");
            return false;
        }
        catch (Exception e) when (RequestWriter.IsEndOfCall(e))
        {
            if (stop.IsCancellationRequested && pauses.IsHurried && IsCancellation(e))
            {
                CheckOrder(_owed.Idle);
            }

            // A stream can break or be stopped, and learners serve no watches.
            ending = !stop.IsCancellationRequested && e is RpcException failure && !BrokenConnection.Ended(failure)
                && !StatusCheck.IsOfLearner(failure) ? $"with {failure.Status}" : null;
        }

        await (_requests?.Writing ?? Task.CompletedTask);
        if (ending is not null && !MayEndAnyhow)
        {
            fail(Law.InvariantHeld, $"A watch stream ended {ending}, though nobody had canceled it.");
        }

        return step.Resumes && !stop.IsCancellationRequested;
    }

    /// <summary>Reports a violation of the order of responses. The stream is read further.</summary>
    private void CheckOrder(Action check)
    {
        try
        {
            check();
        }
        catch (Model.WatchViolationException violation)
        {
            fail(Law.Of(violation), violation.Message);
        }
    }

    /// <summary>Moves the watches of a broken stream to <see cref="_unsent"/>; false if there are none.</summary>
    private bool PrepareResume()
    {
        var pending = Requested.ToLookup(static watch => watch.MayBeRefused);
        var live = _live.ToLookup(one => IsCanceling(one.Key), static one => one.Value);
        List<StreamWatch> resumed = [.. live[false], .. pending[false]];
        live[true].Concat(pending[true]).ToList().ForEach(watch => history.Closed(watch.Record));
        resumed.ForEach(watch => history.Reconnected(watch.Record, watch.Next));
        _unsent.InsertRange(0, resumed.Select(static watch => (watch.Place, false, (StreamWatch?)watch)));
        _live.Clear();
        _owed = new(isOrdered: false);
        return _unsent.Count > 0;
    }

    private long IdOf(int place) => step.ChoosesIds ? 7 * (place + 1) : place;

    private bool IsCreating(long id) => _owed.Pending.Any(owed => owed.Watch is not null && owed.Id == id);

    private bool IsCanceling(long id) => _owed.Pending.Any(owed => owed.Cancels(id));

    /// <summary>Sends the creations that don't have to wait for a response.</summary>
    private void SendCreations()
    {
        while (_unsent is [var (place, mayBeRefused, resumed), ..] && !(step.Resumes && Requested.Any()))
        {
            _unsent.RemoveAt(0);
            _requests?.Send(place == Invalid ? Refuse() : Create(resumed ?? Start(place), mayBeRefused));
        }
    }

    private StreamWatch Start(int place)
    {
        var (record, options) = start(step.Watches[place]);
        _records.Add(record);
        return new StreamWatch(place, record, options);
    }

    private WatchRequest Create(StreamWatch watch, bool mayBeRefused)
    {
        var (request, id) = (watch.ToRequest(), IdOf(watch.Place));
        request.CreateRequest.Fragment = step.Fragments;
        request.CreateRequest.WatchId = step.ChoosesIds ? id : 0;
        watch.MayBeRefused = mayBeRefused;
        _latestStart = Math.Max(_latestStart, request.CreateRequest.StartRevision);
        _owed.Add(new Owed(step.ChoosesIds ? id : null, watch, mayBeRefused));
        _wanted.Add(id);
        return request;
    }

    /// <summary>Requests an invalid watch: either with an empty range or with a negative start revision.</summary>
    private WatchRequest Refuse()
    {
        var key = Google.Protobuf.ByteString.CopyFromUtf8("z");
        var end = Google.Protobuf.ByteString.CopyFromUtf8("a");
        _owed.Add(new Owed(Id: null, Watch: null, MayBeRefused: true));
        var create = step.Watches.Count > 2
            ? new WatchCreateRequest { Key = end, RangeEnd = key, StartRevision = -1 }
            : new WatchCreateRequest { Key = key, RangeEnd = end };
        return new WatchRequest { CreateRequest = create };
    }

    /// <summary>Requests progress periodically, and cancels or recreates watches.</summary>
    private void SendRequests()
    {
        _responses++;
        SendCreations();
        if (pauses.IsHurried)
        {
            // A response to a request sent now could still be under way when all responses must have arrived.
            return;
        }

        while (_again.TryDequeue(out var place))
        {
            // Another watch can have the ID by now.
            if (!_live.ContainsKey(IdOf(place)) && !IsCreating(IdOf(place)))
            {
                _recreated++;
                history.Recreated();
                _unsent.Add((place, false, null));
                SendCreations();
            }
        }

        var asks = step.AsksEvery > 0 && _responses % step.AsksEvery == 0 && _responses < 20 * step.AsksEvery;
        for (var left = !asks ? 0 : Pipelines ? 2 : 1; left > 0; left--)
        {
            RequestProgress();
        }

        if (step.CancelsAfter > 0 && _responses >= step.CancelsAfter && !_hasCanceled && FindFirst() is { } id)
        {
            _hasCanceled = true;
            _wanted.Remove(id);
            _owed.Add(new Owed(id, Watch: null, MayBeRefused: false));
            _requests?.Send(new() { CancelRequest = new WatchCancelRequest { WatchId = id } });

            // The server frees the ID as soon as it reads the cancellation, before the client gets a response.
            _unsent.AddRange(Pipelines && step.ChoosesIds ? [(0, false, null), (Invalid, true, null)] : []);
            SendCreations();
        }
    }

    /// <summary>Returns the ID of the first watch; null if it can't be canceled now.</summary>
    private long? FindFirst() => step.Resumes
        ? _live.Where(one => one.Value.Place == 0 && !IsCreating(one.Key)).Max(static one => (long?)one.Key)
        : _responses == step.CancelsAfter && _wanted.Contains(IdOf(0)) ? IdOf(0) : null;

    private void RequestProgress()
    {
        // While a watch waits for a future revision, there is no response. Only a stream that resumes needs none.
        if (step.Resumes || _latestStart <= _seen + 1)
        {
            _owed.AddProgress(_seen);
            history.Note($"client {client}", static () => "requests progress for its stream");
            _requests?.Send(new() { ProgressRequest = new WatchProgressRequest() });
        }
    }

    private void Record(WatchResponse response)
    {
        (_seen, _pauseMs) = (Math.Max(_seen, response.Header?.Revision ?? 0), MinPauseMs);
        if (response is { Created: true, Canceled: true, CompactRevision: 0 })
        {
            if (_owed.Take("a rejection", static owed => owed.MayBeRefused).Owed.Watch is { } refused)
            {
                history.Closed(refused.Record);
            }
        }
        else if (response.Created)
        {
            OnCreated(response);
        }
        else if (response.WatchId == -1)
        {
            // Without an order of responses, progress says nothing about a watch that the server may have removed.
            _progress = ModelMapping.RevisionOf(response.Header);
            _live.Where(one => !step.Resumes || !IsCanceling(one.Key)).ToList()
                .ForEach(one => Deliver(one.Value, response));
            _owed.TakeProgress(_progress);
        }
        else if (_live.TryGetValue(response.WatchId, out var watch))
        {
            Deliver(watch, response);
        }
        else if (!step.Resumes)
        {
            throw new UnexpectedWatchException(response.WatchId);
        }
        else if (!response.Canceled)
        {
            // etcd also confirms the cancellation of a watch that a compaction has ended.
            fail(Law.AnsweredInOrder, new UnexpectedWatchException(response.WatchId).Message);
        }
    }

    private void OnCreated(WatchResponse response)
    {
        var id = response.WatchId;
        var (owed, overtaken) =
            _owed.Take($"the creation of watch {id}", one => one.Watch is not null && (one.Id ?? id) == id);
        var watch = owed.Watch ?? throw Seams.Invariant.Unreachable("A creation has no watch.");
        if (watch.Record.Request.StartRevision > ModelMapping.RevisionOf(response.Header) + 1)
        {
            _owed.CreatedInFuture(overtaken, mayBeReached: true);
        }

        watch.OnCreated(response, history);
        if (!_live.TryAdd(id, watch))
        {
            fail(Law.AnsweredInOrder, $"The server created watch {id} while another watch had that ID.");
            history.Closed(watch.Record);
        }
        else if (response.CompactRevision > 0 || response.Events.Count > 0)
        {
            Deliver(watch, response);
        }
    }

    private void Deliver(StreamWatch watch, WatchResponse response)
    {
        if (response.Events.Count > 0 || response is { Canceled: false, CompactRevision: 0 })
        {
            watch.OnDelivered(response, history);
            OnResponse?.Invoke(watch.Record, response);
        }

        if (response.Canceled || response.CompactRevision > 0)
        {
            End(watch.Record, response);
        }
    }

    private void End(WatchRecord watch, WatchResponse response)
    {
        var (id, isCompacted) = (response.WatchId, response.CompactRevision > 0);
        _live.Remove(id);
        if (isCompacted)
        {
            // A cancellation under way finds no such watch and gets no response, unless a creation precedes it.
            if (_owed.Pending.FirstOrDefault(owed => owed.Id == id) is { } next && next.Cancels(id))
            {
                _owed.Withdraw(next);
            }

            _wanted.Remove(id);
            history.Compacted(watch, response.CompactRevision);
        }
        else if (step.Resumes && !IsCanceling(id))
        {
            history.Canceled(watch, response.CancelReason);
        }
        else
        {
            history.Closed(watch);
            _owed.Take($"the cancellation of watch {id}", owed => owed.Cancels(id));
        }

        // Reuse the ID, to check that no response for the old watch reaches the new one. etcd frees an ID only when the
        // client cancels the watch.
        var isFree = !_wanted.Contains(id) && !(step.Resumes && isCompacted);
        if (step.ChoosesIds && _recreated + _again.Count < step.Recreates && isFree)
        {
            _again.Enqueue((int)(id / 7) - 1);
        }
    }

    /// <summary>The response that a creation or a cancellation needs.</summary>
    /// <param name="Id">The watch's ID; null if the server chooses it.</param>
    /// <param name="Watch">The watch to create; null for an invalid watch and for a cancellation.</param>
    /// <param name="MayBeRefused">Whether the response may be a rejection.</param>
    private sealed record Owed(long? Id, StreamWatch? Watch, bool MayBeRefused)
    {
        public bool Cancels(long id) => Watch is null && Id == id;

        public override string ToString() => Watch is not null ? $"the creation of {Watch.Record}"
            : MayBeRefused ? "a rejection"
            : $"the cancellation of watch {Id}";
    }
}

/// <summary>
/// The server sent a response for a watch that is not on the stream: it was never requested, or has ended.
/// </summary>
internal sealed class UnexpectedWatchException(long watchId)
    : Exception($"The server sent a response for watch {watchId}, which is not on the stream.");
