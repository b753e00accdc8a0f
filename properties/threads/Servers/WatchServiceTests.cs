using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Properties.Threads.Clients;
using Vigil.Server;
using Vigil.Sim.Harness;

namespace Vigil.Properties.Threads.Servers;

/// <summary>The watch service, without the client, which would hide repeated events and ended streams.</summary>
[SharesWorker]
public sealed class WatchServiceTests
{
    [Simulated(Executions = 120)]
    public Task A_stream_responds_to_every_request_and_delivers_every_revision() => Concurrently
        .Test(() => new Session())
        .Operation(session => session.Put())
        .Operation(Gen.Elements(0, 2), (session, start) => session.CreateAsync(start)).OnThread(1)
        .Operation(session => session.CancelFirstAsync()).OnThread(1)
        .Operation(session => session.RequestProgressAsync()).OnThread(1)
        .WithMaxCalls(before: 2, perThread: 2, after: 0)
        .CheckInvariantAsync(session => session.AssertCaughtUp());

    [Simulated(Executions = 70)]
    public Task The_limit_of_streams_holds() => Concurrently.Test(CreateMemberForOneStream)
        .Operation(OpenStream)
        .Operation(member => member.Channel.Break()).OnThread(1)
        .WithMaxCalls(before: 1, perThread: 2, after: 0)
        .Finally(OpenStream)
        .Finally(AssertOneStream)
        .CheckInvariantAsync(member => member.Store.Streams.Count <= 1);

    private static Core.WatchStream AssertOneStream(ConnectedMember member) => Assert.Single(member.Store.Streams);

    private static ConnectedMember CreateMemberForOneStream() => new(limits: new ServerLimits { WatchStreamsMax = 1 });

    private static AsyncDuplexStreamingCall<WatchRequest, WatchResponse> OpenStream(ConnectedMember member) =>
        new Watch.WatchClient(member.Channel).Watch();

    /// <summary>A stream with two watches of one key. The first watch can be canceled.</summary>
    private sealed class Session : IDisposable
    {
        private const long FirstId = 1;
        private static readonly Model.Blob Key = Model.Blob.Utf8("a");

        private readonly ConnectedMember _member = new();
        private readonly AsyncDuplexStreamingCall<WatchRequest, WatchResponse> _call;
        private readonly HistoryRecorder _history = new(TimeProvider.System);
        private readonly Dictionary<long, WatchRecord> _watches = [];
        private readonly Task _reading;
        private volatile bool _isFirstCanceled;
        private volatile bool _awaitsProgress;

        public Session()
        {
            Put();
            _call = OpenStream(_member);
            _reading = ReadAsync();
            CreateAsync(start: 0).Wait();
            CreateAsync(start: 2).Wait();
        }

        public void Put()
        {
            var call = Record(() => _history.Invoke(client: 0, new Model.PutRequest(Key, Model.Blob.Utf8("x"))));
            var revision = _member.Store.Put(new("a", "x")).Value.Revision;
            lock (_history)
            {
                _history.Return(call, Sim.Harness.Outcome.Ok(new Model.PutResponse(revision, PrevKv: null)));
            }
        }

        public Task CreateAsync(long start)
        {
            var request = new WatchCreateRequest
            {
                Key = ByteString.CopyFromUtf8("a"),
                WatchId = Record(() => FirstId + _watches.Count),
                StartRevision = start,
                ProgressNotify = true,
            };
            Record(() => _watches[request.WatchId] = _history.StartWatch(client: 1, request.ToModel()));
            return _call.RequestStream.WriteAsync(new WatchRequest { CreateRequest = request });
        }

        public Task CancelFirstAsync()
        {
            _isFirstCanceled = true;
            return _call.RequestStream.WriteAsync(new WatchRequest { CancelRequest = new() { WatchId = FirstId } });
        }

        public Task RequestProgressAsync()
        {
            _awaitsProgress = true;
            return _call.RequestStream.WriteAsync(new WatchRequest { ProgressRequest = new() });
        }

        public void AssertCaughtUp()
        {
            Assert.False(_reading.IsCompleted, $"The stream has ended. {_reading.Exception?.InnerException}");
            Assert.False(_awaitsProgress, "A progress request was lost.");
            Assert.Equal(_isFirstCanceled, !_watches[FirstId].IsLive);
            Assert.All(_watches.Values, watch => Assert.IsType<WatchCreated>(watch.Items.ElementAtOrDefault(0)));
            var history = _history.Finish(_member.Store.CurrentRevision, converged: true);
            Assert.Empty(new HistoryOracle().Judge(history).Violations);
        }

        public void Dispose() => _member.Dispose();

        private T Record<T>(Func<T> record)
        {
            lock (_history)
            {
                return record();
            }
        }

        /// <summary>The progress of the stream belongs to each watch that exists at that time.</summary>
        private void Record(WatchResponse response)
        {
            lock (_history)
            {
                if (response is { Canceled: true, WatchId: FirstId } && _isFirstCanceled)
                {
                    _history.Closed(_watches[FirstId]);
                    return;
                }

                var receivers = response.WatchId == Model.WatchResponse.NoWatchId
                    ? _watches.Values.Where(watch => watch is { IsLive: true, Items.Count: > 0 })
                    : [_watches[response.WatchId]];
                receivers.ToList().ForEach(watch => _history.Add(watch, response.ToModel()));
            }
        }

        private async Task ReadAsync()
        {
            await foreach (var response in _call.ResponseStream.ReadAllAsync())
            {
                Record(response);
                if (response.IsProgressNotify)
                {
                    _awaitsProgress = false;
                }
            }
        }
    }
}
