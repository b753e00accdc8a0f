using System.Collections.Concurrent;
using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Properties.Threads.Clients;
using Vigil.Server;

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
        private readonly Dictionary<long, long> _delivered = [];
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
            Assert.Equal(_starts.Count - (_isFirstCanceled ? 1 : 0), _delivered.Count);
            Assert.All(_delivered.Values, revision => Assert.Equal(_member.Store.CurrentRevision, revision));
        }

        public void Dispose() => _member.Dispose();

        private async Task ReadAsync()
        {
            await foreach (var response in _call.ResponseStream.ReadAllAsync())
            {
                var (id, revision) = (response.WatchId, response.Header.Revision);
                if (response.Created)
                {
                    _delivered.Add(id, _starts[id] > 0 ? _starts[id] - 1 : revision);
                }
                else if (response.Canceled)
                {
                    Assert.True(_delivered.Remove(id), "A watch was canceled twice.");
                }
                else if (response.IsProgressNotify)
                {
                    Assert.All(_delivered.Values, delivered => Assert.InRange(revision, 0, delivered));
                    _awaitsProgress = false;
                }

                Assert.All(response.Events, change => Assert.Equal(++_delivered[id], change.Kv.ModRevision));
            }
        }
    }
}
