using Vigil.Properties.Support;
using Vigil.Sim.Harness.Suites;
using Vigil.Sim.Harness.Suites.Procedures;
using Xunit;

namespace Vigil.Properties.Server;

/// <summary>What the guides tell operators about members, leases, alarms and a lost majority is true.</summary>
public sealed class ProcedureLaws
{
    [Fact]
    [Trait("Category", "Slow")]
    public void Each_procedure_has_the_effects_and_the_refusals_of_the_model() => Check(executions: 40);

    [Fact]
    [Trait("Category", "Long")]
    public void It_has_them_in_a_long_search() => Check(executions: 600);

    private static void Check(int executions) => SuiteCatalog.Procedures
        .Check(executions).MustReach(ProcedureTest.Elected, perExecution: 1);
}
