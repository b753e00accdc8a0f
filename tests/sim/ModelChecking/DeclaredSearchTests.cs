using System.Threading.Channels;
using Vigil.Sim.Testing;
using Xunit;

namespace Vigil.Tests.Sim.ModelChecking;

/// <summary>The public state search, on small async classes.</summary>
[Trait("Category", "Slow")]
public sealed class DeclaredSearchTests
{
    [Fact]
    public void No_sale_is_lost_or_made_twice() => StateSearch.Of(() => new Shop(stock: 2))
        .Action("restock", shop => shop.Restock()).AtMost(1)
        .Action("buy", shop => shop.BuyAsync()).AtMost(3)
        .Always("the stock is not negative", shop => shop.Stock >= 0)
        .Sometimes("sold out", shop => shop.Stock == 0)
        .AtRest("no buyer waits", shop => shop.Buyers == 0)
        .Check();

    [Fact]
    public void A_race_between_awaits_has_a_shortest_path_that_replays()
    {
        var search = StateSearch.Of(() => new Shop(stock: 1, checksEarly: true))
            .Action("buy", shop => shop.BuyAsync()).AtMost(3)
            .Always("stock", shop => shop.Stock >= 0);

        var failure = search.Run().Failure!;
        var replay = search.Replay(SimulationSchedule.Read(failure.Schedule.Write()));

        Assert.StartsWith("stock: ", failure.Message, StringComparison.Ordinal);
        Assert.Equal(4, failure.Story.Count(line => line.Contains("search: ", StringComparison.Ordinal)));
        Assert.Equal((true, failure.Message), (replay.IsExact, replay.Failure?.Message));
    }

    [Fact]
    public void A_step_must_not_change_a_static_field()
    {
        var search = StateSearch.Of(() => new Account())
            .Action("fail a login", account => account.FailLogin())
            .Always("the account is open", account => !account.IsLocked);
        var options = new StateSearchOptions { Workers = 1 };

        Assert.Contains("Account.s_failures = 1", search.Run(options).Incomplete, StringComparison.Ordinal);
        Assert.Null(search.Ignore<Account>("s_failures").Run(options).Incomplete);
    }

    [Fact]
    public void A_step_can_read_a_captured_variable_but_must_not_change_it()
    {
        List<int> sizes = [1];
        var search = StateSearch.Of(() => new Shop(sizes[0])).Action("buy", shop => shop.BuyAsync()).AtMost(1);
        var options = new StateSearchOptions { Workers = 1 };

        Assert.Null(search.Run(options).Incomplete);
        var changing = search.Action("count", shop => sizes.Add(shop.Stock)).AtMost(1);
        Assert.Contains("sizes = [1, ", changing.Run(options).Incomplete, StringComparison.Ordinal);
    }

