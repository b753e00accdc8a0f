using System.Diagnostics;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Machines;

/// <summary>An invariant runs inside the simulation, as code of the test.</summary>
[Trait("Category", "Slow")]
public sealed class InvariantTests
{
    [Fact]
    public Task An_invariant_has_the_clocks_of_the_test_and_sees_no_open_critical_section() => OnMachines.CheckAsync(
        static async world =>
        {
            var (watch, begin, folder) = (Stopwatch.StartNew(), DateTime.UtcNow, Directory.GetCurrentDirectory());
            var (gate, isHalfDone, seen) = (new object(), false, TimeSpan.Zero);
            world.Always("the clocks agree", () => (DateTime.UtcNow - begin - (seen = watch.Elapsed)).Seconds == 0);
            world.Always("the folder is the test's", () => Directory.GetCurrentDirectory() == folder);
            world.Always("the update is atomic", () =>
            {
                lock (gate)
                {
                    return !isHalfDone;
                }
            });
            var machine = world.Start("machine", _ =>
            {
                lock (gate)
                {
                    isHalfDone = true;
                    Thread.Sleep(TimeSpan.FromMinutes(20));
                    isHalfDone = false;
                }
            });
            machine.JumpClock(TimeSpan.FromSeconds(30));
            await Task.Delay(TimeSpan.FromMinutes(10));
            await machine.Completion;

            Assert.InRange(seen.TotalMinutes, 20, 21);
        },
        executions: 2);
}
