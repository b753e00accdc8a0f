using Grpc.Core;
using Vigil.Api;

namespace Vigil.Sim.Suites;

/// <summary>Serves watches from the history, with responses that are split, delayed, fragmented or missing.</summary>
internal sealed class FakeWatches(
    FakeHistory history, ResponseFaults trouble, Func<string, int, int> below) : Watch.WatchBase
{
    /// <summary>The watch ID in responses to progress requests.</summary>
    private const long AllWatches = -1;

    /// <summary>
    /// The first number for split responses, chosen so that all numbers take the same number of bytes.
    /// </summary>
    private const ulong FirstSplit = 1UL << 40;

    /// <summary>The total size of each split response, by number.</summary>
    private readonly List<long> _split = [];

    /// <summary>The largest total size of a split response in bytes; 0 when none was split.</summary>
    public long MaxSplitBytes => _split.DefaultIfEmpty(0).Max();

    /// <summary>
    /// The total size of a split response, identified by the number in its header; 0 for one that was not split.
    /// </summary>
    public long BytesOf(WatchResponse response) =>
        response.Header.ClusterId == 0 ? 0 : _split[(int)(response.Header.ClusterId - FirstSplit)];

    /// <inheritdoc/>
    public override async Task Watch(
        IAsyncStreamReader<WatchRequest> requests,
        IServerStreamWriter<WatchResponse> responses,
        ServerCallContext context)
    {
        if (!await requests.MoveNext(context.CancellationToken) || requests.Current.CreateRequest is not { } watch)
        {
            return;
        }

        await trouble.InjectAsync(context, isWatch: true);
        var next = watch.StartRevision == 0 ? history.Revision + 1 : watch.StartRevision;
        await responses.WriteAsync(
            new WatchResponse { Header = HeaderOf(history.Revision), Created = true }, context.CancellationToken);
        if (next < history.Model.CompactRevision)
        {
            await responses.WriteAsync(
                new WatchResponse
                {
                    Header = HeaderOf(history.Revision),
                    Canceled = true,
                    CompactRevision = history.Model.CompactRevision,
                },
                context.CancellationToken);
            return;
        }

        var asked = 0;
        var hasLeft = false;
        var bell = new TaskCompletionSource();
        history.Changed += Ring;
        try
        {
            var reading = ReadAsync();
            while (!hasLeft)
            {
                var wake = bell.Task;
                if (watch.StartRevision is 0 or > 2 && trouble.Repeats())
                {
                    // Resend events that the client already has or never wanted: their revisions were sent before, or
                    // are below the start revision.
                    await responses.WriteAsync(
                        new WatchResponse { Header = HeaderOf(1) }, context.CancellationToken);
                    next = Math.Max(1, next - 1 - below("again", 3));
                }

                if (next <= history.Revision)
                {
                    var last = Math.Min(history.Revision, next + below("revisions", 3));
                    await trouble.InjectAsync(context, isWatch: true);
                    if (history.Read(watch, next, last).ToList() is { Count: > 0 } events)
                    {
                        await SendAsync(responses, watch, events, context);
                    }

                    next = last + 1;
                    await trouble.InjectAsync(context, isWatch: true);
                    if (trouble.Cancels() is { } reason)
                    {
                        await responses.WriteAsync(
                            new WatchResponse
                            {
                                Header = HeaderOf(history.Revision),
                                Canceled = true,
                                CancelReason = reason,
                            },
                            context.CancellationToken);
                        return;
                    }
                }
                else if (asked > 0)
                {
                    asked--;
                    await responses.WriteAsync(
                        new WatchResponse { Header = HeaderOf(history.Revision), WatchId = AllWatches },
                        context.CancellationToken);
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
                    asked += requests.Current.ProgressRequest is null ? 0 : 1;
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

    private async Task SendAsync(
        IServerStreamWriter<WatchResponse> responses,
        WatchCreateRequest watch,
        List<Event> events,
        ServerCallContext context)
    {
        if (!watch.Fragment || events.Count < 2 || below("fragments", 2) == 0)
        {
            await responses.WriteAsync(ResponseOf(events), context.CancellationToken);
            return;
        }

        var parts = events.Select(change => ResponseOf([change])).ToList();
        foreach (var part in parts)
        {
            part.Header.ClusterId = FirstSplit + (ulong)_split.Count;
            part.Fragment = part != parts[^1];
        }

        _split.Add(parts.Sum(static part => part.CalculateSize()));
        foreach (var part in parts)
        {
            await responses.WriteAsync(part, context.CancellationToken);
            await trouble.InjectAsync(context, isWatch: true);
        }
    }

    private WatchResponse ResponseOf(IEnumerable<Event> events) =>
        new() { Header = HeaderOf(history.Revision), Events = { events } };

    private static ResponseHeader HeaderOf(long revision) => new() { Revision = revision };
}
