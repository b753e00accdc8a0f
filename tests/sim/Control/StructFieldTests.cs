using Vigil.Sim.RaceFinder;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Control;

/// <summary>An access through the address of a field races unless it is atomic, or uses another member.</summary>
public sealed class StructFieldTests
{
    private const string Tests = "Vigil.Fixtures.Kinds.StructFieldTests";

    private static readonly Lazy<Task<ControlledTests>> Opened = TestAssembly.Open("Vigil.Fixtures.Kinds");

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("Racy_reset", "_cursor")]
    [InlineData("Racy_element_after_a_call", "_pair")]
    [InlineData("Correct_members", null)]
    public async Task The_default_search_has_the_right_verdict(string test, string? field)
    {
        var result = await (await Opened.Value).SearchAsync($"{Tests}.{test}", new() { Executions = 100 });

        Assert.Null(result.Failure?.Text ?? result.NotSearched);
        Assert.Equal(field is not null, result.Warnings.Count > 0);
        Assert.All(result.Warnings, race => Assert.Contains($"Tests.{field} is ", race, StringComparison.Ordinal));
    }

    [Theory]
    [Trait("Category", "Long")]
    [InlineData("Racy_method", "_cursor")]
    [InlineData("Racy_element", "_pair")]
    [InlineData("Racy_nullable", "_timeout")]
    [InlineData("Racy_argument", "_number")]
    [InlineData("Racy_reference", "_pair")]
    [InlineData("Correct_reads", null)]
    [InlineData("Correct_atomics", null)]
    [InlineData("Correct_lock_in_the_callee", null)]
    [InlineData("Correct_wait_before_the_write", null)]
    [InlineData("Correct_spin_lock", null)]
    public Task Further_accesses_have_the_right_verdict(string test, string? field) =>
        The_default_search_has_the_right_verdict(test, field);
}
