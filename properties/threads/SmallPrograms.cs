using System.Collections.Concurrent;

namespace Vigil.Properties.Threads;

/// <summary>
/// Two threads that share something different each time. The outcome is thrown as an exception, so that the outcomes
/// of different searches can be compared.
/// </summary>
/// <remarks>The programs are small enough to be run under all their schedules.</remarks>
public static class SmallPrograms
{
    [ThreadStatic]
    private static int s_mine;

    private static int s_ours;

    /// <summary>A field that both increment.</summary>
    public static void Field()
    {
        var shared = new Shared();
        Run(() => shared.Count++, () => shared.Count++);
        End(shared.Count);
    }

    /// <summary>A static field; it is reset here, as all executions share it.</summary>
    public static void StaticField()
    {
        s_ours = 0;
        Run(static () => s_ours++, static () => s_ours++);
        End(s_ours);
    }

    /// <summary>Each thread has its own field: there is only one outcome.</summary>
    public static void SeparateFields()
    {
        var (one, other) = (new Shared(), new Shared());
        Run(() => one.Count++, () => other.Count++);
        End(one.Count + other.Count);
    }

    /// <summary>Each thread writes one field and reads the other's.</summary>
    public static void TwoFields()
    {
        var shared = new Shared();
        var (count, isSet) = (0, false);
        Run(
            () =>
            {
                shared.Count = 1;
                isSet = shared.IsSet;
            },
            () =>
            {
                shared.IsSet = true;
                count = shared.Count;
            });
        End((count, isSet));
    }

    /// <summary>One lock, and which thread had it first.</summary>
    public static void OneLock()
    {
        var gate = new object();
        var order = "";
        Run(() => Add("a"), () => Add("b"));
        End(order);

        void Add(string name)
        {
            lock (gate)
            {
                order += name;
            }
        }
    }

    /// <summary>Two locks of different kinds, taken in opposite order.</summary>
    public static void TwoLocks()
    {
        var (one, other) = (new object(), new Lock());
        Run(
            () =>
            {
                lock (one)
                {
                    lock (other)
                    {
                        // Both locks are held.
                    }
                }
            },
            () =>
            {
                lock (other)
                {
                    lock (one)
                    {
                        // Both locks are held.
                    }
                }
            });
        End("both");
    }

    /// <summary>A thread that finds the lock taken continues without it.</summary>
    public static void TryEnterLock()
    {
        var gate = new object();
        var isEntered = false;
        Run(
            () =>
            {
                lock (gate)
                {
                    s_ours = 1;
                }
            },
            () =>
            {
                if (Monitor.TryEnter(gate, 0))
                {
                    isEntered = true;
                    Monitor.Exit(gate);
                }
            });
        End(isEntered);
    }

    /// <summary>A pulse before the wait is lost.</summary>
    public static void Pulse()
    {
        var gate = new object();
        Run(
            () =>
            {
                lock (gate)
                {
                    Monitor.Wait(gate);
                }
            },
            () =>
            {
                lock (gate)
                {
                    Monitor.Pulse(gate);
                }
            });
        End("woken");
    }

    /// <summary>An operating system event; the other thread may have written before the wait, or not.</summary>
    public static void Event()
    {
        using var isSet = new ManualResetEvent(initialState: false);
        var shared = new Shared();
        Run(
            () =>
            {
                isSet.WaitOne();
                shared.Count += 1;
            },
            () =>
            {
                isSet.Set();
                shared.Count *= 3;
            });
        End(shared.Count);
    }

    /// <summary>A thread that the test doesn't wait for.</summary>
    public static void UnjoinedThread()
    {
        var shared = new Shared();
        new Thread(() =>
        {
            shared.Count = 1;
            shared.IsSet = true;
        }).Start();
        var isSet = shared.IsSet;
        End((shared.Count, isSet));
    }

    /// <summary>An array element, whose accesses aren't instrumented.</summary>
    public static void Element()
    {
        var (elements, seen) = (new int[1], 0);
        Run(() => elements[0] = 1, () => seen = elements[0]);
        End(seen);
    }

    /// <summary>A field accessed by reference, after other threads could run.</summary>
    public static void Address()
    {
        var shared = new Shared();
        Run(() => Add(ref shared.Count, shared), () => Add(ref shared.Count, shared));
        End(shared.Count);

        static void Add(ref int count, Shared shared)
        {
            var before = count;
            shared.IsSet = true;
            count = before + 1;
        }
    }

    /// <summary>Thread-local data, which a pool thread keeps between tasks.</summary>
    public static async Task ThreadLocalData()
    {
        s_mine = 0;
        var seen = await Task.WhenAll(Task.Run(static () => First(1)), Task.Run(static () => First(2)));
        End(seen[0]);

        static int First(int me) => s_mine = s_mine == 0 ? me : s_mine;
    }

    /// <summary>A task completed by whichever thread comes first.</summary>
    public static void Answer()
    {
        var answer = new TaskCompletionSource<int>();
        Run(() => answer.TrySetResult(1), () => answer.TrySetResult(2));
        End(answer.Task.Result);
    }

    /// <summary>A thread-safe .NET collection.</summary>
    public static void Dictionary()
    {
        var names = new ConcurrentDictionary<int, string>();
        Run(() => names.TryAdd(1, "a"), () => names.TryAdd(1, "b"));
        End(names[1]);
    }

    /// <summary>A semaphore, and which task had it first.</summary>
    public static async Task Semaphore()
    {
        var both = (Gate: new SemaphoreSlim(1), Shared: new Shared());
        await Task.WhenAll(Task.Run(() => WriteAsync(both, 1)), Task.Run(() => WriteAsync(both, 2)));
        End(both.Shared.Count);

        static async Task WriteAsync((SemaphoreSlim, Shared) both, int count)
        {
            var (gate, shared) = both;
            await gate.WaitAsync();
            shared.Count = count;
            gate.Release();
        }
    }

    /// <summary>A static field that a constructor increments.</summary>
    public static void Constructor()
    {
        Counted.Made = 0;
        var number = 0;
        Run(() => number = new Counted().Number, static () => _ = new Counted());
        End(number);
    }

    /// <summary>A constructor that copies a field that another thread writes.</summary>
    public static void Copy()
    {
        var (shared, copied) = (new Counted(), 0);
        var before = shared.Number;
        Run(() => shared.Number++, () => copied = new Counted(shared).Number);
        End(copied - before);
    }

    /// <summary>Two threads that draw from the same random number generator.</summary>
    public static void Chance()
    {
        var (one, other) = (Guid.Empty, Guid.Empty);
        Run(() => one = Guid.NewGuid(), () => other = Guid.NewGuid());
        End(one.CompareTo(other) < 0);
    }

    /// <summary>A thread that waits for a task may run it inline.</summary>
    public static void InlinedTask()
    {
        var shared = new Shared();
        var task = Task.Run(() => shared.Count++);
        shared.Count += 2;
        task.Wait();
        End(shared.Count);
    }

    private static void Run(ThreadStart one, ThreadStart other)
    {
        var (first, second) = (new Thread(one), new Thread(other));
        first.Start();
        second.Start();
        first.Join();
        second.Join();
    }

    private static void End(object how) => throw new InvalidOperationException($"{how}");

    private sealed class Counted
    {
        public static int Made;

        public int Number;

        public Counted() => Number = Made++;

        public Counted(Counted other) => Number = other.Number;
    }

    private sealed class Shared
    {
        public int Count;

        public bool IsSet;
    }
}
