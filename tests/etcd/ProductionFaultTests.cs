using Vigil.Sim.Etcd;
using Vigil.Tests.Etcd.Consumers;
using Xunit;
using Xunit.Abstractions;

namespace Vigil.Tests.Etcd;

/// <summary>Each variation of the store and each fault finds its bug, and spares the corrected code.</summary>
[Trait("Category", "Slow")]
public sealed class ProductionFaultTests(ITestOutputHelper output)
{
    private const string OnMachines = nameof(ProductionCases.SendsNoPings);

    public static TheoryData<string> Kinds { get; } =
    [
        .. typeof(ProductionCases).GetMethods()
            .Where(static method => method.IsDefined(typeof(EtcdPropertyAttribute), inherit: false))
            .Select(static method => method.Name).Except([OnMachines]),
    ];

    [Theory]
    [MemberData(nameof(Kinds))]
    public Task The_bug_is_found(string kind) => FindAsync(kind, seeds: [1]);

    [Theory]
    [Trait("Category", "Long")]
    [MemberData(nameof(Kinds))]
    [InlineData(OnMachines)]
    public Task Each_seed_finds_the_bug(string kind) => FindAsync(kind, seeds: [1, 10_000, 20_000, 30_000, 40_000]);

    [Theory]
    [MemberData(nameof(Kinds))]
    public Task The_corrected_copy_passes(string kind) => PassAsync(kind, executions: 20);

    [Theory]
    [Trait("Category", "Long")]
    [MemberData(nameof(Kinds))]
    [InlineData(OnMachines)]
    public Task The_corrected_copy_passes_a_long_search(string kind) => PassAsync(kind, executions: 1000);

    private static async Task PassAsync(string kind, int executions)
    {
        var result = await Cases.Of<CorrectedCopies>(kind).FindAsync(kind == OnMachines, seed: 1, executions);
        Assert.Equal((executions, null), result);
    }

    private async Task FindAsync(string kind, ulong[] seeds)
    {
        foreach (var seed in seeds)
        {
            var (execution, message) = await Cases.Of<BuggyCopies>(kind).FindAsync(kind == OnMachines, seed);
            Assert.Matches("(Equal|Fail)Exception", message);
            output.WriteLine($"{kind} was found in execution {execution}.");
        }
    }
}
