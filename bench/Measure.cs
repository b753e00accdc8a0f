using System.Diagnostics;
using System.Globalization;
using Vigil.Bench.Durable;

namespace Vigil.Bench;

/// <summary>Times work, and prints lines that show how it grows.</summary>
internal static class Measure
{
    /// <summary>The number of rounds, of which the median counts.</summary>
    public const int Rounds = 5;

    /// <summary>The median time of <paramref name="work"/> in seconds, after a warm-up round.</summary>
    /// <param name="prepare">Creates the work's input; not timed.</param>
    /// <param name="work">The timed work.</param>
    public static double Seconds<T>(Func<T> prepare, Action<T> work)
    {
        var times = new List<double>();
        for (var round = 0; round <= Rounds; round++)
        {
            var state = prepare();
            times.Add(Time(() => work(state)));
        }

        times.RemoveAt(0);
        times.Sort();
        return times[times.Count / 2];
    }

    /// <summary>Times two jobs in alternation after a warm-up, and prints their medians and the median ratio.</summary>
    /// <param name="what">The name of the row.</param>
    /// <param name="baseline">Prepares the first job, which is not timed, and returns its timed part.</param>
    /// <param name="other">The same for the second job.</param>
    /// <param name="baselineJobs">The number by which the time of the first job is divided.</param>
    public static void Ratio(string what, Func<Action> baseline, Func<Action> other, int baselineJobs = 1)
    {
        const int Pairs = 21;
        for (var warmUp = Stopwatch.StartNew(); warmUp.Elapsed < TimeSpan.FromSeconds(3);)
        {
            baseline()();
            other()();
        }

        var pairs = Enumerable.Range(0, Pairs)
            .Select(_ => (First: Time(baseline()) / baselineJobs, Second: Time(other())))
            .ToList();
        var first = Plan.Median(pairs.ConvertAll(pair => pair.First));
        var second = Plan.Median(pairs.ConvertAll(pair => pair.Second));
        var ratio = Plan.Median(pairs.ConvertAll(pair => pair.Second / pair.First));
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"  {what,-60} {first * 1e3,8:0.00} ms {second * 1e3,8:0.00} ms {ratio,6:0.00} x"));
    }

    public static void Title(string title) => Console.WriteLine($"\n{title}");

    /// <summary>Prints one line: the name, the time per operation, the rate, and the ratio to the first line.</summary>
    public static void Line(string what, double seconds, long count, double first)
    {
        var one = seconds / count;
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"  {what,-46} {one * 1e9,10:n0} ns each {1 / one,14:n0}/s   {one / first,6:0.00} x"));
    }

    private static double Time(Action work)
    {
        GC.Collect();
        GC.WaitForPendingFinalizers();
        var start = Stopwatch.GetTimestamp();
        work();
        return Stopwatch.GetElapsedTime(start).TotalSeconds;
    }
}
