using Vigil.Sim.Cli;
using Vigil.Sim.Engine;

namespace Vigil.Tests.Sim.Strategies;

/// <summary>Programs with a bug of known depth, and how often a chooser finds it.</summary>
internal static class Planted
{
    /// <summary>
    /// Two threads that must take turns exactly <paramref name="depth"/> times, which is as many ordered pairs of
    /// steps. Other threads, and these two before it, have irrelevant steps.
    /// </summary>
    public static Func<Threads, Task> Alternation(int depth, int threads, int padding) => async t =>
    {
        var phase = t.NewCell(0);
        await t.RunAll(Enumerable.Range(0, threads).Select(i => ($"thread {i}", (Func<Task>)(() => Run(i)))));
        t.Assert(phase.Value <= depth, "all turns came in order");

        async Task Run(int thread)
        {
            var own = t.NewCell(0);
            for (var i = 0; i < padding; i++)
            {
                await own.Write(i);
            }

            for (var turn = thread; turn <= depth && thread < 2; turn += 2)
            {
                var mine = turn;
                await phase.Update(now => now == mine ? now + 1 : now);
            }
        }
    };

    /// <summary>
    /// Two threads that must take turns; each turn in the right order accesses a variable that nothing else does.
    /// </summary>
    public static Func<Threads, Task> Staircase(int turns) => async t =>
    {
        var phase = t.NewCell(0);
        await t.RunAll(Enumerable.Range(0, 2).Select(i => ($"thread {i}", (Func<Task>)(() => Climb(i)))));
        t.Assert(phase.Value < turns, "all turns came in order");

        async Task Climb(int thread)
        {
            for (var turn = thread; turn < turns; turn += 2)
            {
                var mine = turn;
                if (await phase.Update(now => now == mine ? now + 1 : now) == mine)
                {
                    await t.NewCell(0).Write(1);
                }
            }
        }
    };

    /// <summary>
    /// Threads that all write the same variables one after the other, so that there is always a new order.
    /// </summary>
    public static Func<Threads, Task> Crossing(int threads) => async t =>
    {
        var cells = Enumerable.Range(0, threads).Select(_ => t.NewCell(0)).ToArray();
        await t.RunAll(Enumerable.Range(0, threads).Select(i => ($"thread {i}", (Func<Task>)(() => Cross(i)))));

        async Task Cross(int thread)
        {
            foreach (var cell in cells)
            {
                await cell.Write(thread);
            }
        }
    };

    /// <summary>
    /// Threads that write the same variable; <paramref name="writes"/> has the number of writes of each.
    /// </summary>
    public static Func<Threads, Task> Writers(params int[] writes) => async t =>
    {
        var shared = t.NewCell(0);
        await t.RunAll(writes.Select((count, i) => ($"writer {i}", (Func<Task>)(() => Write(count)))));

        async Task Write(int count)
        {
            for (var i = 0; i < count; i++)
            {
                await shared.Write(i);
            }
        }
    };

    /// <summary>One thread waits in a loop for another.</summary>
    public static Func<Threads, Task> Spinning => async t =>
    {
        var flag = t.NewCell(false);
        await t.RunAll([("spin", Spin), ("set", async () => await flag.Write(true))]);

        async Task Spin()
        {
            while (!await flag.Read())
            {
                // An unfair scheduler may never leave this loop.
            }
        }
    };

    /// <summary>The number of executions that fail, each with a chooser for its own seed.</summary>
    public static int Failures(Func<Threads, Task> program, Func<ulong, IChooser> chooser, int executions)
    {
        var failures = 0;
        for (var seed = 0; seed < executions; seed++)
        {
            failures += Threads.Run(program, new ChoiceStream(chooser((ulong)seed))).Failure is null ? 0 : 1;
        }

        return failures;
    }

    /// <summary>The maximum number of step choices in an execution, and the number of lanes.</summary>
    public static (int Choices, int Lanes) Measure(Func<Threads, Task> program)
    {
        var (choices, lanes) = (0, 0);
        for (var seed = 0UL; seed < 20; seed++)
        {
            var order = new Order(new RandomWalk(seed));
            var stream = new ChoiceStream(order);
            Threads.Run(program, stream);
            choices = Math.Max(choices, stream.Made.Count);
            lanes = Math.Max(lanes, order.Lanes.Distinct().Count());
        }

        return (choices, lanes);
    }

    /// <summary>The profile of a program, as a search has it after its first execution.</summary>
    public static Profile Profile(Func<Threads, Task> program)
    {
        var profiler = new Profiler(new RandomWalk(0));
        Threads.Run(program, new ChoiceStream(profiler));
        return profiler.ToProfile();
    }

    /// <summary>Records the lanes of an execution's steps, as chosen by another chooser.</summary>
    internal sealed class Order(IChooser inner) : IChooser
    {
        public List<string> Lanes { get; } = [];

        public int Choose(ChoiceKind kind, string site, int bound) => inner.Choose(kind, site, bound);

        public int ChooseStep(ReadOnlySpan<Step> enabled) => inner.ChooseStep(enabled);

        public void Taken(Step step, IReadOnlyList<Footprint> touched)
        {
            Lanes.Add(step.Lane.Name);
            inner.Taken(step, touched);
        }
    }

    /// <summary>The order of an execution's lanes as text.</summary>
    public static string OrderOf(Func<Threads, Task> program, IChooser chooser)
    {
        var order = new Order(chooser);
        Threads.Run(program, new ChoiceStream(order));
        return string.Join(',', order.Lanes);
    }
}
