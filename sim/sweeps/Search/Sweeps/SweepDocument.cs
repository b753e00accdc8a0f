using System.Globalization;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Strategies;

namespace Vigil.Sim.Sweeps;

/// <summary>
/// The file format of sweep results. It only contains names and text, so that it stays readable when types change.
/// </summary>
internal sealed record SweepDocument(
    string Kind,
    int Format,
    SweepDocument.PlanPart Sweep,
    SweepDocument.ShardPart? Shard,
    bool Complete,
    SweepDocument.CountsPart Counts,
    TimeSpan Elapsed,
    SortedDictionary<string, long> Marks,
    SortedDictionary<string, long> Broken,
    List<SweepDocument.FailurePart> Failures,
    SortedDictionary<string, long> Behaviours,
    SortedDictionary<string, long> Situations,
    CoverageEstimates? Stop = null)
{
    /// <summary>The CPU time; 0 in files of builds that did not measure it.</summary>
    public TimeSpan Cpu { get; init; }

    /// <summary>Creates a document.</summary>
    /// <param name="kind">The kind of file.</param>
    /// <param name="format">The version of the format.</param>
    /// <param name="plan">The plan of the sweep.</param>
    /// <param name="shard">The part; null for the merged results of all parts.</param>
    /// <param name="answer">The results.</param>
    public static SweepDocument Of(string kind, int format, SweepPlan plan, Shard? shard, SweepTotals answer)
    {
        var counts = answer.Counts;
        var (first, executions) = (shard ?? Sweeps.Shard.Whole).PartOf(plan.Executions, plan.Block);
        return new SweepDocument(
            kind,
            format,
            new PlanPart(
                $"0x{plan.FirstSeed:x}", plan.Executions, plan.Strategy.ToString(), plan.Mutant, plan.Build,
                plan.Members.Count == 0 ? null : plan.Members),
            shard is null ? null : new ShardPart(shard.Index, shard.Count, $"0x{plan.SeedOf(first):x}", executions),
            counts.Executions == executions,
            new CountsPart(
                counts.Executions, counts.Choices, counts.Steps, counts.Operations, counts.Events, counts.Simulated,
                counts.Pct)
            {
                Volume = counts.Volume,
            },
            answer.Elapsed,
            Sorted(Enum.GetValues<CoveragePoint>().Select(
                point => KeyValuePair.Create(point.ToString(), answer.Coverage[point]))),
            answer.Broken,
            [.. answer.Failures.Select(failure => new FailurePart(
                $"0x{failure.Seed:x}", failure.Law, failure.Message, failure.Schedule))],
            Sorted(answer.Behaviours.Times.Select(pair => KeyValuePair.Create($"{pair.Key:x16}", pair.Value))),
            Sorted(answer.Situations.Times.Select(pair => KeyValuePair.Create($"{pair.Key:x16}", pair.Value))))
        {
            Cpu = answer.Cpu,
        };
    }

    /// <summary>Converts the document to a shard's results and validates that its numbers are consistent.</summary>
    /// <exception cref="SweepFormatException">
    /// The numbers are inconsistent, or this build does not support a value.
    /// </exception>
    public ShardResult ToShardResult()
    {
        var shard = Shard is null ? null : Sweeps.Shard.Parse($"{Shard.Index}/{Shard.Of}");
        Demand(shard is not null, "its shard number is invalid");
        Demand(Sweep.Executions >= 1, "its sweep has no executions");
        var strategy = ToName<Strategy>("strategy", Sweep.Strategy);
        var plan = new SweepPlan(
            ToNumber(Sweep.FirstSeed), Sweep.Executions, strategy, Sweep.Mutant, Sorted(Sweep.Build))
        {
            Members = Sweep.Members ?? [],
        };
        Demand(plan.Members.All(members => members is >= 1 and <= 9), "its clusters must have 1 to 9 members");
        var result = new ShardResult(plan, shard ?? Sweeps.Shard.Whole, ToAnswer());
        var (first, executions) = result.Shard.PartOf(plan.Executions, plan.Block);
        Demand(Shard?.Executions == executions, "its number of executions does not match its shard");
        Demand(ToNumber(Shard?.FirstSeed ?? "") == plan.SeedOf(first), "its first seed does not match its shard");
        Demand(Counts.Executions <= executions, "it counts more executions than its shard has");
        Demand(Complete == result.IsDone, "its count of executions contradicts \"complete\"");
        foreach (var failure in result.Answer.Failures)
        {
            var place = unchecked(failure.Seed - plan.SeedOf(first));
            Demand(place < (ulong)Counts.Executions, $"seed 0x{failure.Seed:x} is not among its executions");
        }

        return result;
    }

    private SweepTotals ToAnswer()
    {
        long[] counts = [Counts.Executions, Counts.Choices, Counts.Steps, Counts.Operations, Counts.Events];
        Demand(
            counts.Min() >= 0 && Counts.VirtualTime >= TimeSpan.Zero && Elapsed >= TimeSpan.Zero,
            "a count is negative");
        var (pct, lanes, places, reach) = Counts.Pct;
        Demand(
            pct == 0 ? (lanes, places, reach) == (0, 0, 0) : pct > 0 && lanes >= 1 && places >= 2 && reach >= 0,
            "its numbers for PCT are invalid");
        Demand(pct <= Counts.Executions, "it counts more executions for PCT than were run");
        var answer = new SweepTotals
        {
            Counts = new SweepCounts(counts[0], counts[1], counts[2], counts[3], counts[4], Counts.VirtualTime)
            {
                Pct = Counts.Pct,
                Volume = Counts.Volume,
            },
            Elapsed = Elapsed,
            Cpu = Cpu,
        };
        foreach (var (name, times) in Marks)
        {
            Demand(times >= 0, $"coverage point {name} has the count {times}");
            answer.Coverage.Reach(ToName<CoveragePoint>("coverage point", name), times);
        }

        foreach (var (law, times) in Broken)
        {
            Demand(times > 0, $"property '{law}', violated {times} times, is invalid");
            var kept = Failures.Count(failure => failure.Law == law);
            Demand(kept == Math.Min(times, SweepTotals.MaxFailures), $"it has {kept} failures of {law}, of {times}");
            answer.Broken.Add(law, times);
        }

        foreach (var failure in Failures)
        {
            Demand(
                Broken.ContainsKey(failure.Law),
                $"the property '{failure.Law}' of a failure is not listed as violated");
            Demand(Path.GetFileName(failure.Schedule) == failure.Schedule, $"'{failure.Schedule}' is not a file name");
            answer.Failures.Add(
                new FoundFailure(ToNumber(failure.Seed), failure.Law, failure.Message, failure.Schedule));
        }

        foreach (var (behaviour, times) in Behaviours)
        {
            Demand(times > 0, $"equivalence class {behaviour} has no execution");
            answer.Behaviours.Add(ToNumber("0x" + behaviour), times);
        }

        foreach (var (situation, times) in Situations)
        {
            Demand(times > 0, $"situation {situation} has no execution");
            answer.Situations.Add(ToNumber("0x" + situation), times);
        }

        Demand(answer.BrokenCount <= Counts.Executions, "more executions violated a property than were run");
        Demand(
            answer.Behaviours.Executions == Counts.Executions,
            "its equivalence classes don't add up to its executions");
        Demand(
            answer.Situations.Executions == Counts.Executions, "its situations don't add up to its executions");
        return answer;
    }

    private static SortedDictionary<string, TValue> Sorted<TValue>(IEnumerable<KeyValuePair<string, TValue>> pairs)
    {
        var sorted = new SortedDictionary<string, TValue>(StringComparer.Ordinal);
        foreach (var (key, value) in pairs)
        {
            sorted.Add(key, value);
        }

        return sorted;
    }

    private static T ToName<T>(string what, string text)
        where T : struct, Enum
    {
        // Compare names, because Enum.Parse would accept numbers too.
        Demand(Enum.GetNames<T>().Contains(text), $"this build knows no {what} '{text}'");
        return Enum.Parse<T>(text);
    }

    private static ulong ToNumber(string text)
    {
        var number = 0UL;
        Demand(
            text.StartsWith("0x", StringComparison.Ordinal)
            && ulong.TryParse(text.AsSpan(2), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out number),
            $"'{text}' is not a number such as 0x2a");
        return number;
    }

    private static void Demand(bool isSo, string complaint)
    {
        if (!isSo)
        {
            throw new SweepFormatException($"The file's content is inconsistent: {complaint}.");
        }
    }

    internal sealed record PlanPart(
        string FirstSeed, long Executions, string Strategy, string Mutant, SortedDictionary<string, string> Build,
        IReadOnlyList<int>? Members = null);

    internal sealed record ShardPart(int Index, int Of, string FirstSeed, long Executions);

    internal sealed record CountsPart(
        long Executions, long Choices, long Steps, long Operations, long Events, TimeSpan VirtualTime,
        PctShare Pct)
    {
        /// <summary>All 0 in files of builds that did not measure it.</summary>
        public SweepVolume Volume { get; init; }
    }

    internal sealed record FailurePart(string Seed, string Law, string Message, string Schedule);
}
