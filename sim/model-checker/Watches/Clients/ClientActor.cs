using Google.Protobuf;
using Vigil.Api;
using Vigil.Client;
using Vigil.Seams;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using static Vigil.Sim.Harness.Violations;

namespace Vigil.Sim.ModelChecker;

/// <summary>What the rest of the system can see of the client.</summary>
/// <param name="Calls">The open calls.</param>
/// <param name="BusyConsumers">The consumers that have a response, and have not asked for the next response.</param>
/// <param name="Timers">The number of pending timers of backoffs.</param>
/// <param name="Checks">The number of pending timers of periodic checks.</param>
/// <param name="Situations">The situations that its shared watches have been in.</param>
internal sealed record ClientView(
    CallView[] Calls, int[] BusyConsumers, int Timers, int Checks, Situations Situations);

/// <summary>The real <see cref="VigilClient"/> and its consumers. After each input, it runs until it is idle.</summary>
internal sealed class ClientActor : Actor<ClientAction, ClientOutput, ClientView>, IWatchObserver
{
    /// <summary>Longer than any timer of the periodic check, even without its random half.</summary>
    private static readonly TimeSpan Backoff = TimeSpan.FromHours(1);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(10);

    private readonly ClientScope _scope;
    private readonly MessageTable _messages;
    private readonly ClientCalls _calls;
    private readonly VigilClient _client;
    private readonly StepContext _context = new();
    private readonly StateClock _clock = new();
    private readonly StateClock _checks = new();
    private readonly MemoryCursorStore? _cursors;
    private readonly Consumer?[] _consumers;

    /// <summary>Creates a client without watches.</summary>
    public ClientActor(ClientScope scope, MessageTable messages)
    {
        (_scope, _messages) = (scope, messages);
        _consumers = new Consumer?[scope.Consumers.Length];
        _cursors = scope.Crashes > 0 ? new MemoryCursorStore() : null;
        _calls = new ClientCalls(
            onSent: (call, request) =>
                Outputs?.Add(new(ClientOutputKind.Sent, call.Index, _messages.NumberOf(request), call.Member)),
            onClosed: call => Outputs?.Add(new(ClientOutputKind.Closed, call.Index, Member: call.Member)));
        var options = new VigilClientOptions
        {
            RequestTimeout = Timeout.InfiniteTimeSpan,
            MergeWatches = scope.MergeWatches,
            SharedEventsMax = 1,

            // The client counts failures only while its pauses grow.
            BackoffMin = Backoff,
            BackoffMax = Backoff,
            WatchCheckInterval = scope.Checks > 0 ? CheckInterval : Timeout.InfiniteTimeSpan,
        };
        var endpoints = Array.ConvertAll(scope.Endpoints, _calls.ConnectTo);
        _client = new VigilClient(endpoints, options, new TwoClocks(_clock, _checks), StateClock.NoJitter, _context);
    }

    /// <inheritdoc/>
    public override void Apply(ClientAction input) => _context.RunUntilIdle(() => Begin(input));

    /// <inheritdoc/>
    public override ClientView Inspect()
    {
        var calls = _calls.List();
        Require(
            Array.Exists(_consumers, static consumer => consumer is not null)
            || (calls.Length == 0 && _clock.PendingTimers + _checks.PendingTimers == 0 && _context.IsFinished),
            Law.NoLeak,
            "A client without watches still has a call, a timer or a task.");
        var busy = Enumerable.Range(0, _consumers.Length).Where(index => _consumers[index] is { IsPulling: false });
        var (joined, tooSlow) = _client.Shared;
        var situations = (joined > 0 ? Situations.SharedWatch : Situations.None)
            | (tooSlow > 0 ? Situations.SlowConsumer : Situations.None);
        return new ClientView(calls, [.. busy], _clock.PendingTimers, _checks.PendingTimers, situations);
    }

    /// <remarks>The request on the new stream shows where the watch resumes.</remarks>
    void IWatchObserver.Reconnected(int attempt, long fromRevision)
    {
    }

    void IWatchObserver.Disbelieved(long headerRevision, IReadOnlyList<Event> events) =>
        throw Violated(Law.Unique, "The client drops an event that the member has repeated.");

    void IWatchObserver.DisbelievedProgress(long revision) =>
        throw Violated(Law.Bookmarkable, $"The client drops outdated progress at {revision}.");

