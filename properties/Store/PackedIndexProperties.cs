using FsCheck;
using FsCheck.Fluent;
using Vigil.Core;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Properties.Store;

/// <summary>The pages of the index behave like ordinary collections.</summary>
public sealed class PackedIndexProperties
{
    private const int Lists = 4;

    /// <summary>Keys with long common prefixes, which differ in the extreme byte values or only in length.</summary>
    private static readonly Gen<byte[]> SimilarKey =
        from prefixLength in Gen.Choose(1, 24)
        from suffixLength in Gen.Choose(0, 3)
        from suffix in Gen.Elements<byte>(0, 1, 7, 255).ArrayOf(suffixLength)
        select (byte[])[.. new byte[prefixLength], .. suffix];

    /// <summary>A positive change appends items to a list, and a negative change removes items.</summary>
    private static readonly Gen<(int Slot, int Change)> Edit =
        Gen.Choose(0, Lists - 1).Zip(Gen.Choose(-9, 7), (slot, change) => (slot, change));

    [SeededProperty(MaxTest = 50)]
    public Property Packed_lists_keep_their_items_and_never_change_a_slice() =>
        Prop.ForAll(Edit.ArrayOf(200).Shrinking(), edits =>
        {
            var packed = new PackedLists<int>(Lists, packedBytes: 8 * sizeof(int), expectedItems: 0, new MemoryTally());
            var twins = Enumerable.Repeat<int[]>([], Lists).ToArray();
            var slices = new List<(int[] Expected, ArraySegment<int> Slice)>();
            foreach (var (slot, change) in edits)
            {
                int[] added = [.. Enumerable.Range(10 * slices.Count, Math.Max(0, change))];
                var removed = Math.Clamp(-change, 0, twins[slot].Length);
                twins[slot] = [.. twins[slot][removed..], .. added];
                if (change >= 0)
                {
                    packed.Append(slot, added);
                }
                else
                {
                    packed.RemoveFirst(slot, removed);
                }

                var (array, start, length) = packed.Locate(slot);
                slices.Add((twins[slot], new ArraySegment<int>(array, start, length)));
            }

            return slices.TrueForAll(taken => taken.Slice.SequenceEqual(taken.Expected));
        });

    [SeededProperty(MaxTest = 50)]
    public Property The_lowest_free_ID_is_allocated() =>
        Prop.ForAll(Gen.Choose(0, 24).ArrayOf(300).Shrinking(), toggled =>
        {
            var pages = new SlotPages<object>(pageBits: 2, _ => new object(), new MemoryTally());
            var free = new SortedSet<int>(Enumerable.Range(0, 25));
            foreach (var id in toggled)
            {
                if (free.Add(id))
                {
                    pages.Free(id);
                    Assert.False(pages.IsAllocated(id));
                }
                else
                {
                    Assert.Equal(free.Min, pages.Allocate());
                    free.Remove(free.Min);
                }
            }
        });

    [SeededProperty(MaxTest = 50)]
    public Property Versions_load_in_key_order_from_segments_in_any_order() =>
        Prop.ForAll(SimilarKey.ArrayOf(200).Shrinking(), keys =>
        {
            var store = new WatchableStore(new StoreOptions { Scale = StoreScale.Small });
            foreach (var key in keys)
            {
                store.Put(new PutOp(Bytes.Wrap(key), "value"));
            }

            var expected = Describe(store);
            var manifest = store.Checkpoint();
            store.Install(store.Build(manifest with { Segments = [.. manifest.Segments.Reverse()] }));

            Assert.Equal(expected, Describe(store));
            Assert.All(keys, key => Assert.Single(store.Range(new(KeyRange.Exact(Bytes.Wrap(key)))).Value.Kvs));
        });

    private static string[] Describe(WatchableStore store) =>
        [.. store.ReadSnapshot().Value.Events.Select(change => $"{change.Kv}")];
}
