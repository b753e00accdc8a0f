using Microsoft.Coyote.SystematicTesting;
using Vigil.Sim.Engine.Schedules;

namespace Vigil.Sim.Coyote;

/// <summary>The result of one iteration of Coyote's testing engine.</summary>
/// <param name="Execution">The execution that it ran.</param>
/// <param name="Report">Coyote's statistics for this iteration alone.</param>
/// <param name="Length">
/// The number of points where a priority change or a delay was possible; 0 if the strategy uses neither.
/// </param>
internal sealed record CoyoteIteration(IExecution Execution, TestReport Report, int Length);
