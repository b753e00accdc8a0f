using System.Diagnostics;
using Vigil.Sim.RaceFinder;
using Vigil.Sim.Testing;
using Xunit;

namespace Vigil.Tests.Sim.Control;

/// <summary>Services that .NET implements differently on each operating system are controlled everywhere.</summary>
[Trait("Category", "Slow")]
public sealed class SystemServiceTests
{
    [Fact]
    public async Task Clocks_files_and_GUIDs_are_controlled()
    {
        var tests = await ControlledTests.OpenAsync(typeof(SystemServiceTests).Assembly.Location, lists: false);
        var name = $"{typeof(SystemServiceTests).FullName}.{nameof(UseServicesAndReportGuid)}";

        var result = await tests.SearchAsync(name, executions: 1);

        // The failure is replayed in a new process, where its message must have the same version 4 GUID.
        Assert.NotNull(result.Failure);
        Assert.Matches("GUID [0-9a-f]{12}4[0-9a-f]{3}[89ab][0-9a-f]{15}$", result.Failure.Found.Message);
        Assert.Equal(result.Failure.Found.Message, (await ReplayAsync(tests, name, result.Failure))?.Message);
        Assert.Empty(result.Uncontrolled);
    }

    private static Task<WorkerFailure?> ReplayAsync(ControlledTests tests, string name, ControlledFailure failure) =>
        tests.ReplayAsync(
            name, SimulationSchedule.Read(failure.Schedule), ranksCauses: false, onDebuggee: null, default);

    private static async Task UseServicesAndReportGuid()
    {
        var delay = TimeSpan.FromMilliseconds(250);
        var (date, ticks, stopwatch) = (DateTime.UtcNow, Environment.TickCount64, Stopwatch.StartNew());
        var path = Path.GetTempFileName();

        await File.WriteAllTextAsync(path, "text");
        await Task.Delay(delay);

        Assert.Equal("text", await File.ReadAllTextAsync(path));
        Assert.Equal(delay, DateTime.UtcNow - date);
        Assert.Equal(delay, TimeSpan.FromMilliseconds(Environment.TickCount64 - ticks));
        Assert.Equal(delay, stopwatch.Elapsed);
        Assert.Fail($"GUID {Guid.NewGuid():n}");
    }
}
