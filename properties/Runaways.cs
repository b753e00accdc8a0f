using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Properties;

/// <summary>A bug that loops or allocates without end fails each kind of property, with a report.</summary>
[Trait("Category", "Slow")]
public sealed class Runaways
{
    [Theory]
    [InlineData(nameof(CompactionErrors.Under_Coyote))]
    [InlineData(nameof(CompactionErrors.On_three_members))]
    [InlineData(nameof(CompactionErrors.Embedded_in_memory))]
    [InlineData(nameof(CompactionErrors.With_every_option))]
    public async Task A_property_reports_the_limit_and_its_seed(string test)
    {
        await AssertReportsAsync("ReadForever", "It has run for 3 s of real time", TimeSpan.FromSeconds(3));
        await AssertReportsAsync("AllocateForever", "It holds more than 256 MiB of memory", TimeSpan.FromMinutes(1));

        async Task AssertReportsAsync(string bug, string excess, TimeSpan stepTime)
        {
            var property = typeof(CompactionErrors).GetMethod(test)!;
            var (_, failure, _) = await PropertyRun.RunAsync(property, [], bug, limits: (stepTime, 256 << 20));
            Assert.Matches($"(?s)^BROKEN [^\\n]* does not end[^\\n]*{excess}.*\\nseed +0x.*\\nby seed .*{bug}", failure);
        }
    }
}
