using System.Diagnostics;
using Xunit;

namespace Vigil.Properties.Kinds;

/// <summary>Correct tests with habits that a simulation may take for bugs.</summary>
public sealed class CorrectTests
{
    /// <summary>Stands for databases in memory, which live as long as the process.</summary>
    private static readonly HashSet<Guid> Databases = [];

    private static int s_runs;

    private bool _isReady;
    private int _taken;

    [Fact]
    public async Task Database_with_a_random_name()
    {
        CreateDatabase();
        await Task.WhenAll(Task.Delay(1), Task.Delay(1));
    }

    [Fact]
    public async Task New_file_with_a_random_name()
    {
        await using var file =
            new FileStream(Path.Combine(Path.GetTempPath(), $"{Guid.NewGuid()}"), FileMode.CreateNew);
        await Task.WhenAll(Task.Delay(1), Task.Delay(1));

        // The file of the first execution is kept.
        Assert.InRange(Directory.GetFiles(Path.GetTempPath()).Length, 1, 2);
    }

    [Fact]
    public void New_file_is_not_from_the_future()
    {
        var written = File.GetLastWriteTimeUtc(Path.GetTempFileName());
        Assert.InRange(DateTime.UtcNow - written, TimeSpan.FromSeconds(-30), TimeSpan.FromMinutes(2));
    }

    [Fact]
    public void Data_is_found_beside_the_assembly() => Assert.True(File.Exists(Path.Combine(
        Path.GetDirectoryName(typeof(CorrectTests).Assembly.Location)!, "Vigil.Properties.Kinds.deps.json")));

    [Fact]
    public void Spin_until_another_thread_is_ready()
    {
        new Thread(() =>
        {
            Thread.Sleep(20);
            Volatile.Write(ref _isReady, true);
        }).Start();
        while (!Volatile.Read(ref _isReady))
        {
            Thread.SpinWait(20);
        }
    }

    [Fact]
    public async Task Spin_lock()
    {
        var count = 0;
        await Task.WhenAll(Task.Run(Add), Task.Run(Add));
        Assert.Equal(2, count);

        void Add()
        {
            while (Interlocked.CompareExchange(ref _taken, 1, 0) != 0)
            {
                // Another thread has the lock.
            }

            count++;
            Volatile.Write(ref _taken, 0);
        }
    }

    [Fact]
    public void Abandoned_mutex()
    {
        using var mutex = new Mutex();
        var thread = new Thread(() => mutex.WaitOne());
        thread.Start();
        thread.Join();
        Assert.Throws<AbandonedMutexException>(() => mutex.WaitOne());
    }

    [Fact]
    public void Sleep_never_ends_early_and_code_takes_time()
    {
        Thread.Sleep(1);
        var watch = Stopwatch.StartNew();
        Assert.NotEqual(0, watch.ElapsedTicks);
        Thread.Sleep(100);
        Assert.InRange(watch.Elapsed.TotalMilliseconds, 99.9, 1000);
    }

    [Fact]
    public async Task Generous_time_limit() =>
        Assert.Equal(5, await Task.Run(static () => 5).WaitAsync(TimeSpan.FromMilliseconds(500)));

    [Fact]
    public async Task Flag_that_is_polled()
    {
        _ = Task.Run(() => _isReady = true);
        while (!_isReady)
        {
            await Task.Delay(10);
        }
    }

    [Fact]
    public async Task Worker_that_ends_the_process_on_any_exception()
    {
        _ = Task.Run(static () =>
        {
            try
            {
                Thread.Sleep(Timeout.Infinite);
            }
            catch (Exception failure)
            {
                Environment.FailFast("The worker failed.", failure);
            }
        });
        await Task.Delay(10);
    }

    [Fact]
    public void Random_number() => Assert.InRange(Random.Shared.Next(10), 0, 9);

    [Fact]
    public void Static_counter() => Assert.Equal(1, ++s_runs);

    internal static void CreateDatabase() => Assert.True(Databases.Add(Guid.NewGuid()), "The database exists.");
}
