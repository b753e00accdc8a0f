using Grpc.Core;
using Vigil.Api;

namespace Vigil.Sim.Suites;

/// <summary>Serves watches from the history, with responses that are split, delayed, fragmented or missing.</summary>
internal sealed class FakeWatches(
    FakeHistory history, ResponseFaults trouble, Func<string, int, int> below) : Watch.WatchBase
{
    /// <summary>The watch ID in responses to progress requests, and to rejected creations.</summary>
    private const long AllWatches = -1;

    /// <summary>The member ID that marks the header of a split response.</summary>
    private const ulong Split = 1;

    /// <summary>The size in bytes of the largest revision in a split response; 0 when none was split.</summary>
    public long MaxSplitBytes { get; private set; }

    /// <summary>The size of the largest revision in a response; 0 if the response was not split.</summary>
    public static long SplitBytesOf(WatchResponse response) =>
        response.Header.MemberId == Split ? LargestRevisionOf(response.Events) : 0;

    /// <inheritdoc/>
    public override async Task Watch(
        IAsyncStreamReader<WatchRequest> requests,
        IServerStreamWriter<WatchResponse> responses,
        ServerCallContext context)
    {
        var stream = new Stream(responses, context);
        var unserved = new Queue<WatchRequest>();
        var (asked, hasLeft) = (0, false);
        var bell = new TaskCompletionSource();
        history.Changed += Ring;
        var reading = ReadAsync();
        try
        {
            while (!hasLeft)
            {
                var wake = bell.Task;
                if (unserved.TryDequeue(out var request))
                {
                    asked += request.ProgressRequest is null ? 0 : 1;
                    await ServeAsync(stream, request);
                }
                else if (stream.Watchers.FindAll(watcher => watcher.Next <= history.Revision) is [_, ..] behind)
                {
                    await AdvanceAsync(stream, behind[below("watcher", behind.Count)]);
                }
                else if (asked > 0)
                {
                    asked--;
                    await stream.SendAsync(ResponseOf(AllWatches));
                }
                else if (trouble.EndsStream())
                {
                    return;
                }
                else
                {
                    await wake;
                }
            }

            await reading;
        }
        finally
        {
            history.Changed -= Ring;

            // If a write has failed, the call ends with that error, and the reader's error adds nothing.
            _ = reading.ContinueWith(
                static read => read.Exception,
                CancellationToken.None,
                TaskContinuationOptions.OnlyOnFaulted | TaskContinuationOptions.ExecuteSynchronously,
                TaskScheduler.Default);
        }

        void Ring()
        {
            var rung = bell;
            bell = new TaskCompletionSource();
            rung.SetResult();
        }

        async Task ReadAsync()
        {
            try
            {
                while (await requests.MoveNext(context.CancellationToken))
                {
                    unserved.Enqueue(requests.Current);
                    Ring();
                }
            }
            finally
            {
                // Must be set before the notification, because waiting tasks continue immediately.
                hasLeft = true;
                Ring();
            }
        }
    }

    private static long LargestRevisionOf(IEnumerable<Event> events) => events
        .GroupBy(static change => change.Kv.ModRevision)
        .Max(static revision => revision.Sum(static change => change.CalculateSize()));

    private async Task ServeAsync(Stream stream, WatchRequest request)
    {
        if (request.CreateRequest is { } create)
        {
            await trouble.InjectAsync(stream.Context, isWatch: true);
            if (trouble.Cancels() is { } reason)
            {
                var rejection = new WatchResponse(ResponseOf(AllWatches)) { Created = true, Canceled = true };
                rejection.CancelReason = reason;
                await stream.SendAsync(rejection);
                return;
            }

            var watcher = new Watcher(stream.NextId++, create)
            {
                Next = create.StartRevision == 0 ? history.Revision + 1 : create.StartRevision,
            };
            stream.Watchers.Add(watcher);
            await stream.SendAsync(new WatchResponse(ResponseOf(watcher.Id)) { Created = true });
            if (watcher.Next < history.Model.CompactRevision)
            {
                await CancelAsync(stream, watcher, compacted: history.Model.CompactRevision);
                return;
            }

            await MaybeRepeatAsync(stream, watcher);
        }
        else if (stream.Watchers.Find(watcher => watcher.Id == request.CancelRequest?.WatchId) is { } canceled)
        {
            await CancelAsync(stream, canceled);
        }
    }

    private async Task AdvanceAsync(Stream stream, Watcher watcher)
    {
        var last = Math.Min(history.Revision, watcher.Next + below("revisions", 3));
        await trouble.InjectAsync(stream.Context, isWatch: true);
        if (history.Read(watcher.Request, watcher.Next, last).ToList() is { Count: > 0 } events)
        {
            await SendAsync(stream, watcher, events);
        }

        watcher.Next = last + 1;
        await trouble.InjectAsync(stream.Context, isWatch: true);
        var reason = trouble.Cancels();
        await (reason is null ? MaybeRepeatAsync(stream, watcher) : CancelAsync(stream, watcher, reason));
    }

    /// <summary>
    /// Resends events that the client already has or never wanted: their revisions were sent before, or are below the
    /// start revision.
    /// </summary>
    private async Task MaybeRepeatAsync(Stream stream, Watcher watcher)
    {
        if (watcher.Request.StartRevision is 0 or > 2 && trouble.Repeats())
        {
            await stream.SendAsync(new WatchResponse { Header = new() { Revision = 1 }, WatchId = watcher.Id });
            watcher.Next = Math.Max(1, watcher.Next - 1 - below("again", 3));
        }
    }

    private Task CancelAsync(Stream stream, Watcher watcher, string reason = "", long compacted = 0)
    {
        stream.Watchers.Remove(watcher);
        return stream.SendAsync(new WatchResponse(ResponseOf(watcher.Id))
        {
            Canceled = true,
            CancelReason = reason,
            CompactRevision = compacted,
        });
    }

    private async Task SendAsync(Stream stream, Watcher watcher, List<Event> events)
    {
        if (!watcher.Request.Fragment || events.Count < 2 || below("fragments", 2) == 0)
        {
            await stream.SendAsync(ResponseOf(watcher.Id, events));
            return;
        }

        MaxSplitBytes = Math.Max(MaxSplitBytes, LargestRevisionOf(events));
        var parts = events.Chunk(1 + below("fragment events", events.Count - 1))
            .Select(part => ResponseOf(watcher.Id, part)).ToList();
        foreach (var part in parts)
        {
            part.Header.MemberId = Split;
            part.Fragment = part != parts[^1];
            await stream.SendAsync(part);
            await trouble.InjectAsync(stream.Context, isWatch: true);
        }
    }

    private WatchResponse ResponseOf(long watchId, params IEnumerable<Event> events) =>
        new() { Header = new ResponseHeader { Revision = history.Revision }, WatchId = watchId, Events = { events } };

    private sealed record Watcher(long Id, WatchCreateRequest Request)
    {
        /// <summary>The first revision that was not sent.</summary>
        public long Next { get; set; }
    }

    private sealed record Stream(IServerStreamWriter<WatchResponse> Responses, ServerCallContext Context)
    {
        public List<Watcher> Watchers { get; } = [];

        public long NextId { get; set; }

        public Task SendAsync(WatchResponse response) => Responses.WriteAsync(response, Context.CancellationToken);
    }
}
