using Vigil.Client;
using Vigil.Client.Merging;
using Vigil.Seams;

namespace Vigil.Properties.Threads.Clients;

/// <summary>Consumers join and leave shared watches atomically, so a range never gets two server watches.</summary>
[SharesWorker]
public sealed class WatchHubTests
{
    [Simulated(Executions = 60)]
    public Task Joining_and_leaving_are_linearizable() => Concurrently.Test(() => new IdleHub())
        .Operation(hub => hub.JoinOrLeave(0)).OnThread(1)
        .Operation(hub => hub.JoinOrLeave(1)).OnThread(2)
        .Operation(hub => hub.Hub.Count)
        .Operation(hub => hub.Hub.DisposeAsync().AsTask().IsCompleted, "DisposesAtOnce")
        .Finally(hub => hub.Hub.Count)
        .WithMaxCalls(before: 1, after: 0)
        .CheckAsync();

    /// <summary>A hub whose shared watches never run, so that only the operations change its state.</summary>
    private sealed class IdleHub : ISpawner
    {
        private readonly (SharedWatch Watch, Subscription Subscription)?[] _joined = [null, null];

        public IdleHub() => Hub = new WatchHub(new RevisionLog().Open, new VigilClientOptions(), this);

        public WatchHub Hub { get; }

        public Task Spawn(string name, Func<Task> body) => new TaskCompletionSource().Task;

        /// <summary>Returns whether the consumer is subscribed afterward.</summary>
        public bool JoinOrLeave(int consumer)
        {
            if (_joined[consumer] is var (watch, subscription))
            {
                watch.Leave(subscription);
                _joined[consumer] = null;
                return false;
            }

            var all = ClientWatchOptions.For(KeySelector.All);
            _joined[consumer] = Hub.TryJoin(all, next: 2) ?? Hub.JoinOrBegin(all, next: 2);
            return _joined[consumer] is not null;
        }
    }
}