    private void Begin(ClientAction input)
    {
        switch (input.Kind)
        {
            case ClientActionKind.Deliver:
                _calls.Deliver(input.Target, _messages[input.Argument]);
                break;
            case ClientActionKind.Break:
                _calls.Break(input.Target);
                break;
            case ClientActionKind.FireTimer:
                _clock.Fire(input.Target);
                break;
            case ClientActionKind.PeriodicCheck:
                _checks.Fire(input.Target);
                break;
            case ClientActionKind.Watch:
                _context.Track(WatchAsync(input.Target, input.Argument));
                break;
            default:
                var consumer = _consumers[input.Target] ?? throw Invariant.Unreachable("The consumer has no watch.");
                _context.Track(RunConsumerAsync(input.Kind, consumer));
                break;
        }
    }

    private Task RunConsumerAsync(ClientActionKind kind, Consumer consumer) => kind switch
    {
        ClientActionKind.Pull => PullAsync(consumer),
        ClientActionKind.RequestProgress => consumer.Handle.RequestProgressAsync(),
        ClientActionKind.Cancel => CancelAsync(consumer),
        ClientActionKind.Crash => RestartAsync(consumer),
        _ => throw new ArgumentOutOfRangeException(nameof(kind)),
    };

    private Task WatchAsync(int index, int start)
    {
        var options = _scope.Consumers[index].ToClient() with
        {
            StartRevision = start,
            CreatedNotify = start == 0,
            Resync = _scope.Resync,
            CursorStore = _cursors,
            CursorName = $"{index}",
            RequireLeader = false,
        };
        var cancellation = _scope.Cancellations > 0 ? new CancellationTokenSource() : null;
        var handle = _client.Watch(options, observer: this, cancellation?.Token ?? CancellationToken.None);
        return PullAsync(_consumers[index] = new Consumer(index, start, handle, cancellation));
    }

    private async Task PullAsync(Consumer consumer)
    {
        consumer.IsPulling = true;
        try
        {
            Require(await consumer.Responses.MoveNextAsync(), Law.InTime, "A watch ends that nobody has canceled.");
            consumer.IsPulling = false;
            var received = (IMessage?)consumer.Responses.Current.Snapshot ?? consumer.Responses.Current;
            Outputs?.Add(new(ClientOutputKind.Received, consumer.Index, _messages.NumberOf(received)));
        }
        catch (WatchCompactedException error)
        {
            Outputs?.Add(error is StoreResetException
                ? new(ClientOutputKind.WasReset, consumer.Index)
                : new(ClientOutputKind.Compacted, consumer.Index, _messages.NumberOf(error.Response)));
            await EndAsync(consumer);
        }
        catch (OperationCanceledException) when (consumer.Cancellation is { IsCancellationRequested: true })
        {
            await EndAsync(consumer);
        }
    }

    private Task CancelAsync(Consumer consumer)
    {
        var wasPulling = consumer.IsPulling;
        _consumers[consumer.Index] = null;
        consumer.Cancellation?.Cancel();
        return wasPulling ? Task.CompletedTask : EndAsync(consumer);
    }

    private async Task RestartAsync(Consumer consumer)
    {
        await EndAsync(consumer);
        _context.Track(WatchAsync(consumer.Index, consumer.Start));
    }

    private Task EndAsync(Consumer consumer)
    {
        _consumers[consumer.Index] = null;
        return consumer.Responses.DisposeAsync().AsTask();
    }

    /// <summary>Separates the timers of the periodic check, which would keep the system from coming to rest.</summary>
    private sealed class TwoClocks(StateClock backoffs, StateClock checks) : TimeProvider
    {
        public override long TimestampFrequency => backoffs.TimestampFrequency;

        public override long GetTimestamp() => backoffs.GetTimestamp();

        public override DateTimeOffset GetUtcNow() => backoffs.GetUtcNow();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            (dueTime > TimeSpan.Zero && dueTime <= CheckInterval ? checks : backoffs)
                .CreateTimer(callback, state, dueTime, period);
    }

    private sealed record Consumer(int Index, int Start, WatchHandle Handle, CancellationTokenSource? Cancellation)
    {
        public IAsyncEnumerator<WatchResponse> Responses { get; } = Handle.GetAsyncEnumerator();

        public bool IsPulling { get; set; }
    }
}
