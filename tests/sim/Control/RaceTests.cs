using Vigil.Sim.Control;
using Xunit;

namespace Vigil.Tests.Sim.Control;

/// <summary>Race detection: which concurrent accesses are data races and which are not.</summary>
[Trait("Category", "Slow")]
public sealed class RaceTests
{
    private static readonly ScheduleOptions Options = new() { Executions = 200, FindsRaces = true };

    [Fact]
    public Task Concurrent_reads_of_a_collection_are_not_a_race() => StrictSearch.CheckAsync(Read, Options);

    [Fact]
    [Trait("Category", "Long")]
    public async Task Reversing_a_list_counts_as_a_write()
    {
        var failure = await Assert.ThrowsAsync<ControlledTestFailedException>(
            () => StrictSearch.CheckAsync(Reverse, Options));
        Assert.Contains("data race: a List is written in", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Long")]
    public Task Static_fields_of_different_generic_instantiations_do_not_race() =>
        StrictSearch.CheckAsync(WriteTwoCaches, Options);

    [Fact]
    public async Task Concurrent_writes_to_a_static_field_of_one_generic_instantiation_are_a_race()
    {
        var failure = await Assert.ThrowsAsync<ControlledTestFailedException>(
            () => StrictSearch.CheckAsync(WriteOneCache, Options));
        Assert.Contains("Cache.Value is written in", failure.Message, StringComparison.Ordinal);
    }

    private static Task Read()
    {
        List<int> list = [1, 2];
        SortedSet<int> set = [1, 2];
        var names = new SortedList<int, string> { [1] = "a" };
        return TwiceAsync(() =>
        {
            _ = list.AsReadOnly();
            _ = list.LastIndexOf(2) + list.Slice(0, 1).Count;
            _ = set.GetViewBetween(1, 2);
            _ = set.Reverse();
            _ = names.GetKeyAtIndex(0) + names.GetValueAtIndex(0);
        });
    }

    private static Task Reverse()
    {
        List<int> list = [1, 2];
        return TwiceAsync(() => list.Reverse());
    }

    private static Task WriteTwoCaches() => Task.WhenAll(
        Task.Run(static () => Cache<int>.Write(1)), Task.Run(static () => Cache<string>.Value = "a"));

    private static Task WriteOneCache() => TwiceAsync(static () => Cache<int>.Write(1));

    private static Task TwiceAsync(Action what) => Task.WhenAll(Task.Run(what), Task.Run(what));

    private static class Cache<T>
    {
        public static T? Value;

        public static void Write(T value) => Value = value;
    }
}
