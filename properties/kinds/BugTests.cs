using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Xunit;
using Xunit.Abstractions;

namespace Vigil.Properties.Kinds;

/// <summary>Everyday bugs. A search that switches threads only where they wait finds only the first two.</summary>
public sealed class BugTests(ITestOutputHelper output)
{
    private readonly object _gate = new();
    private readonly ConcurrentDictionary<string, string> _sessions = new();
    private string? _name;
    private Node? _first;
    private int _count;

    [Fact]
    public async Task Null_in_a_helper()
    {
        Console.WriteLine("to the console");
        output.WriteLine("to {0}", "xunit");
        var names = Task.Run(() => _name = "Ada");
        await Task.Yield();
        Assert.Equal(3, LengthOfName());
        await names;
    }

    [Fact]
    public async Task Two_semaphores_in_either_order()
    {
        using SemaphoreSlim left = new(1), right = new(1);
        await Task.WhenAll(Task.Run(() => TakeBothAsync(left, right)), Task.Run(() => TakeBothAsync(right, left)));
    }

    [Fact]
    public async Task Lost_update_that_ends_the_process()
    {
        await TwiceAsync(() => _count++);
        if (_count != 2)
        {
            Environment.FailFast("An update is lost.");
        }
    }

    [Fact]
    public async Task Lost_update()
    {
        await TwiceAsync(() => _count++);
        Assert.Equal(2, _count);
    }

    [Fact]
    public async Task Check_then_act_on_a_concurrent_dictionary()
    {
        var logins = new ConcurrentBag<string>();
        await TwiceAsync(() =>
        {
            if (!_sessions.ContainsKey("ada"))
            {
                logins.Add(_sessions["ada"] = "session");
            }
        });
        Assert.Single(logins);
    }

    [Fact]
    public async Task List_written_by_two_tasks()
    {
        List<int> pages = [];
        await TwiceAsync(() => pages.Add(1));
    }

    [Fact]
    public async Task Sleep_that_is_too_short()
    {
        _ = Task.Run(() => Interlocked.Increment(ref _count));
        await Task.Delay(30);
        Assert.Equal(1, Volatile.Read(ref _count));
    }

    [Fact]
    public async Task Registration_disposed_under_the_lock_of_its_callback()
    {
        using var source = new CancellationTokenSource();
        var registration = source.Token.Register(() => Locked(static () => { }));
        await Task.WhenAll(Task.Run(source.Cancel), Task.Run(() => Locked(registration.Dispose)));
    }

    /// <summary>The ABA problem: the head is the same again, but what follows it is not.</summary>
    [Fact]
    public async Task Stack_that_hands_out_an_item_twice()
    {
        Array.ForEach([new Node(), new Node(), new Node()], Push);
        await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => Task.Run(() =>
        {
            Node[] mine = [Pop(), Pop()];
            Assert.All(mine, static node => Assert.Equal(1, Interlocked.Increment(ref node.Users)));
            Array.ForEach(mine, node =>
            {
                Interlocked.Decrement(ref node.Users);
                Push(node);
            });
        })));
    }

    /// <summary>The name meets the entry of the failing execution when that is replayed in the same process.</summary>
    [Fact]
    public async Task Lost_update_in_a_database_with_a_random_name()
    {
        CorrectTests.CreateDatabase();
        await Lost_update();
    }

    private static Task TwiceAsync(Action what) => Task.WhenAll(Task.Run(what), Task.Run(what));

    private static async Task TakeBothAsync(SemaphoreSlim first, SemaphoreSlim second)
    {
        await first.WaitAsync();
        await Task.Yield();
        await second.WaitAsync();
        second.Release();
        first.Release();
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private int LengthOfName() => _name!.Length;

    private void Locked(Action what)
    {
        lock (_gate)
        {
            what();
        }
    }

    private Node Pop()
    {
        while (Volatile.Read(ref _first) is { } node)
        {
            if (Interlocked.CompareExchange(ref _first, node.Next, node) == node)
            {
                return node;
            }
        }

        return new Node();
    }

    private void Push(Node node)
    {
        Node? first;
        do
        {
            node.Next = first = Volatile.Read(ref _first);
        }
        while (Interlocked.CompareExchange(ref _first, node, first) != first);
    }

    private sealed class Node
    {
        public Node? Next;
        public int Users;
    }
}
