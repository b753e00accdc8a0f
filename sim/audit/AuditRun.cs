using Vigil.Sim.Harness;

namespace Vigil.Sim.Audit;

/// <summary>Runs rounds sequentially, each with a new story.</summary>
/// <param name="target">The servers to audit.</param>
/// <param name="options">The scope and limits.</param>
/// <param name="files">Stores the failures.</param>
/// <param name="print">Called with each line of progress.</param>
/// <param name="time">The real clock.</param>
internal sealed class AuditRun(
    AuditTarget target, AuditOptions options, AuditFiles files, Action<string> print, TimeProvider time)
{
    private readonly long _start = time.GetTimestamp();
    private readonly Dictionary<string, FoundFault> _found = [];
    private TimeSpan _shrunk;

    private TimeSpan Elapsed => time.GetElapsedTime(_start);

    /// <summary>The violations found, one entry per law, in order of discovery.</summary>
    public IReadOnlyCollection<FoundFault> Found => _found.Values;

    /// <summary>The number of rounds.</summary>
    public int Rounds { get; private set; }

    /// <summary>The number of client calls checked.</summary>
    public long Operations { get; private set; }

    /// <summary>The number of watch events checked.</summary>
    public long Events { get; private set; }

    /// <summary>The number of rounds with an undecided verdict.</summary>
    public int Undecided { get; private set; }

    /// <summary>Oddities that are not violations, with their counts.</summary>
    public SortedDictionary<string, int> Notes { get; } = new(StringComparer.Ordinal);

    /// <inheritdoc cref="RoundResult.LeftOut"/>
    public SortedSet<string> LeftOut { get; } = new(StringComparer.Ordinal);

    /// <summary>Runs rounds until a limit is reached.</summary>
    /// <exception cref="AuditException">The servers can't be started or reached.</exception>
    public async Task RunAsync(CancellationToken stop)
    {
        // The time spent shrinking does not count towards the time limit for rounds.
        while (Rounds < options.Rounds && Elapsed - _shrunk < options.Time && !stop.IsCancellationRequested)
        {
            var members = target.IsOurs ? options.Members : target.Members;
            var story = AuditPlanGenerator.Draw(
                options.Seed, Rounds, members, options.Focus, options.RoundSeconds, target.IsOurs);
            if (await target.TryRunAsync(story, stop) is not { } result)
            {
                return;
            }

            Rounds++;
            Operations += result.History.Operations.Count(operation => operation.Client != Operation.TheStore);
            Events += result.Verdict.Events;
            LeftOut.UnionWith(result.LeftOut);
            Undecided += result.Verdict.IsUndecided ? 1 : 0;
            foreach (var note in result.Notes)
            {
                Notes[note.Split(':')[0]] = Notes.GetValueOrDefault(note.Split(':')[0]) + 1;
            }

            print($"{Elapsed.TotalSeconds,6:n1} s  round {Rounds}: {story.Title}, {story.Members} members, "
                + $"{result.History.Operations.Count:n0} calls, {result.Verdict.Events:n0} events, "
                + $"{result.Time.TotalSeconds:n1} s: "
                + $"{(result.Holds ? "all properties passed" : "BROKEN " + result.Law)}");
            if (!result.Holds)
            {
                await KeepAsync(result, stop);
                if (options.StopsAtFailure)
                {
                    return;
                }
            }
        }
    }

    private async Task KeepAsync(RoundResult result, CancellationToken stop)
    {
        if (_found.TryGetValue(result.Law, out var found))
        {
            found.Rounds++;
        }

        var name = $"round-{Rounds:0000}-{result.Law}";
        var path = await files.KeepAsync(name, result, target.Name);
        if (found is not null)
        {
            return;
        }

        found = new FoundFault(result, Elapsed, path);
        _found.Add(result.Law, found);
        print($"          {(result.Violations.Count > 0 ? result.Violations[0].Message : result.Complaints[0])}");
        print($"          saved as {path}");
        if (options.ShrinkTime > TimeSpan.Zero && !stop.IsCancellationRequested)
        {
            var begin = Elapsed;
            found.Smallest = await ShrinkAsync(
                target, result.Story with { Law = result.Law, FoundOn = target.Name }, options.ShrinkTime, print, time,
                stop);
            found.Path = await files.KeepAsync(name + ".small", found.Smallest);
            _shrunk += Elapsed - begin;
        }
    }

    /// <summary>Shrinks a story.</summary>
    /// <param name="target">The servers to run it on.</param>
    /// <param name="story">A story with the law that it broke.</param>
    /// <param name="longest">The time limit.</param>
    /// <param name="print">Called with each successful reduction.</param>
    /// <param name="time">The real clock.</param>
    /// <param name="stop">Stops shrinking and keeps the result so far.</param>
    public static async Task<AuditPlan> ShrinkAsync(
        AuditTarget target,
        AuditPlan story,
        TimeSpan longest,
        Action<string> print,
        TimeProvider time,
        CancellationToken stop)
    {
        var begin = time.GetTimestamp();
        var shrinker = new StoryShrinker(FailsAsync, new StoryShrinkerOptions
        {
            IsOver = () => IsOver(2.0 / 3),
            OnSmaller = smaller => print($"          shrunk from {story.Size} steps to {smaller.Size}"),
        });
        var smallest = await shrinker.ShrinkAsync(story);
        var (steady, failed) = await new FlakinessReducer(FailsAsync, () => IsOver(1)).SteadyAsync(smallest);
        if (stop.IsCancellationRequested)
        {
            return smallest;
        }

        print($"          fails in {failed} of {FlakinessReducer.Runs} runs");
        return steady;

        async Task<bool> FailsAsync(AuditPlan one) => (await target.TryRunAsync(one, stop))?.Breaks(story.Law) == true;

        bool IsOver(double share) =>
            stop.IsCancellationRequested || time.GetElapsedTime(begin) > longest * share;
    }
}

/// <summary>The first violation of a law, with its statistics.</summary>
internal sealed class FoundFault(RoundResult first, TimeSpan after, string path)
{
    /// <summary>The first round in which it was broken.</summary>
    public RoundResult First => first;

    /// <summary>The time until it was first broken.</summary>
    public TimeSpan After => after;

    /// <summary>The path of the smallest story.</summary>
    public string Path { get; set; } = path;

    /// <summary>The number of rounds in which it was broken.</summary>
    public int Rounds { get; set; } = 1;

    /// <summary>The smallest story so far, initially the original one.</summary>
    public AuditPlan Smallest { get; set; } = first.Story;
}
