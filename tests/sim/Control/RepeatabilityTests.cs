using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using Vigil.Sim.Control;
using Vigil.Sim.RaceFinder;
using Xunit;

namespace Vigil.Tests.Sim.Control;

/// <summary>The state that .NET's thread pool keeps per process doesn't affect later executions.</summary>
[Trait("Category", "Slow")]
public sealed class RepeatabilityTests
{
    private const int Executions = 30;

    private static readonly Lazy<Task<ControlledTests>> Tests = new(
        () => ControlledTests.OpenAsync(typeof(RepeatabilityTests).Assembly.Location));

    /// <summary>The pool starts one thread for all registered waits, on first use.</summary>
    [Fact]
    public async Task A_registered_wait_completes()
    {
        using var signal = new ManualResetEvent(initialState: false);
        var isSeen = new TaskCompletionSource();
        var wait = ThreadPool.RegisterWaitForSingleObject(
            signal, (_, _) => isSeen.SetResult(), null, Timeout.Infinite, executeOnlyOnce: true);
        signal.Set();
        await isSeen.Task;
        wait.Unregister(null);
    }

    /// <summary>A real pool would start another thread for each blocked one.</summary>
    [Fact]
    public async Task A_pool_thread_can_block()
    {
        var gate = new TaskCompletionSource();
        var blocked = Task.Run(gate.Task.Wait);
        await Task.Run(gate.SetResult);
        await blocked;
    }

    /// <summary>
    /// The order of enumeration follows from the objects' hash codes, and shows in the trace as the number of
    /// concurrent tasks.
    /// </summary>
    [Fact]
    public async Task A_dictionary_of_objects_can_be_enumerated()
    {
        var table = new ConcurrentDictionary<object, int>();
        await Task.WhenAll(Enumerable.Range(1, 8).Select(i => Task.Run(() => table.TryAdd(new object(), i))));
        foreach (var (_, tasks) in table)
        {
            await Task.WhenAll(Enumerable.Range(0, tasks).Select(static _ => Task.Run(static () => { })));
        }
    }

    /// <summary>Classes of .NET, such as <see cref="ThreadLocal{T}"/>, share locks with their finalizers.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_lock_is_entered_after_a_finalizer(bool isStillHeld)
    {
        var gate = new StrongBox<int>();
        LockingFinalizer.Abandon(gate);
        GC.Collect();
        while (Volatile.Read(ref gate.Value) == 0)
        {
            Thread.SpinWait(1);
        }

        if (!isStillHeld)
        {
            GC.WaitForPendingFinalizers();
        }

        lock (gate)
        {
            Assert.Equal(2, gate.Value);
        }
    }

    [Fact]
    public async Task Waiting_for_the_lock_of_a_finalizer_is_not_a_step()
    {
        var tests = await Tests.Value;
        var name = $"{typeof(RepeatabilityTests).FullName}.{nameof(A_lock_is_entered_after_a_finalizer)}";
        var free = await tests.SearchAsync($"{name}(False)", 10);
        var held = await tests.SearchAsync($"{name}(True)", 10);
        Assert.Null(held.Failure?.Text);
        Assert.Equal(free.Steps, held.Steps);
    }

    /// <summary>Packages take a timestamp of 0 to mean that none was taken.</summary>
    [Fact]
    public Task Timestamps_do_not_start_at_zero() =>
        StrictSearch.CheckAsync(LookAtTimestampAsync, new ScheduleOptions { Executions = 1 });

    private static Task LookAtTimestampAsync()
    {
        Assert.NotEqual(0, Stopwatch.GetTimestamp());
        return Task.CompletedTask;
    }

