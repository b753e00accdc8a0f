using Vigil.Sim.Testing;
using Vigil.Tests.Etcd.Consumers;
using Xunit;

namespace Vigil.Tests.Etcd;

/// <summary>The search tries each call with each fault, with durations that follow from the clients' TTLs.</summary>
[Trait("Category", "Slow")]
public sealed class AimedFaultTests
{
    public static TheoryData<string> Kinds { get; } =
    [
        nameof(LeaderCases.WritesWithoutFence), nameof(LeaderCases.MeasuresAgeByWallClock),
        nameof(LeaderCases.StaysOnSilentMember),
    ];

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task The_default_budget_finds_the_bug(string kind) => Assert.Matches(
        "(Equal|True)Exception", (await Cases.Of<BuggyLeaders>(kind).FindAsync(onMachines: false, seed: 1)).Message);

    [Theory]
    [Trait("Category", "Long")]
    [MemberData(nameof(Kinds))]
    public async Task The_corrected_program_passes(string kind) =>
        Assert.Null((await Cases.Of<CorrectedLeaders>(kind).FindAsync(onMachines: false, seed: 1)).Message);

    [Fact]
    public async Task A_client_leaves_a_member_whose_calls_the_caller_cancels() => Assert.Equal(
        (8, null),
        await Cases.Of<CorrectedLeaders>(nameof(LeaderCases.StaysOnSilentMember)).FindAsync(false, seed: 1, 8));

    [Fact]
    public void The_search_does_not_depend_on_the_number_of_workers()
    {
        var test = Cases.Of<CorrectedLeaders>(nameof(LeaderCases.MeasuresAgeByWallClock));
        var options = new SimulationOptions { Executions = 12 };

        Assert.Equal(
            Simulation.Search(options, test.RunAsync).Hash,
            Simulation.Search(options with { Workers = 3 }, test.RunAsync).Hash);
    }
}
