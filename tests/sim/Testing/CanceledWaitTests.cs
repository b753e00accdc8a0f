using System.Threading.Channels;
using Vigil.Sim.Testing;
using Xunit;

namespace Vigil.Tests.Sim.Testing;

/// <summary>The waits that the guide to fast mode recommends also work when they are canceled.</summary>
public sealed class CanceledWaitTests
{
    private static readonly Dictionary<string, Func<MachineProcess, CancellationToken, Task>> Waits = new()
    {
        ["WaitToReadAsync"] = async (_, stop) => await Channel.CreateUnbounded<int>().Reader.WaitToReadAsync(stop),
        ["ReadAsync"] = async (_, stop) => await Channel.CreateBounded<int>(1).Reader.ReadAsync(stop),
        ["WriteAsync"] = async (_, stop) => await Channel.CreateBounded<int>(0).Writer.WriteAsync(1, stop),
        ["Delay"] = (process, stop) => Task.Delay(TimeSpan.FromHours(1), process.Clock, stop),
        ["WaitAsync"] = (_, stop) => new TaskCompletionSource().Task.WaitAsync(stop),
    };

    public static TheoryData<string> Names => [.. Waits.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void A_canceled_wait_stays_in_the_simulation(string name) => Simulation.Search(
        new() { Executions = 5 },
        world => world.Start("worker", async process =>
        {
            using var stop = new CancellationTokenSource(TimeSpan.FromSeconds(1), process.Clock);
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Waits[name](process, stop.Token));
        }).Completion).ThrowIfFailed();
}
