using Vigil.Sim.Engine;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Workers;

/// <summary>Several threads return the same results in the same order as one, and stop when the caller does.</summary>
public sealed class WorkerTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(7)]
    public void Results_are_returned_in_order(int count)
    {
        // Every third execution is slow, so that later ones end before it.
        var results = ThreadWorkers.Of(count).InOrder(500, static place => (place, Spin(place % 3 == 0 ? 50_000 : 10)));
        Assert.Equal(Enumerable.Range(0, 500), results.Select(static result => result.place));
    }

    [Fact]
    public void A_result_is_returned_while_others_are_still_running()
    {
        using var isTaken = new ManualResetEventSlim();
        foreach (var place in ThreadWorkers.Of(2).InOrder(100, WaitUnlessFirst))
        {
            isTaken.Set();
            Assert.True(place >= 0, "The first result came only with the others.");
        }

        int WaitUnlessFirst(int place) => place == 0 || isTaken.Wait(Hang.Timeout) ? place : -1;
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(7)]
    public void An_execution_starts_after_the_results_that_it_depends_on(int count)
    {
        var taken = 0;
        var places = new List<int>();
        foreach (var place in ThreadWorkers.Of(count).InOrder(200, static place => place - (place % 10), Begin, Slow))
        {
            places.Add(place);
            taken++;
        }

        Assert.Equal(Enumerable.Range(0, 200), places);

        int Begin(int place)
        {
            Assert.True(taken >= place - (place % 10), $"{place} began after {taken} results.");
            return place;
        }

        static int Slow(int place)
        {
            Spin(20_000);
            return place;
        }
    }

    [Fact]
    public void Two_workers_run_concurrently()
    {
        using var meeting = new Barrier(2);
        Assert.All(ThreadWorkers.Of(2).InOrder(2, _ => meeting.SignalAndWait(Hang.Timeout)), Assert.True);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void The_reported_failure_is_the_first_by_position_not_by_time(int count)
    {
        using var later = new ManualResetEventSlim();
        var taken = new List<int>();
        var failed = Assert.Throws<InvalidOperationException>(() =>
        {
            foreach (var place in ThreadWorkers.Of(count).InOrder(100, Fail))
            {
                taken.Add(place);
            }
        });
        Assert.Equal("3", failed.Message);
        Assert.Equal([0, 1, 2], taken);

        int Fail(int place)
        {
            if (place == 3 && count > 1)
            {
                Assert.True(later.Wait(Hang.Timeout));
            }

            if (place > 3)
            {
                later.Set();
            }

            return place < 3 ? place : throw new InvalidOperationException($"{place}");
        }
    }

    [Fact]
    public void Stopping_the_enumeration_waits_for_the_workers_to_stop()
    {
        var (begun, ended) = (0, 0);
        var place = ThreadWorkers.Of(2).InOrder(int.MaxValue, Run).First();
        Assert.Equal(0, place);
        Assert.Equal(Volatile.Read(ref begun), Volatile.Read(ref ended));
        Assert.InRange(begun, 1, 20);

        int Run(int at)
        {
            Interlocked.Increment(ref begun);
            Spin(100_000);
            Interlocked.Increment(ref ended);
            return at;
        }
    }

    private static int Spin(int turns)
    {
        var sum = 1;
        for (var i = 0; i < turns; i++)
        {
            sum = unchecked((sum * 31) + i) | 1;
        }

        return sum;
    }
}
