using System.CommandLine;

namespace Vigil.Sim.Cli;

/// <summary>Adds examples to the help of commands.</summary>
internal static class Examples
{
    private static readonly SortedDictionary<string, string[]> All = new(StringComparer.Ordinal)
    {
        ["audit"] =
        [
            "audit --etcd /usr/bin/etcd --seconds 60",
            "audit --etcd /usr/bin/etcd --members 3 --focus members --rounds 20",
            "audit --endpoints http://127.0.0.1:2379 --focus watch",
        ],
        ["audit check"] = ["audit check docs/audit/gap.history.json"],
        ["audit diff"] = ["audit diff --vigil /usr/local/bin/vigil --rounds 20"],
        ["audit replay"] = ["audit replay docs/audit/tombstone.story.json --etcd /usr/bin/etcd --runs 10"],
        ["audit shrink"] = ["audit shrink audits/…/Unique.story.json --etcd /usr/bin/etcd --seconds 60"],
        ["check"] = ["check MyTests.dll"],
        ["compare"] = ["compare", "compare --seeds 5 -n 1000"],
        ["exhaust"] =
        [
            "exhaust --scope watch-reconnect", "exhaust --scope watch-reconnect --mutant ResumeAtProgress",
            "exhaust", "exhaust --scope blocked --mutant DropWhenBlocked", "exhaust --scope put --estimate Random Urw",
            "exhaust --scope raft-crash", "exhaust --scope raft-elections --mutant SkipUpToDate",
            "exhaust --scope raft-term --more 1", "exhaust --scope watch-reconnect --writes 4 --seconds 60",
        ],
        ["explain"] = ["explain failures/RepeatAfterSync-*.schedule.json -o page.html"],
        ["merge"] = ["merge sweeps/one --out sweeps/one/merged.json", "merge sweeps/one --partial -w json"],
        ["etcd-bugs"] = ["etcd-bugs --list"],
        ["bugs"] =
        [
            "bugs --seeds 3", "bugs --mutant SplitRevision --strategy Random Pct3 Pos",
            "bugs --seeds 1 --shrink", "bugs --refresh sim/mutants/schedules",
        ],
        ["replay"] =
        [
            "replay failures/RepeatAfterSync-*.schedule.json",
            "replay --seed 0x1 --mutant RepeatAfterSync",
            "replay MyTests.dll --filter Cache --seed 0x2a --from 0x1",
            "replay --debug failures/MyTests_Cache.schedule.json",
            "replay --debug --step 7 failures/RepeatAfterSync-*.schedule.json",
            "replay --test failures/RepeatAfterSync-*.schedule.json",
        ],
        ["run"] =
        [
            "run MyTests.dll", "run MyTests.dll --filter Cache --seconds 300 --junit results.xml",
            "run MyTests.dll --faults pause,clock,http", "run MyTests.dll --filter Stock --exhaust -n 20000",
            "run", "run --members 3", "run -n 100000 --seed 0x2a --strategy Portfolio", "run --mutant RepeatAfterSync",
            "run --suite Store", "run --suite Recipes --scope Mutex -n 100",
            "run --guided -n 1000000 --seconds 600 --keep corpus.txt",
        ],
        ["test"] =
        [
            "test", "test Shop.slnx --filter 'Name~Cache&Category!=Slow' --faults cancel",
            "test --total-seconds 600 --shard 1/4 --baseline known-failures.txt --junit results.xml",
        ],
        ["score"] =
        [
            "score --sample 200", "score --project core --shard 1/4 --out score",
            "score --mutant 2f1c0a9b3d --no-build",
        ],
        ["shrink"] = ["shrink failures/RepeatAfterSync-*.schedule.json -n 50000"],
        ["sweep"] =
        [
            "sweep --shard 1/2 --out sweeps/one -n 100000", "sweep --shard 1/2 --out sweeps/clusters --members 3 5",
        ],
    };

    /// <summary>Adds examples to the descriptions of a command's subcommands, and theirs.</summary>
    public static void AddTo(Command command)
    {
        foreach (var subcommand in command.Subcommands)
        {
            AddTo(subcommand);
            if (All.TryGetValue(SimCommand.PathOf(subcommand).Trim(), out var examples))
            {
                subcommand.Description += "\n\nExamples:\n"
                    + string.Join('\n', examples.Select(example => $"  {ThisProgram.Name} {example}"));
            }
        }
    }
}
