using System.Collections.Concurrent;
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

        private readonly ConnectedMember _member = new();
        private readonly AsyncDuplexStreamingCall<WatchRequest, WatchResponse> _call;
        private readonly ConcurrentDictionary<long, long> _starts = [];
        private readonly List<WatchResponse> _responses = [];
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

        public void Put() => _member.Store.Put(new("a", "x"));

        public Task CreateAsync(long start)
        {
            var request = new WatchCreateRequest
            {
                Key = ByteString.CopyFromUtf8("a"),
                WatchId = FirstId + _starts.Count,
                StartRevision = start,
                ProgressNotify = true,
            };
            _starts[request.WatchId] = start;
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
            var store = PutHistory.Of(_member.Store.CurrentRevision);
            foreach (var (id, start) in _starts)
            {
                // The progress of the stream belongs to each watch that exists at that time.
                var own = _responses.Where(one => one.WatchId == id).ToList();
                var isCanceled = id == FirstId && _isFirstCanceled;
                Assert.True(own is [{ Created: true }, ..] && own[^1].Canceled == isCanceled, $"Watch {id} is wrong.");
                var responses = _responses
                    .Where(one => one.WatchId == id || one.WatchId == Model.WatchResponse.NoWatchId)
                    .SkipWhile(one => !ReferenceEquals(one, own[0]))
                    .TakeWhile(one => !(isCanceled && ReferenceEquals(one, own[^1])));
                var watch = store.Check(start, responses.Select(WatchMapping.ToModel));
                _ = isCanceled ? watch : watch.Idle(store);
            }

            Assert.All(_responses, one => Assert.InRange(one.WatchId, Model.WatchResponse.NoWatchId, _starts.Count));
        }

        public void Dispose() => _member.Dispose();

        private async Task ReadAsync()
        {
            await foreach (var response in _call.ResponseStream.ReadAllAsync())
            {
                _responses.Add(response);
                if (response.IsProgressNotify)
                {
                    _awaitsProgress = false;
                }
            }
        }
    }
}
