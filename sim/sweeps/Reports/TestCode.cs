using System.Globalization;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Sweeps;

/// <summary>Formats a failure as a C# test, as an alternative to a schedule file.</summary>
internal static class TestCode
{
    private const int ValuesPerLine = 20;

    /// <summary>Formats the test, which fails as long as the failure can be reproduced.</summary>
    public static string Write(Schedule schedule)
    {
        var subject = schedule.Mutant.Length > 0 ? schedule.Mutant : schedule.Law;
        var name = string.Create(CultureInfo.InvariantCulture, $"{subject}_{schedule.Seed:x}");
        var settings = SettingsOf(schedule).Select(static line => $"        {line},\n");
        var test = $"new RegressionTest(SuiteCatalog.{schedule.Suite}, \"{schedule.Law}\")";
        return $$"""
            using Vigil.Sim.Harness;
            using Vigil.Sim.Suites;
            using Vigil.Sim.Sweeps;
            using Xunit;

            public sealed class {{name}}
            {
                [Fact]
                public void {{schedule.Law}}_holds() => {{test}}
                {
            {{string.Concat(settings)}}    }.MustPass();
            }

            """;
    }

    /// <summary>The assignments of the <see cref="RegressionTest"/>, without those of default values.</summary>
    private static string[] SettingsOf(Schedule schedule)
    {
        var plain = new RegressionTest(schedule.Suite, schedule.Law);
        var test = plain with
        {
            Mutant = schedule.Mutant,
            Scope = schedule.Scope,
            Members = schedule.Members,
            HasOptionalOperations = schedule.HasOptionalOperations,
            Workload = schedule.Workload,
        };
        var choices =
            from site in ChoiceTable.WriteValues(schedule.Choices)
            let lines = $"{site.Value}".Split(' ').Chunk(ValuesPerLine).Select(static some => string.Join(' ', some))
            let values = string.Join(" \"\n                + \"", lines)
            select $"            [{CSharpLiteral.Write(site.Key, indent: 0)}] = \"{values}\",\n";
        var settings = CSharpLiteral.Changes(test, plain, indent: 8);
        return choices.Any() ? [.. settings, $"Choices =\n        {{\n{string.Concat(choices)}        }}"] : settings;
    }
}
