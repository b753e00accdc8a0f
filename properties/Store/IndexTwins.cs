using FsCheck;
using FsCheck.Fluent;
using Vigil.Core;
using Vigil.Tests.Support;
using static Vigil.Properties.Store.Draws;

namespace Vigil.Properties.Store;

/// <summary>The store's own data structures, compared with simple standard ones.</summary>
public sealed class IndexTwins
{
    private static readonly Bytes[] Keys = [.. Enumerable.Range(0, 3000).Select(Bytes (number) => $"{number:d4}")];

    /// <summary>Removals prevail towards the end, so that nodes become empty and are removed.</summary>
    private static readonly Gen<Enumeration> Enumerations =
        from growing in Changes(Key(3000), addPercent: 75).ArrayOf(2500)
        from dwindling in Changes(Key(3000), addPercent: 15).ArrayOf(1500)
        from start in Key(3000)
        select new Enumeration([.. growing, .. dwindling], start);

    private static readonly Gen<Round[]> Rounds =
        from growing in RoundOf(putPercent: 70).ArrayOf(200)
        from dwindling in RoundOf(putPercent: 20).ArrayOf(100)
        select (Round[])[.. growing, .. dwindling];

    private static readonly Gen<KeyRange> Interval = Gen.Choose(0, 39).Zip(
        Gen.Choose(0, 41),
        (from, end) => end == 41 ? KeyRange.From(Keys[from]) : new KeyRange(Keys[from], Keys[from + 1 + (end % 7)]));

    [SeededProperty(MaxTest = 40)]
    public Property A_key_tree_enumerates_like_a_sorted_set() => Prop.ForAll(Enumerations.Shrinking(), test =>
    {
        var tree = new KeyTree(StoreScale.Small);
        var twin = new SortedSet<Bytes>();
        foreach (var (key, isAdded) in test.Changes)
        {
            if (isAdded && twin.Add(key))
            {
                tree.FindOrAdd(key);
            }
            else if (!isAdded && twin.Remove(key))
            {
                tree.Remove(key);
            }
        }

        var below = new KeyRange(KeyRange.All.Key, test.From);
        return Walk(tree.Seek(test.From)).SequenceEqual(twin.Where(key => key >= test.From))
            && Walk(tree.SeekLast(below)).SequenceEqual(twin.Reverse().Where(below.Contains))
            && tree.Count == twin.Count;
    });

    [SeededProperty(MaxTest = 40)]
    public Property The_keys_of_a_range_are_counted_like_in_a_sorted_set() => Prop.ForAll(Rounds.Shrinking(), rounds =>
    {
        var keys = new KeyTree(StoreScale.Small);
        var values = new ValueSegments(StoreScale.Default);
        var twin = new SortedSet<Bytes>();
        var revision = 1;
        foreach (var (writes, range) in rounds)
        {
            foreach (var (key, isPut, isCompacted) in writes)
            {
                revision++;
                if (isPut)
                {
                    twin.Add(key);
                    var kv = new KeyValue(key, default, revision, revision, 1, 0);
                    keys.Append(keys.FindOrAdd(key), values.Append(kv, sub: 0));
                }
                else if (twin.Remove(key))
                {
                    var index = keys.FindOrAdd(key);
                    keys.Append(index, values.Append(KeyValue.Tombstone(key, revision), sub: 0));
                    if (isCompacted)
                    {
                        index.Compact(revision + 1, values);
                        keys.Remove(key);
                    }
                }
            }

            var open = KeyRange.From(range.Key);
            if (keys.CountLive(range) != twin.Count(range.Contains)
                || keys.CountLive(open) != twin.Count(open.Contains))
            {
                return false.Label($"{range} after {revision}");
            }
        }

        return true.ToProperty();
    });

    [SeededProperty(MaxTest = 200)]
    public Property An_interval_tree_finds_the_same_ranges_as_a_linear_search() =>
        Prop.ForAll(Changes(Interval, addPercent: 67).ArrayOf(300).Shrinking(), changes =>
        {
            var tree = new IntervalTree<Holder>(static () => new Holder());
            var twin = new SortedDictionary<string, KeyRange>(StringComparer.Ordinal);
            foreach (var (range, isAdded) in changes)
            {
                if (isAdded)
                {
                    tree.FindOrAdd(range).Range = range;
                    twin[range.ToString()] = range;
                }
                else if (twin.Remove(range.ToString()))
                {
                    tree.Remove(range);
                }
            }

            foreach (var key in Keys[..40])
            {
                var found = new List<Holder>();
                tree.Stab(key, found);
                var expected = twin.Where(range => range.Value.Contains(key)).Select(range => range.Key);
                if (!found.Select(holder => $"{holder.Range}").Order(StringComparer.Ordinal).SequenceEqual(expected))
                {
                    return false.Label($"key {key}");
                }
            }

            return (tree.Count == twin.Count).ToProperty();
        });

    private static IEnumerable<Bytes> Walk(KeyCursor cursor)
    {
        while (cursor.TryNext(out var index))
        {
            yield return index.Key;
        }
    }

    private static Gen<Bytes> Key(int keys) => Gen.Choose(0, keys - 1).Select(number => Keys[number]);

    private static Gen<Change<T>> Changes<T>(Gen<T> item, int addPercent) =>
        item.Zip(Chance(addPercent), (changed, isAdded) => new Change<T>(changed, isAdded));

    private static Gen<Round> RoundOf(int putPercent) =>
        Changes(Key(1000), putPercent)
            .Zip(Chance(50), (change, isCompacted) => new Write(change.Item, change.IsAdded, isCompacted))
            .ArrayOf(10)
            .Zip(
                Gen.Choose(0, 999).Zip(Gen.Choose(1, 500), (from, keys) => new KeyRange(Keys[from], Keys[from + keys])),
                (writes, range) => new Round(writes, range));

    private sealed record Change<T>(T Item, bool IsAdded);

    private sealed record Write(Bytes Key, bool IsPut, bool IsCompacted);

    private sealed record Enumeration(Change<Bytes>[] Changes, Bytes From)
    {
        public override string ToString() => Records.Describe(this);
    }

    /// <summary>Some writes, and the range whose keys are counted after them.</summary>
    private sealed record Round(Write[] Writes, KeyRange Counted)
    {
        public override string ToString() => Records.Describe(this);
    }

    private sealed class Holder
    {
        public KeyRange Range { get; set; }
    }
}
