using Vigil.Sim.Control;
using Vigil.Sim.RaceFinder;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Control;

/// <summary>State that a test reaches through code of .NET counts as shared.</summary>
[Trait("Category", "Slow")]
public sealed class LibraryStateTests
{
    private const string Tests = "Vigil.Fixtures.Kinds";

    private static readonly Lazy<Task<ControlledTests>> Opened = TestAssembly.Open(Tests);
    private static readonly ScheduleOptions Options = new() { Executions = 300, ShrinkTime = TimeSpan.Zero };

    [Fact]
    [Trait("Category", "Long")]
    public Task A_concurrent_dictionary_can_grow_while_it_is_copied() =>
        A_race_is_found("Sorted_concurrent_dictionary", "PAUSED before ConcurrentDictionary.CopyTo (after Count)");

    [Theory]
    [InlineData("Copy_of_a_list", "data race: a List is read")]
    [InlineData("Serialized_list", "data race: a List is read")]
    [InlineData("Enumerator_that_leaves_its_lock", "Collection was modified")]
    [InlineData("Hash", "data race: a HashAlgorithm is written")]
    [InlineData("Random_numbers", "data race: a Random is written")]
    [InlineData("Stream", "data race: a MemoryStream is written")]
    [InlineData("Table", "data race: a DataRowCollection is written")]
    [InlineData("Reference_cell", "PAUSED before ref.Value is written in LibraryStateTests.cs")]
    [InlineData("Weak_reference", "PAUSED before WeakReference.SetTarget is called")]
    [Trait("Category", "Long")]
    public async Task A_race_is_found(string test, string expected)
    {
        var result = await (await Opened.Value).SearchAsync($"{Tests}.LibraryStateTests.{test}", Options);
        Assert.Contains(expected, result.Failure?.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Copy_of_a_list")]
    [InlineData("Sorted_concurrent_dictionary")]
    [InlineData("Stream")]
    [InlineData("Reference_cell")]
    [Trait("Category", "Long")]
    public async Task An_exhaustive_search_includes_the_race(string test) =>
        Assert.True((await (await Opened.Value).ExhaustAsync($"{Tests}.LibraryStateTests.{test}", Options)).IsRed);

    [Fact]
    public async Task Safe_uses_pass_and_writes_to_different_slots_are_a_warning()
    {
        var result = await (await Opened.Value).SearchAsync($"{Tests}.LibraryStateTests.Safe_uses", Options);
        Assert.Null(result.Failure?.Text ?? result.NotSearched);
        Assert.StartsWith("a List is written", Assert.Single(result.Warnings), StringComparison.Ordinal);
    }
}