    [Fact]
    public void A_situation_that_never_occurs_makes_the_search_incomplete()
    {
        var search = StateSearch.Of(() => new Shop(stock: 2))
            .Action("buy", shop => shop.BuyAsync()).AtMost(1)
            .Sometimes("sold out", shop => shop.Stock == 0);

        var incomplete = Assert.Throws<InvalidOperationException>(() => search.Check());

        Assert.Contains("sold out", incomplete.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(0, false)]
    public void A_loop_with_a_timer_must_be_able_to_reach_its_goal(int step, bool holds)
    {
        var search = StateSearch.Of(world => new Poller(world, step))
            .Action("add", poller => poller.Add()).AtMost(2)
            .Eventually("drained", poller => poller.Pending == 0);

        Assert.Equal(holds, search.Run().IsComplete);
    }

    /// <summary>The thread pool unlinks the wait before or after its state is hashed.</summary>
    [Fact]
    public void A_canceled_wait_for_a_channel_has_the_same_states_in_each_search()
    {
        var search = StateSearch.Of(world => new Reader(world))
            .Action("write", reader => reader.Write()).AtMost(2)
            .Action("cancel", reader => reader.Cancel()).AtMost(1)
            .Sometimes("canceled", reader => reader.WasCanceled);

        var results = Enumerable.Range(0, 100).Select(_ => search.Run()).ToList();

        Assert.All(results, result => Assert.Equal((true, null), (result.IsComplete, result.Incomplete)));
        Assert.Single(results.DistinctBy(result => result.States));
    }

    [Fact]
    public void Each_limit_gives_a_partial_result_with_its_depth()
    {
        var endless = StateSearch.Of(() => new Shop(stock: 0)).Action("restock", shop => shop.Restock());
        StateSearchOptions[] limits =
        [
            new() { MaxStates = 10 }, new() { Time = TimeSpan.Zero }, new() { MaxHeapBytes = 1 },
            new() { Stop = new CancellationToken(canceled: true) },
        ];

        var results = Array.ConvertAll(limits, endless.Run);

        Assert.Equal(Enum.GetValues<StateSearchLimit>()[1..], results.Select(result => result.Limit));
        Assert.Contains("All paths of up to 10 actions passed", results[0].Incomplete, StringComparison.Ordinal);
    }

    [Fact]
    public void An_ignored_counter_does_not_make_new_states()
    {
        var search = StateSearch.Of(() => new Shop(stock: 0)).Action("restock", shop => shop.Restock());

        Assert.Equal(1, search.Ignore<Shop>(nameof(Shop.Stock)).Run().States);
        Assert.Throws<ArgumentException>(() => search.Ignore<Shop>("Typo"));
    }

    [Fact]
    public void Work_on_the_thread_pool_is_reported() => Assert.StartsWith(
        "Escape: ",
        StateSearch.Of(() => new object()).Action("run", _ => Task.Run(() => { })).Run().Failure?.Message,
        StringComparison.Ordinal);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_exception_in_a_discarded_task_is_a_violation(bool yields)
    {
        var search = StateSearch.Of(() => new Auditor(yields));

        var lost = search.Action("audit", auditor => { _ = auditor.ThrowAsync(); }).AtMost(1).Run().Failure;

        Assert.Contains("Auditor.ThrowAsync, and nothing awaits", lost?.Message, StringComparison.Ordinal);
        search.Action("audit", auditor => auditor.AwaitLaterAsync()).AtMost(2).Check();
    }

    [Fact]
    public void An_action_that_never_runs_makes_the_search_incomplete()
    {
        var search = StateSearch.Of(() => new Shop(stock: 1))
            .Action("restock", shop => shop.Restock()).When(shop => shop.Stock == 0);

        Assert.Contains("never takes these actions: restock.", search.Run().Incomplete, StringComparison.Ordinal);
        search.AtMost(0).Check();
    }

    /// <summary>With halves of 4 seconds, the lease expires between the two timers.</summary>
    [Theory]
    [InlineData(2, true)]
    [InlineData(4, false)]
    [InlineData(6, false)]
    public void The_time_advances_with_the_timers(int seconds, bool holds)
    {
        var result = StateSearch.Of(world => new Lease(world.Clock))
            .Action("work", lease => lease.WorkAsync(TimeSpan.FromSeconds(seconds))).AtMost(2)
            .Always("one worker", lease => lease.Workers <= 1)
            .Run();

        Assert.Equal((holds, null), (result.IsComplete, result.Incomplete));
    }

    [Fact]
    public void A_time_that_is_read_but_never_advances_makes_the_search_incomplete()
    {
        var search = StateSearch.Of(world => new Lease(world.Clock))
            .Action("work", lease => lease.WorkAsync(TimeSpan.Zero)).AtMost(2);

        Assert.Contains("the time stands still", search.Run().Incomplete, StringComparison.Ordinal);
        search.Ignore<TimeProvider>().Check();
    }

    [Fact]
    public void A_trace_names_the_tasks_and_shows_the_changed_fields()
    {
        var story = StateSearch.Of(() => new Shop(stock: 1))
            .Action("buy", shop => shop.BuyAsync()).AtMost(1)
            .Always("in stock", shop => shop.Stock > 0)
            .Run().Failure!.Story;

        Assert.Contains(story, line => line.EndsWith("search: \"buy\" continues", StringComparison.Ordinal));
        Assert.Contains(story, line => line.EndsWith("state: Stock = 0, Buyers = 0", StringComparison.Ordinal));
    }

    [Fact]
    public void The_order_of_a_set_or_a_dictionary_counts_only_if_code_can_observe_it()
    {
        Assert.Equal(8, CountStates((votes, voter) => votes.Count(voter)));
        Assert.Equal(16, CountStates((votes, voter) => votes.Queue(voter)));

        static long CountStates(Action<Votes, int> vote) => StateSearch.Of(() => new Votes())
            .Action("vote", _ => Enumerable.Range(0, 3), vote).Run().States;
    }

    private sealed class Votes
    {
        private readonly Dictionary<int, string> _ballots = [];
        private readonly HashSet<int> _waiting = [];

        public HashSet<int> Voters { get; } = [];

        public void Count(int voter)
        {
            Voters.Add(voter);
            _ballots[voter] = _ballots.Values.All(ballot => ballot == "yes") ? "yes" : "no";
        }

        public int Queue(int voter) => _waiting.Add(voter) ? _waiting.First() : 0;
    }

    private sealed class Auditor(bool yields)
    {
        public async Task ThrowAsync()
        {
            if (yields)
            {
                await Task.Yield();
            }

            throw new InvalidOperationException("The audit has failed.");
        }

        public async Task AwaitLaterAsync()
        {
            var audit = ThrowAsync();
            await Task.Yield();
            await audit.ConfigureAwait(
                ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private sealed class Lease(TimeProvider clock)
    {
        private DateTimeOffset _end;

        public int Workers { get; private set; }

        public async Task WorkAsync(TimeSpan half)
        {
            if (clock.GetUtcNow() >= _end)
            {
                (_end, Workers) = (clock.GetUtcNow().AddSeconds(5), Workers + 1);
                await Task.Delay(half, clock);
                await Task.Delay(half, clock);
                Workers--;
            }
        }
    }

    private sealed class Shop(int stock, bool checksEarly = false)
    {
        public int Stock { get; private set; } = stock;

        public int Buyers { get; private set; }

        public void Restock() => Stock++;

        public async Task BuyAsync()
        {
            Buyers++;
            var wasInStock = Stock > 0;
            await Task.Yield();
            Stock -= (checksEarly ? wasInStock : Stock > 0) ? 1 : 0;
            Buyers--;
        }
    }

    private sealed class Poller
    {
        public Poller(StateWorld world, int step) => world.Spawn("poll", async () =>
        {
            while (true)
            {
                await Task.Delay(TimeSpan.FromSeconds(1), world.Clock);
                Pending = Math.Max(0, Pending - step);
            }
        });

        public int Pending { get; private set; }

        public void Add() => Pending++;
    }

    /// <summary>The fifth failure locks it, but the first seems to change nothing.</summary>
    private sealed class Account
    {
        private static int s_failures;

        public Account() => s_failures = 0;

        public bool IsLocked { get; private set; }

        public void FailLogin() => IsLocked = ++s_failures == 5;
    }

    private sealed class Reader
    {
        private readonly Channel<int> _items = Channel.CreateUnbounded<int>();
        private readonly CancellationTokenSource _stop = new();

        public Reader(StateWorld world) => world.Spawn("read", async () =>
        {
            try
            {
                while (await _items.Reader.WaitToReadAsync(_stop.Token))
                {
                    _items.Reader.TryRead(out _);
                }
            }
            catch (OperationCanceledException)
            {
                WasCanceled = true;
            }
        });

        public bool WasCanceled { get; private set; }

        public void Write() => _items.Writer.TryWrite(1);

        public void Cancel() => _stop.Cancel();
    }
}
