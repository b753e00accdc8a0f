using Vigil.Sim.Etcd;
using Vigil.Tests.Etcd.Consumers;
using Xunit;
using Xunit.Abstractions;

namespace Vigil.Tests.Etcd;

/// <summary>Reported kinds of bugs: on Vigil.Client in the fast mode, and on dotnet-etcd on machines.</summary>
[Trait("Category", "Slow")]
public sealed class ConsumerTests(ITestOutputHelper output)
{
    private const string FailedAssertion = "(Equal|True|Contains|Single)Exception|The watch has a gap";

    public static TheoryData<string> Kinds { get; } =
    [
        .. typeof(ConsumerCases).GetMethods()
            .Where(static method => method.IsDefined(typeof(EtcdPropertyAttribute), inherit: false))
            .Select(static method => method.Name),
    ];

    [Theory]
    [MemberData(nameof(Kinds))]
    public Task Each_seed_finds_the_bug(string kind) => FindAsync(kind, onMachines: false);

    [Theory]
    [MemberData(nameof(Kinds))]
    [Trait("Category", "Long")]
    public Task On_machines_each_seed_finds_the_bug(string kind) => FindAsync(kind, onMachines: true);

    [Theory]
    [MemberData(nameof(Kinds))]
    public Task The_corrected_consumer_passes(string kind) => PassAsync(kind, onMachines: false, executions: 30);

    [Theory]
    [MemberData(nameof(Kinds))]
    [Trait("Category", "Long")]
    public Task The_corrected_consumer_passes_a_long_search(string kind) => PassAsync(kind, onMachines: false, 1000);

    [Theory]
    [MemberData(nameof(Kinds))]
    [Trait("Category", "Long")]
    public Task On_machines_the_corrected_consumer_passes(string kind) => PassAsync(kind, onMachines: true, 1000);

    [Theory]
    [MemberData(nameof(Kinds))]
    [Trait("Category", "Long")]
    public Task The_trace_is_short(string kind) => CheckTraceAsync(kind, onMachines: false);

    [Theory]
    [MemberData(nameof(Kinds))]
    [Trait("Category", "Long")]
    public Task On_machines_the_trace_is_short(string kind) => CheckTraceAsync(kind, onMachines: true);

    private async Task FindAsync(string kind, bool onMachines)
    {
        var found = new List<int>();
        foreach (var seed in (ulong[])[1, 10_000, 20_000, 30_000, 40_000])
        {
            var (execution, message) = await Cases.Of<BuggyConsumers>(kind).FindAsync(onMachines, seed);
            Assert.Matches(FailedAssertion, message);
            found.Add(execution);
        }

        output.WriteLine($"{kind} was found in the executions {string.Join(", ", found)}.");
    }

    private async Task PassAsync(string kind, bool onMachines, int executions)
    {
        var test = Cases.Of<CorrectedConsumers>(kind);
        var settings = Cases.Settings with { Executions = $"{executions}" };
        var summary = await (onMachines ? test.CheckOnMachinesAsync(settings) : test.CheckAsync(settings));
        output.WriteLine(summary);
        Assert.Contains($"{executions:n0} executions", summary, StringComparison.Ordinal);
    }

    private async Task CheckTraceAsync(string kind, bool onMachines)
    {
        var report = await Cases.Of<BuggyConsumers>(kind).FailAsync(onMachines);
        output.WriteLine(report);
        Assert.Matches(FailedAssertion, report);
        Assert.InRange(Cases.TraceOf(report).Count, 3, 20);
        Assert.DoesNotContain("more in the HTML report", report, StringComparison.Ordinal);
    }
}
