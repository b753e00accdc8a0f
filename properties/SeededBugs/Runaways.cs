using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Properties.SeededBugs;

/// <summary>A bug that loops or allocates without end fails each kind of property, with a report.</summary>
[Trait("Category", "Slow")]
public sealed class Runaways
{
    [Theory]
    [InlineData(nameof(CompactionErrors.Under_Coyote))]
    [InlineData(nameof(CompactionErrors.With_every_option))]
    public async Task A_loop_fails_the_property_with_its_seed(string test)
    {
        var property = typeof(CompactionErrors).GetMethod(test)!;
        var stepTime = TimeSpan.FromSeconds(5);
        var (_, failure, _) = await PropertyRun.RunAsync(property, [], "ReadForever", stepTime: stepTime);
        Assert.Matches(@"(?s)^BROKEN .* does not end[^\n]*It has run for 5 s.*\nby seed .*ReadForever", failure);
    }

    [Theory]
    [InlineData(nameof(CompactionErrors.On_three_members))]
    [InlineData(nameof(CompactionErrors.Embedded_in_memory))]
    [Trait("Category", "Long")]
    public Task A_loop_fails_the_properties_of_other_stores(string test) =>
        A_loop_fails_the_property_with_its_seed(test);

    /// <summary>Only the end of its process stops such a step, so the property runs in another process.</summary>
    [Theory]
    [InlineData(nameof(CompactionErrors.Embedded_in_memory))]
    public async Task A_step_that_allocates_without_end_is_reported_with_its_command(string test)
    {
        var filter = $"FullyQualifiedName={typeof(CompactionErrors)}.{test}";
        var (exitCode, output, errors) = await Programs
            .Of("dotnet", "test", typeof(Runaways).Assembly.Location, "--filter", filter)
            .WithVariable(TestVariables.Mutant, "AllocateForever")
            .WithVariable("DOTNET_GCHeapHardLimit", "0xC0000000")
            .RunAsync();
        Assert.NotEqual(0, exitCode);
        Assert.Matches(@"(?s)BROKEN .*It holds more than 768 MiB.*\nby seed .*AllocateForever", output + errors);
    }

    [Theory]
    [InlineData(nameof(CompactionErrors.With_every_option))]
    [Trait("Category", "Long")]
    public Task A_sequential_step_that_allocates_without_end_is_reported(string test) =>
        A_step_that_allocates_without_end_is_reported_with_its_command(test);
}
