using FsCheck;
using FsCheck.Fluent;
using Vigil.Core;
using Vigil.Sim.Engine.Choices;
using Vigil.Tests.Support;

namespace Vigil.Properties.Store;

/// <summary>The store's own data structures, compared with simple standard ones.</summary>
public sealed class IndexTwins
{
    [SeededProperty(MaxTest = 40)]
    public Property A_key_tree_enumerates_like_a_sorted_set(int seed)
    {
        var walk = new RandomWalk(unchecked((uint)seed));
        var tree = new KeyTree(order: 4);
        var twin = new SortedSet<Bytes>();
        for (var i = 0; i < 4000; i++)
        {
            // Removals prevail towards the end, so that nodes become empty and are removed.
            var key = KeyOf(walk.Choose(ChoiceKind.Workload, "key", 3000));
            var isGrowing = walk.Choose(ChoiceKind.Workload, "grow", 100) < (i < 2500 ? 75 : 15);
            if (isGrowing && twin.Add(key))
            {
                tree.Add(new KeyIndex(key));
            }
            else if (!isGrowing && twin.Remove(key))
            {
                tree.Remove(key);
            }
        }

        var from = KeyOf(walk.Choose(ChoiceKind.Workload, "from", 3000));
        var walked = new List<Bytes>();
        var cursor = tree.Seek(from);
        while (cursor.TryNext(out var index))
        {
            walked.Add(index.Key);
        }

        return (walked.SequenceEqual(twin.Where(key => key >= from)) && tree.Count == twin.Count).Label($"from {from}");
    }

    [SeededProperty(MaxTest = 40)]
    public Property The_keys_of_a_range_are_counted_like_in_a_sorted_set(int seed)
    {
        var walk = new RandomWalk(unchecked((uint)seed));
        var keys = new KeyTree(order: 4);
        var values = new ValueSegments(StoreScale.Default);
        var twin = new SortedSet<Bytes>();
        for (var revision = 2; revision < 3000; revision++)
        {
            var key = KeyOf(walk.Choose(ChoiceKind.Workload, "key", 1000));
            var isPut = walk.Choose(ChoiceKind.Workload, "put", 100) < (revision < 2000 ? 70 : 20);
            var index = keys.Find(key) ?? new KeyIndex(key);
            if (isPut)
            {
                twin.Add(key);
                keys.Append(index, values.Append(new KeyValue(key, default, revision, revision, 1, 0), sub: 0));
            }
            else if (twin.Remove(key))
            {
                keys.Append(index, values.Append(KeyValue.Tombstone(key, revision), sub: 0));
                if (walk.Choose(ChoiceKind.Workload, "compact", 2) == 0)
                {
                    keys.Remove(key);
                }
            }

            if (revision % 10 == 0)
            {
                var first = walk.Choose(ChoiceKind.Workload, "from", 1000);
                var range = new KeyRange(KeyOf(first), KeyOf(first + 1 + walk.Choose(ChoiceKind.Workload, "end", 500)));
                var open = KeyRange.From(range.Key);
                if (keys.CountLive(range) != twin.Count(range.Contains)
                    || keys.CountLive(open) != twin.Count(open.Contains))
                {
                    return false.Label($"{range} after {revision}");
                }
            }
        }

        return true.ToProperty();
    }

    [SeededProperty(MaxTest = 200)]
    public Property An_interval_tree_finds_the_same_ranges_as_a_linear_search(int seed)
    {
        var walk = new RandomWalk(unchecked((uint)seed));
        var tree = new IntervalTree<Holder>(static () => new Holder());
        var twin = new SortedDictionary<string, KeyRange>(StringComparer.Ordinal);
        for (var i = 0; i < 300; i++)
        {
            var range = RangeOf(walk);
            if (walk.Choose(ChoiceKind.Workload, "add", 3) > 0)
            {
                tree.FindOrAdd(range).Range = range;
                twin[range.ToString()] = range;
            }
            else if (twin.Remove(range.ToString()))
            {
                tree.Remove(range);
            }
        }

        for (var key = 0; key < 40; key++)
        {
            var found = new List<Holder>();
            tree.Stab(KeyOf(key), found);
            var expected = twin.Values.Where(range => range.Contains(KeyOf(key))).Select(range => range.ToString());
            if (!found.Select(holder => holder.Range.ToString()).Order(StringComparer.Ordinal).SequenceEqual(expected))
            {
                return false.Label($"key {key}");
            }
        }

        return (tree.Count == twin.Count).ToProperty();
    }

    private static Bytes KeyOf(int number) => $"{number:d4}";

    private static KeyRange RangeOf(RandomWalk walk)
    {
        var from = walk.Choose(ChoiceKind.Workload, "from", 40);
        var end = walk.Choose(ChoiceKind.Workload, "end", 42);
        return end == 41 ? KeyRange.From(KeyOf(from)) : new KeyRange(KeyOf(from), KeyOf(from + 1 + (end % 7)));
    }

    private sealed class Holder
    {
        public KeyRange Range { get; set; }
    }
}
