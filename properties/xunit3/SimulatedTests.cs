using Vigil.Samples.Unchanged;
using Vigil.Simulation.Xunit3;

namespace Vigil.Properties.Xunit3;

/// <summary>Tests marked <c>[Simulated]</c>; the first is expected to fail.</summary>
public class SimulatedTests
{
    private readonly SimpleLockTests _tests = new();

    [Simulated]
    public Task The_broken_lock_deadlocks() => _tests.Every_patient_user_gets_the_lock(isFixed: false);

    [Simulated]
    public void A_test_that_skips_itself_is_skipped() => Xunit.Assert.Skip("There is no server.");

    [Simulated(Executions = 50)]
    public Task The_fixed_lock_passes() => _tests.Every_patient_user_gets_the_lock(isFixed: true);
}
