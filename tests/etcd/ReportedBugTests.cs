using Vigil.Sim.Etcd;
using Vigil.Tests.Etcd.Consumers;
using Xunit;
using Xunit.Abstractions;

namespace Vigil.Tests.Etcd;

/// <summary>With the default settings, reported kinds of bugs are found, and the corrected programs pass.</summary>
[Trait("Category", "Long")]
public sealed class ReportedBugTests(ITestOutputHelper output)
{
    public static TheoryData<string> Kinds { get; } =
    [
        .. typeof(ReportedLeaseCases).GetMethods().Concat(typeof(ReportedDataCases).GetMethods())
            .Where(static method => method.IsDefined(typeof(EtcdPropertyAttribute), inherit: false))
            .Select(static method => method.Name),
    ];

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task The_bug_is_found(string kind)
    {
        var report = await Find<BuggyLeases, BuggyData>(kind).FailAsync();
        output.WriteLine(report);
        Assert.Matches("(All|Contains|Equal|Single|True)Exception", report);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task The_corrected_program_passes(string kind) =>
        output.WriteLine(await Find<CorrectedLeases, CorrectedData>(kind).CheckAsync(Cases.Settings));

    private static EtcdTest Find<TLeases, TData>(string kind) => typeof(TLeases).GetMethod(kind) is null
        ? Cases.Of<TData>(kind, canUseMachines: true)
        : Cases.Of<TLeases>(kind, canUseMachines: true);
}
