using FsCheck;
using FsCheck.Fluent;
using Vigil.Sim.Strategies;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Testing;

/// <summary>The environment variables that set the size of sweeps and property tests.</summary>
[Collection(AloneTests.Name)]
public sealed class BudgetTests : IDisposable
{
    private readonly Dictionary<string, string?> _original = new[]
    {
        TestVariables.Scale, TestVariables.Executions, TestVariables.Seconds, TestVariables.Shard,
        TestVariables.Strategy,
    }.ToDictionary(static name => name, Environment.GetEnvironmentVariable);

    public BudgetTests() => _original.Keys.ToList().ForEach(static name => Set(name, null));

    [Theory]
    [InlineData(null, null, 15, 1)]
    [InlineData("10", null, 150, 10)]
    [InlineData(null, "20000", 20_000, 2)]
    [InlineData("10", "20000", 20_000, 2)]
    public void The_scale_multiplies_the_usual_size_unless_the_executions_are_fixed(
        string? scale, string? executions, int expectedExecutions, double expectedRounds)
    {
        Set(TestVariables.Scale, scale);
        Set(TestVariables.Executions, executions);

        Assert.Equal(expectedExecutions, Budget.Scale(15).Executions);
        Assert.Equal(expectedRounds, Budget.ForProperty().Rounds);
    }

    [Fact]
    public void The_replay_command_repeats_the_scale()
    {
        Set(TestVariables.Scale, "10");

        Assert.Equal(["VIGIL_SIM_SCALE=10"], Budget.VariablesFor(mutant: ""));
    }

    [Fact]
    public void A_strategy_is_read_in_any_case()
    {
        Set(TestVariables.Strategy, "pct3");

        Assert.Equal((Strategy.Pct3, Strategy.Pct3), (Budget.Scale(15).Strategy, Budget.For(15).Strategy));
    }

    [Fact]
    public async Task A_scale_adds_cases_and_shards_divide_them()
    {
        var usual = await RunAsync();
        Set(TestVariables.Scale, "3");
        var scaled = await RunAsync();
        Set(TestVariables.Shard, "1/2");
        var first = await RunAsync();
        Set(TestVariables.Shard, "2/2");
        var second = await RunAsync();

        Assert.Equal(usual, scaled.Take(Numbers.Count));
        Assert.Equal(3 * Numbers.Count, scaled.Distinct().Count());
        Assert.Equal(3 * Numbers.Count, first.Union(second).Count());
        Assert.Equal(first.Count, second.Count);
    }

    [Fact]
    public async Task The_time_limit_ends_a_property()
    {
        const int Scale = 10_000;
        Set(TestVariables.Scale, $"{Scale}");
        Set(TestVariables.Seconds, "1");

        var (output, failure, _) = await PropertyRun.RunAsync(
            typeof(Numbers).GetMethod(nameof(Numbers.Counts))!, [], bug: "");

        Assert.Null(failure);
        Assert.InRange(Summary.CheckedWork.Find(output)!.Cases, 1, (Scale * Numbers.ManyCases) - 1);
    }

    [Theory]
    [InlineData(TestVariables.Scale, "0")]
    [InlineData(TestVariables.Scale, "10001")]
    [InlineData(TestVariables.Scale, "0.5")]
    [InlineData(TestVariables.Scale, "10x")]
    [InlineData(TestVariables.Executions, "0")]
    [InlineData(TestVariables.Seconds, "0")]
    [InlineData(TestVariables.Seconds, "1m")]
    [InlineData(TestVariables.Shard, "2")]
    [InlineData(TestVariables.Shard, "0/4")]
    [InlineData(TestVariables.Shard, "5/4")]
    [InlineData(TestVariables.Strategy, "NoSuchStrategy")]
    [InlineData(TestVariables.Strategy, "99")]
    public async Task An_invalid_value_is_rejected_with_the_name_of_the_variable(string name, string value)
    {
        Set(name, value);

        var ofSweep = Assert.Throws<InvalidOperationException>(() => Budget.Scale(15));
        var ofProperty = await Assert.ThrowsAsync<InvalidOperationException>(RunAsync);

        Assert.StartsWith($"{name} must be ", ofSweep.Message, StringComparison.Ordinal);
        Assert.Equal(ofSweep.Message, ofProperty.Message);
    }

    public void Dispose() => _original.ToList().ForEach(static variable => Set(variable.Key, variable.Value));

    private static void Set(string name, string? value) => Environment.SetEnvironmentVariable(name, value);

    private static async Task<List<int>> RunAsync()
    {
        List<int> inputs = [];
        await PropertyRun.RunAsync(typeof(Numbers).GetMethod(nameof(Numbers.Lists))!, [inputs], bug: "");
        return inputs;
    }

#pragma warning disable xUnit1000, xUnit1041 // Only the tests above run these properties.
    private sealed class Numbers(List<int> inputs)
#pragma warning restore xUnit1000, xUnit1041
    {
        public const int Count = 20, ManyCases = 10_000;

        [SeededProperty(MaxTest = Count)]
        public Property Lists() => Prop.ForAll(Gen.Choose(0, int.MaxValue).ToArbitrary(), inputs.Add);

        [SeededProperty(MaxTest = ManyCases)]
        public static bool Counts(int size) => PropertyRun.Current.Guard("Passes", size, static () => null) is null;
    }
}
