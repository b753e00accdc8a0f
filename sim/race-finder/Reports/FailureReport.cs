using System.Text;
using System.Text.RegularExpressions;
using Vigil.Sim.Engine;
using Vigil.Sim.Testing;
using static Vigil.Sim.Engine.FailureSections;

namespace Vigil.Sim.RaceFinder;

/// <summary>Writes the failure of an unmodified test as text and as a page.</summary>
internal static class FailureReport
{
    /// <summary>The maximum number of lines of a story, with its heading. The page has all of them.</summary>
    private const int MaxLines = 25;

    /// <summary>The number of lines that are told from the end of the output.</summary>
    private const int MaxOutputLines = 10;

    private const int MaxMessageLength = 4000;

    /// <summary>Describes a failure whose story was the last one to be recorded.</summary>
    /// <param name="failure">The failure.</param>
    /// <param name="place">The location of the test.</param>
    /// <param name="cause">The choice that decides the failure; null if it is not known.</param>
    /// <param name="isMinimal">Whether shrinking has shown that the failure needs its pauses and faults.</param>
    public static WorkerFailure Of(SimulationFailure failure, TestPlace place, CauseReport? cause, bool isMinimal)
    {
        var exception = failure.Report?.Broken?.Exception;
        var isRace = exception is DataRaceException;
        var message = failure.Report?.Broken is { } broken ? MessageOf(broken) : failure.Message;
        var lines =
            failure.Lines.ToLookup(static line => line.What.StartsWith(Narrator.Still, StringComparison.Ordinal));
        var waits = lines[true].Select(static line => $"{line.Who} {line.What[Narrator.Still.Length..]}").ToList();
        var isHang = ControlledThreads.Machines is null
            || failure.Report?.Broken?.Key is Broken.Deadlock or Broken.StepLimit;
        message += isHang ? string.Concat(waits.Select(static wait => $"\n   {wait}")) : "";
        failure = failure with { Lines = [.. lines[false].Select(line => WithoutName(line, place.Name))] };
        var deciding = Deciding(failure, cause is { IsDecisive: true } ? cause.To.Choices : place.DecidedAfter);
        var isCauseKnown = isMinimal || !deciding.Exists(i => failure.Lines[i].IsOfSearch);
        var schedule = failure.Schedule with
        {
            Test = place.Name,
            Message = message,
            Place = isCauseKnown && deciding is [var first, ..]
                ? place with { DecidedAfter = failure.Lines[first].Place.Choices }
                : place,
        };
        var secrets = Secrets.OfProcess();
        var (stack, output) = (secrets.Mask(StackTraces.Of(exception)), secrets.Mask(TestOutput.Text.TrimEnd()));
        var scenario = secrets.Mask(ControlledThreads.TracedScenario);
        var page = TestPage.Of(failure with { Schedule = schedule, Message = message }, cause);
        var details = $"{message}\n{stack}\n{scenario}".TrimEnd()
            + (output.Length > 0 ? $"\n\noutput:\n{output}" : "");
        var text = Section(isRace ? "RACE" : "BROKEN", $"{message}\n{stack}") + Section("output", EndOf(output))
            + Section("scenario", scenario) + Story(failure, deciding, isCauseKnown)
            + Section("waiting", isHang ? "" : string.Join('\n', waits.Take(MaxOutputLines))) + failure.Notes;
        return new WorkerFailure(message, failure.Seed, failure.FollowsFromSeed, text, schedule.Write(), schedule.Hash)
        {
            StackTrace = stack,
            IsRace = isRace,
            Page = PageWriter.Write(page with { Violations = [new PageViolation("", "", details, 1)] }),
            Cause = page.Cause?.Text,
        };
    }

    /// <summary>The message of a failure, without the name of the thread that it happened on.</summary>
    public static string MessageOf(Broken broken) => broken.Exception switch
    {
        null => broken.Message,
        DataRaceException race => $"data race: {race.Message}",
        var thrown => MessageOf(thrown),
    };

