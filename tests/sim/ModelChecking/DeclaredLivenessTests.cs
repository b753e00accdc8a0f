using System.Threading.Channels;
using Vigil.Sim.Testing;
using Xunit;

namespace Vigil.Tests.Sim.ModelChecking;

/// <summary>The public state search fails code that gets stuck, and passes code that only waits.</summary>
public sealed class DeclaredLivenessTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Actions_that_lock_in_opposite_orders_deadlock(bool hasHeartbeat)
    {
        Assert.True(Transfers(second: 0).Run().IsComplete);
        var message = Replayed(Transfers(second: 1));

        Assert.StartsWith("Deadlock: ", message, StringComparison.Ordinal);
        Assert.Contains(
            "\"b\" waits in Locks.TakeBothAsync for SemaphoreSlim.WaitAsync", message, StringComparison.Ordinal);

        StateSearch Transfers(int second) => StateSearch.Of(world => new Locks(world, hasHeartbeat))
            .Action("a", locks => locks.TakeBothAsync(first: 0)).AtMost(1)
            .Action("b", locks => locks.TakeBothAsync(second)).AtMost(1);
    }

    [Fact]
    public void Background_tasks_that_lock_in_opposite_orders_deadlock() => Assert.Contains(
        "is never released",
        Replayed(StateSearch.Of(world =>
        {
            var locks = new Locks(world, hasHeartbeat: false);
            world.Spawn("a", () => locks.TakeBothAsync(first: 0));
            world.Spawn("b", () => locks.TakeBothAsync(first: 1));
            return locks;
        })),
        StringComparison.Ordinal);

    [Fact]
    public void An_idle_consumer_is_no_deadlock_in_the_background_or_if_it_is_declared()
    {
        var search = StateSearch.Of(world => new Mailbox(world))
            .Action("post", mailbox => mailbox.Post()).AtMost(1)
            .Action("take", mailbox => mailbox.TakeAsync());

        Assert.True(search.AtMost(1).Run().IsComplete);
        Assert.Contains("MayWait", Replayed(search.AtMost(2)), StringComparison.Ordinal);
        Assert.True(search.AtMost(2).MayWait().Run().IsComplete);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Workers_that_can_give_way_to_each_other_forever_are_a_livelock(bool pauses)
    {
        var search = StateSearch.Of(world => new Flags(world, pauses))
            .Action("a", flags => flags.GiveWayAsync(0)).AtMost(1)
            .Action("b", flags => flags.GiveWayAsync(1)).AtMost(1);

        Assert.Contains("can repeat forever", Replayed(search.Eventually("done", IsDone)), StringComparison.Ordinal);
        Assert.Contains("can repeat forever", Replayed(search.AtRest("done", IsDone)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_spin_lock_and_polling_pass(bool pauses) => StateSearch.Of(world => new Flags(world, pauses))
        .Action("enter", flags => flags.SpinAsync()).AtMost(3)
        .Eventually("done", IsDone)
        .AtRest("done", IsDone)
        .Check();

    [Fact]
    public void Retries_after_timeouts_and_faults_pass() => StateSearch.Of(world => new Flags(world, pauses: true))
        .Action("call", flags => flags.RetryAsync()).AtMost(1)
        .FairAction("respond", flags => flags.Call!.SetResult(true)).When(IsCalling)
        .Action("reject", flags => flags.Call!.SetResult(false)).When(IsCalling)
        .Eventually("done", IsDone)
        .Check();

    private static bool IsDone(Flags flags) => flags.Busy == 0;

    private static bool IsCalling(Flags flags) => flags.Call is { Task.IsCompleted: false };

    /// <summary>Returns the message of a search's failure, after checking that its schedule replays.</summary>
    private static string Replayed(StateSearch search)
    {
        var failure = search.Run().Failure!;
        Assert.Equal(failure.Message, search.Replay(failure.Schedule).Failure?.Message);
        return failure.Message;
    }

    private sealed class Locks
    {
        private readonly SemaphoreSlim[] _locks = [new(1), new(1)];

        public Locks(StateWorld world, bool hasHeartbeat) => world.Spawn("heartbeat", async () =>
        {
            while (hasHeartbeat)
            {
                await Task.Delay(Second, world.Clock);
            }
        });

        public async Task TakeBothAsync(int first)
        {
            await _locks[first].WaitAsync();
            await Task.Yield();
            await _locks[1 - first].WaitAsync();
            Array.ForEach(_locks, held => held.Release());
        }
    }

    private sealed class Mailbox
    {
        private readonly Channel<int> _items = Channel.CreateUnbounded<int>();
        private readonly SemaphoreSlim _signal = new(0);

        public Mailbox(StateWorld world) => world.Spawn("count", async () =>
        {
            while (true)
            {
                await _signal.WaitAsync();
                _items.Writer.TryWrite(1);
            }
        });

        public void Post() => _signal.Release();

        public async Task TakeAsync() => await _items.Reader.ReadAsync();
    }

    private sealed class Flags(StateWorld world, bool pauses)
    {
        private readonly bool[] _isRaised = new bool[2];

        public int Busy { get; private set; }

        public TaskCompletionSource<bool>? Call { get; private set; }

        public async Task GiveWayAsync(int own)
        {
            for (Busy++; ; await PauseAsync())
            {
                _isRaised[own] = true;
                await Task.Yield();
                var isAlone = !_isRaised[1 - own];
                await Task.Yield();
                _isRaised[own] = false;
                if (isAlone)
                {
                    Busy--;
                    return;
                }
            }
        }

        public async Task SpinAsync()
        {
            for (Busy++; _isRaised[0];)
            {
                await PauseAsync();
            }

            _isRaised[0] = true;
            await Task.Delay(Second, world.Clock);
            (_isRaised[0], Busy) = (false, Busy - 1);
        }

        public async Task RetryAsync()
        {
            for (Busy++; !await TryCallAsync();)
            {
                await PauseAsync();
            }

            Busy--;
        }

        private async Task<bool> TryCallAsync()
        {
            try
            {
                return await (Call = new()).Task.WaitAsync(Second, world.Clock);
            }
            catch (TimeoutException)
            {
                Call = null;
                return false;
            }
        }

        private async Task PauseAsync()
        {
            if (pauses)
            {
                await Task.Delay(Second, world.Clock);
                return;
            }

            await Task.Yield();
        }
    }
}
