using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Testing;

/// <summary>The environment variables that set the size of sweeps and property tests.</summary>
[Collection(AloneTests.Name)]
public sealed class BudgetTests : IDisposable
{
    private readonly string? _originalScale = Environment.GetEnvironmentVariable(TestVariables.Scale);
    private readonly string? _originalExecutions = Environment.GetEnvironmentVariable(TestVariables.Executions);

    [Theory]
    [InlineData(null, null, 15, 20)]
    [InlineData("10", null, 150, 200)]
    [InlineData(null, "20000", 20_000, 40)]
    [InlineData("10", "20000", 20_000, 40)]
    public void The_scale_multiplies_the_usual_size_unless_the_executions_are_fixed(
        string? scale, string? executions, int expectedExecutions, int expectedSchedules)
    {
        SetVariables(scale, executions);

        Assert.Equal(expectedExecutions, Budget.Scale(15).Executions);
        Assert.Equal(expectedSchedules, Budget.SchedulesFor(20));
    }

    [Fact]
    public void The_replay_command_repeats_the_scale()
    {
        SetVariables(scale: "10", executions: null);

        Assert.Equal(["VIGIL_SIM_SCALE=10"], Budget.VariablesFor(mutant: ""));
    }

    [Theory]
    [InlineData("0")]
    [InlineData("10001")]
    [InlineData("0.5")]
    [InlineData("10x")]
    public void An_invalid_scale_is_rejected_with_the_name_of_the_variable(string scale)
    {
        SetVariables(scale, executions: null);

        var error = Assert.Throws<InvalidOperationException>(() => Budget.Scale(15));

        Assert.StartsWith("VIGIL_SIM_SCALE must be a whole number", error.Message, StringComparison.Ordinal);
    }

    public void Dispose() => SetVariables(_originalScale, _originalExecutions);

    private static void SetVariables(string? scale, string? executions)
    {
        Environment.SetEnvironmentVariable(TestVariables.Scale, scale);
        Environment.SetEnvironmentVariable(TestVariables.Executions, executions);
    }
}
