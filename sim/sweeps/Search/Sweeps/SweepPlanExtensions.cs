using Vigil.Sim.Harness.Mutation;
using Vigil.Sim.Harness.Reports;
using Vigil.Sim.Harness.Suites;

namespace Vigil.Sim.Harness.Search.Sweeps;

/// <summary>The members of <see cref="SweepPlan"/> that need the suites.</summary>
internal static class SweepPlanExtensions
{
    extension(SweepPlan plan)
    {
        /// <summary>What the executions run.</summary>
        public Setup Setup => DeliberateBugs.SetupFor(plan.Mutant, plan.Members);

        /// <summary>The command that replays an execution, after the earlier executions of its block.</summary>
        /// <param name="program">The command that runs the simulator.</param>
        /// <param name="seed">The seed of the execution.</param>
        public string CommandFor(string program, ulong seed)
        {
            var firstOfBlock = unchecked(seed - ((seed - plan.FirstSeed) % (ulong)plan.Block));
            return SeedCommand.For(program, plan.Setup, plan.Strategy, seed, firstOfBlock);
        }
    }
}