    /// <summary>Executions share the real threads of the pool.</summary>
    [Theory]
    [InlineData(nameof(Thread_state_is_that_of_this_execution))]
    [InlineData(nameof(A_named_mutex_is_left_owned))]
    [InlineData(nameof(A_static_mutex_is_left_owned))]
    public async Task Each_execution_has_fresh_thread_state(string test)
    {
        var result = await (await Tests.Value).SearchAsync($"{typeof(RepeatabilityTests).FullName}.{test}", Executions);
        Assert.Equal((Executions, null, null), (result.Executions, result.Failure?.Text, result.Restart));
    }

    [Fact]
    public async Task A_mutex_from_test_discovery_is_released_after_each_execution()
    {
        var test = $"{typeof(DiscoveredMutexTests).FullName}.{nameof(DiscoveredMutexTests.The_mutex_is_left_owned)}";
        var result = await (await Tests.Value).SearchAsync($"{test}(isFromDiscovery: True)", Executions);
        Assert.Equal((Executions, null, null), (result.Executions, result.Failure?.Text, result.Restart));
    }

    /// <summary>A program that must have a single instance never releases its mutex.</summary>
    [Fact]
    public async Task A_named_mutex_is_left_owned()
    {
        using var single = new Mutex(initiallyOwned: true, $"vigil-test-{Environment.ProcessId}", out var isFirst);
        Assert.True(isFirst);
        await Task.WhenAll(Task.Run(static () => Thread.Sleep(0)), Task.Run(static () => Thread.Sleep(0)));
    }

    [Fact]
    public async Task A_static_mutex_is_left_owned()
    {
        var failure = Record.Exception(static () => Assert.True(Shared.Mutex.WaitOne(0)));
        Assert.True(failure is null or AbandonedMutexException);
        await Task.WhenAll(Task.Run(static () => Thread.Sleep(0)), Task.Run(static () => Thread.Sleep(0)));
    }

    [Fact]
    public async Task Thread_state_is_that_of_this_execution()
    {
        var execution = Guid.NewGuid();
        await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => Task.Run(() =>
        {
            PerThread.Use(execution);
            Thread.Sleep(0);
        })));
    }

    [Theory]
    [InlineData(nameof(Thread_state_is_that_of_this_execution))]
    [InlineData(nameof(A_registered_wait_completes))]
    [InlineData(nameof(A_pool_thread_can_block))]
    [InlineData(nameof(A_dictionary_of_objects_can_be_enumerated))]
    public async Task An_execution_is_the_same_in_a_fresh_process_and_after_others(string test)
    {
        var traces = await (await Tests.Value).CompareAsync(
            $"{typeof(RepeatabilityTests).FullName}.{test}", new ScheduleOptions { Executions = Executions });
        Assert.Null(traces.Failure);
        Assert.Equal((Executions, Executions, Executions), (traces.Executions, traces.Same, traces.SameAlone));
    }

    /// <summary>The runtime stores a small primitive field in another place than other fields.</summary>
    private static class PerThread
    {
        [ThreadStatic]
        private static object? s_execution;

        public static void Use(Guid execution)
        {
            if (s_execution is null)
            {
                Assert.Equal((0, false), (Primitive.Uses, Local.Execution.IsValueCreated));
            }

            Assert.Equal(execution, s_execution ??= execution);
            (Primitive.Uses, Local.Execution.Value) = (Primitive.Uses + 1, execution);
        }

        private static class Primitive
        {
            [field: ThreadStatic]
            public static int Uses { get; set; }
        }

        private static class Local
        {
            public static ThreadLocal<Guid> Execution { get; } = new();
        }
    }

    private static class Shared
    {
        public static Mutex Mutex { get; } = new();
    }

    private sealed class LockingFinalizer(StrongBox<int> gate)
    {
        ~LockingFinalizer()
        {
            lock (gate)
            {
                Volatile.Write(ref gate.Value, 1);
                Thread.SpinWait(50_000);
                gate.Value = 2;
            }
        }

        [MethodImpl(MethodImplOptions.NoInlining)]
        public static void Abandon(StrongBox<int> gate) => GC.KeepAlive(new LockingFinalizer(gate));
    }
}