    /// <summary>The type of an exception, and the beginning of its message.</summary>
    public static string MessageOf(Exception thrown)
    {
        var message = Secrets.OfProcess().Mask(thrown.Message);
        return $"{TestFailedException.TypeNameOf(thrown)}: " + (message.Length > MaxMessageLength
            ? $"{string.Concat(message.EnumerateRunes().Take(MaxMessageLength))}…"
            : message);
    }

    /// <summary>
    /// Leaves out the name of the test's method where its file and line follow: it is long, and known.
    /// </summary>
    private static TraceLine WithoutName(TraceLine line, string test)
    {
        var name = string.Join('.', test.Split('(')[0].Split('.', '+').TakeLast(2));
        return line with { What = Regex.Replace(line.What, $@"{Regex.Escape(name)} \(([^()]+:\d+)\)", "$1") };
    }

    private static string EndOf(string output) => output.Split('\n') is { Length: > MaxOutputLines } lines
        ? string.Join('\n', lines[^MaxOutputLines..].Prepend("… see the HTML report for the earlier output"))
        : output;

    /// <summary>The pauses and faults that shrinking has left, or else the step after a number of choices.</summary>
    private static List<int> Deciding(SimulationFailure failure, int decidedAfter)
    {
        var lines = failure.Lines.SkipLast(1).Index().ToList();
        var ofSearch = lines.FindAll(static line => line.Item.IsOfSearch);
        return
        [
            .. (ofSearch.Count > 0 || decidedAfter == 0
                ? ofSearch
                : lines.Where(line => line.Item.Place.Choices >= decidedAfter).Take(1))
                .Select(static line => line.Index),
        ];
    }

    /// <summary>
    /// The lines to tell of a story: first those that decide, then those that say what was used, then the nearest to
    /// these and to the end. Routine lines come last. Each gap between them takes a line too.
    /// </summary>
    private static SortedSet<int> Told(IReadOnlyList<TraceLine> lines, List<int> deciding)
    {
        var count = lines.Count - 1;
        SortedSet<int> told = [];

        // What a machine does by itself, long before or after its fault, says little.
        var subjects = deciding.Where(_ => ControlledThreads.Machines is null).Select(i => lines[i].Who).ToHashSet();

        // That an uninvolved task starts or continues says nothing.
        var telling = Enumerable.Range(0, count).Where(
            i => lines[i].What is not ("starts" or "continues") || deciding is [] || subjects.Contains(lines[i].Who));
        var byWeight = telling.OrderBy(i => (
            !deciding.Contains(i),
            lines[i].IsRoutine,
            !lines[i].What.Contains(StepUses.Separator, StringComparison.Ordinal),
            !subjects.Contains(lines[i].Who),
            deciding.Append(count).Min(line => Math.Abs(line - i))));
        foreach (var i in count < MaxLines ? Enumerable.Range(0, count) : byWeight)
        {
            told.Add(i);
            var gaps = told.Append(count).Count(line => line > 0 && !told.Contains(line - 1));
            if (1 + told.Count + gaps > MaxLines)
            {
                told.Remove(i);
            }
        }

        return told;
    }

    private static string Story(SimulationFailure failure, List<int> deciding, bool isCauseKnown)
    {
        var count = failure.Lines.Count - 1;
        var marked = isCauseKnown ? "the steps that cause the failure" : "pauses and faults, which might be unrelated";
        var text = new StringBuilder(count == 0 ? "" : deciding is [] ? "trace\n" : $"trace     > marks {marked}\n");
        var next = 0;
        foreach (var i in Told(failure.Lines, deciding).Append(count))
        {
            text.Append(i == next ? "" : $"{Indent}… {i - next} more in the HTML report\n");
            text.Append(i == count ? "" : $"  {(deciding.Contains(i) ? '>' : ' ')} {i + 1,3} {failure.Lines[i]}\n");
            next = i + 1;
        }

        // On machines, the time between the last step and the failure shows how long nothing has happened.
        var last = $"{failure.Lines[^1]}".Split('\n')[0].TrimEnd();
        return text.Append(count == 0 || ControlledThreads.Machines is null ? "" : $"  > {count + 1,3} {last}\n")
            .ToString();
    }
}
