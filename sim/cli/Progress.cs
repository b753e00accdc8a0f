using System.Globalization;
using Spectre.Console;

namespace Vigil.Sim.Cli;

/// <summary>Shows the progress of a sweep: a progress bar on a terminal, occasional lines elsewhere.</summary>
internal static class Progress
{
    private static readonly ProgressLabels Executions =
        new("executions", "violated a property", "all properties passed so far");
    private static readonly TimeSpan Between = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Shows the progress of a sweep that reports the number of executions and of broken laws after each execution.
    /// </summary>
    public static T Show<T>(long executions, Func<Action<long, long>, T> sweep) =>
        Show(executions, Executions, sweep);

    /// <summary>
    /// Shows the progress of work that reports the number of finished items, and how many of them count as hits.
    /// </summary>
    public static T Show<T>(long count, ProgressLabels words, Func<Action<long, long>, T> run)
    {
        if (!AnsiConsole.Profile.Capabilities.Interactive || Console.IsOutputRedirected)
        {
            return ShowLines(count, words, run);
        }

        return AnsiConsole.Progress()
            .AutoClear(true)
            .Columns(
                new TaskDescriptionColumn(), new ProgressBarColumn(), new PercentageColumn(), new RemainingTimeColumn())
            .Start(context =>
            {
                var task = context.AddTask(words.Unit, maxValue: count);
                return run((done, hits) =>
                {
                    task.Value = done;
                    task.Description = string.Create(
                        CultureInfo.InvariantCulture,
                        $"{done:n0} {words.Unit}{(hits == 0 ? "" : $", [red]{hits:n0} {words.AfterHitCount}[/]")}");
                });
            });
    }

    private static T ShowLines<T>(long count, ProgressLabels words, Func<Action<long, long>, T> run)
    {
        var last = TimeProvider.System.GetTimestamp();
        return run((done, hits) =>
        {
            if (TimeProvider.System.GetElapsedTime(last) >= Between)
            {
                last = TimeProvider.System.GetTimestamp();
                Console.Error.WriteLine(string.Create(
                    CultureInfo.InvariantCulture,
                    $"{done:n0} of {count:n0} {words.Unit}, "
                    + $"{(hits == 0 ? words.WithoutHits : $"{hits:n0} {words.AfterHitCount}")}"));
            }
        });
    }
}
