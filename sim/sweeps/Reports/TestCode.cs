using System.Globalization;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Sweeps;

/// <summary>Formats a failure as a C# test, as an alternative to a schedule file.</summary>
internal static class TestCode
{
    /// <summary>Formats the test, which fails as long as the failure can be reproduced.</summary>
    public static string Write(Schedule schedule)
    {
        var subject = schedule.Mutant.Length > 0 ? schedule.Mutant : schedule.Law;
        var name = string.Create(CultureInfo.InvariantCulture, $"{subject}_{schedule.Seed:x}");
        var seed = string.Create(CultureInfo.InvariantCulture, $"0x{schedule.Seed:x}");
        var choices = string.Join(", ", schedule.Choices);
        return $$"""
            using Vigil.Sim.Engine;
            using Vigil.Sim.Harness;
            using Vigil.Sim.Suites;
            using Vigil.Sim.Sweeps;
            using Xunit;

            /// <summary>Violated {{schedule.Law}}; found by {{schedule.Strategy}}, seed {{seed}}; shrunk.</summary>
            public sealed class {{name}}
            {
                [Fact]
                public void {{schedule.Law}}_holds()
                {
                    var schedule = new Schedule
                    {
                        Suite = SuiteCatalog.{{schedule.Suite}},
                        Scope = {{CSharpLiteral.Write(schedule.Scope, 12)}},
                        Members = {{CSharpLiteral.Write(schedule.Members, 12)}},
                        HasOptionalOperations = {{CSharpLiteral.Write(schedule.HasOptionalOperations, 12)}},
                        Workload = {{CSharpLiteral.Write(schedule.Workload, 12)}},
                        Choices = Choice.ParseAll({{CSharpLiteral.Write(choices, 16)}}),
                        Order = new EventOrder(
                            {{CSharpLiteral.Write(schedule.Order.Labels, 16)}},
                            {{CSharpLiteral.Write(schedule.Order.Steps, 16)}}),
                        Mutant = "{{schedule.Mutant}}",
                        Law = "{{schedule.Law}}",
                        Hash = 0x{{schedule.Hash.ToString("x16", CultureInfo.InvariantCulture)}},
                        Seed = {{seed}},
                        Strategy = "{{schedule.Strategy}}",
                    };
                    var found = ReplayResult.Of(schedule);
                    Assert.True(
                        found.Kind == ReplayResultKind.Gone, FailureText.Write(found.Report, found.Schedule, 0, null));
                }
            }

            """;
    }
}
