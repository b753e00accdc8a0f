using FsCheck;
using FsCheck.Fluent;

namespace Vigil.Properties.Coyote;

/// <summary>What two to four tasks do to one store at the same time, and how Coyote schedules them.</summary>
/// <param name="Before">The number of puts before the tasks start.</param>
/// <param name="Tasks">The steps of each task.</param>
/// <param name="Seed">The seed of Coyote's scheduler.</param>
/// <param name="IsPct">Whether Coyote schedules by priorities (PCT), or else at random.</param>
/// <param name="Schedules">The number of interleavings to try.</param>
internal sealed record StoreCase(int Before, Step[][] Tasks, uint Seed, bool IsPct, uint Schedules)
{
    private const uint Usual = 5;

    /// <summary>A smaller case has other interleavings, so it takes more of them to find the failure again.</summary>
    private const uint WhileShrinking = 100;

    private static readonly Gen<string> Key = Gen.Elements("a", "b");

    private static readonly Gen<Step> Write = Gen.Frequency(
        (4, Key.Select(Step (key) => new Step.Put(key))),
        (1, Key.Select(Step (key) => new Step.Delete(key))),
        (1, Gen.Constant<Step>(new Step.PutBoth())),
        (3, Gen.Choose(0, 1).Select(Step (back) => new Step.Compact(back))));

    private static readonly Gen<Step> Watch =
        from key in Gen.Elements("a", null, null)
        from back in Gen.Elements<int?>(null, null, 0, 1, 2, 3)
        select (Step)new Step.Watch(key, back);

    private static readonly Gen<Step> WhileWatching = Gen.Frequency(
        (3, Gen.Constant<Step>(new Step.Read())), (3, Gen.Constant<Step>(new Step.Drop())), (2, Write));

    private static readonly Gen<Step[]> Writer = Some(Write, 1, 3);

    private static readonly Gen<Step[]> Watcher =
        from watch in Watch
        from rest in Some(WhileWatching, 0, 4)
        select rest.Prepend(watch).ToArray();

    private static readonly Gen<Step> AnyCall = Gen.Frequency(
        (2, Write),
        (1, Gen.Elements<int?>(null, 0, 1).Select(Step (back) => new Step.Range(back))),
        (4, Gen.Elements(Enum.GetValues<StoreCall>()).Select(Step (call) => new Step.OnStore(call))),
        (3, Gen.Elements(Enum.GetValues<StreamCall>()).Select(Step (call) => new Step.OnSharedStream(call))),
        (3, Gen.Constant<Step>(new Step.OnSharedStream(StreamCall.TryRead))));

    /// <summary>Cases with a writer, a watcher, and up to two more of either.</summary>
    public static Arbitrary<StoreCase> Arbitrary { get; } = Arb.From(
        from before in Gen.Choose(0, 3)
        from writer in Writer
        from watcher in Watcher
        from others in Some(Gen.OneOf(Writer, Watcher), 0, 2)
        from seed in Gen.Choose(0, int.MaxValue - 1)
        from isPct in Gen.Elements(false, true)
        select new StoreCase(before, [writer, watcher, .. others], (uint)seed, isPct, Usual),
        Shrink);

    /// <summary>Cases with a writer, a watcher, and two tasks that call any public member.</summary>
    public static Arbitrary<StoreCase> WithAllOperations { get; } = Arb.From(
        from basic in Arbitrary.Generator
        from callers in Some(AnyCall, 2, 6).ArrayOf(2)
        from preemptsAtFields in Gen.Elements(false, true)
        select basic with { Tasks = [.. basic.Tasks[..2], .. callers], PreemptsAtFields = preemptsAtFields },
        Arbitrary.Shrinker);

    /// <summary>Whether Coyote also preempts at each field access of the store.</summary>
    public bool PreemptsAtFields { get; init; }

    /// <summary>The number of puts and steps.</summary>
    public int Size => Before + Tasks.Sum(steps => steps.Length);

    /// <inheritdoc/>
    public override string ToString() =>
        $"{Before} puts, then {string.Join(" beside ", Tasks.Select(steps => $"[{string.Join<Step>(", ", steps)}]"))};"
        + $" {Schedules} {(IsPct ? "PCT" : "random")} schedules from seed {Seed}"
        + (PreemptsAtFields ? ", with preemption at fields" : "");

    private static Gen<T[]> Some<T>(Gen<T> item, int least, int most) =>
        Gen.Choose(least, most).SelectMany(count => item.ArrayOf(count));

    /// <summary>Tries both strategies, because one can miss a failure of a smaller case that the other finds.</summary>
    private static IEnumerable<StoreCase> Shrink(StoreCase large) => new[] { large.IsPct, !large.IsPct }
        .SelectMany(isPct => (large with { Schedules = WhileShrinking, IsPct = isPct }).Smaller());

    private static T[] Without<T>(T[] items, int index) => [.. items[..index], .. items[(index + 1)..]];

    /// <summary>The case with fewer tasks, first puts, steps or deletes. Two tasks always remain.</summary>
    private IEnumerable<StoreCase> Smaller()
    {
        for (var task = 0; task < Tasks.Length && Tasks.Length > 2; task++)
        {
            yield return this with { Tasks = Without(Tasks, task) };
        }

        for (var before = 0; before < Before; before++)
        {
            yield return this with { Before = before };
        }

        for (var task = 0; task < Tasks.Length; task++)
        {
            for (var step = Tasks[task].Length - 1; step >= 0; step--)
            {
                var fewer = Without(Tasks[task], step);
                yield return this with { Tasks = [.. Tasks[..task], fewer, .. Tasks[(task + 1)..]] };

                // A delete needs an earlier put, so a put in its place lets the case shrink further.
                if (Tasks[task][step] is Step.Delete delete)
                {
                    Step[] simpler = [.. fewer[..step], new Step.Put(delete.Key), .. fewer[step..]];
                    yield return this with { Tasks = [.. Tasks[..task], simpler, .. Tasks[(task + 1)..]] };
                }
            }
        }
    }
}
