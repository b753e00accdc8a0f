using Vigil.Properties.Support;
using Vigil.Sim.Suites;
using Xunit;

namespace Vigil.Properties.Server;

/// <summary>What the guides tell operators about members, leases, alarms and a lost majority is true.</summary>
public sealed class ProcedureProperties
{
    [Fact]
    [Trait("Category", "Slow")]
    public void Operating_procedures_match_the_model() => Check(executions: 40);

    [Fact]
    [Trait("Category", "Long")]
    public void Operating_procedures_match_the_model_in_a_long_search() => Check(executions: 600);

    private static void Check(int executions) => SuiteCatalog.Procedures
        .Check(executions).MustReach(ProcedureTest.Elected, perExecution: 1);
}
