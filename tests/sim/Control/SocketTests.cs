using Vigil.Sim.Control;
using Vigil.Sim.RaceFinder;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Control;

/// <summary>
/// The simulated sockets pass the tests that <c>dotnet test</c> runs on the system's, and have faults.
/// </summary>
[Trait("Category", "Slow")]
public sealed class SocketTests
{
    private const string Threads = "Vigil.Fixtures.Threads";
    private const string Kinds = "Vigil.Fixtures.Kinds";

    [Theory]
    [InlineData("SocketTests", 13, 30)]
    [InlineData("WebTests", 3, 10)]
    public async Task Sockets_behave_as_on_the_system(string type, int count, int executions)
    {
        var tests = await TestAssembly.Open(Threads).Value;
        var names = tests.Names.Where(name => name.StartsWith($"{Threads}.{type}.", StringComparison.Ordinal)).ToList();
        Assert.Equal(count, names.Count);
        foreach (var name in names)
        {
            Assert.Null((await tests.SearchAsync(name, executions)).Failure?.Text);
        }
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Executions_over_sockets_are_the_same_in_every_process()
    {
        var traces = await (await TestAssembly.Open(Threads).Value).CompareAsync(
            $"{Threads}.WebTests.A_page_is_served(False)", new ScheduleOptions { Executions = 10 });
        Assert.Equal((null, 10), (traces.Failure, traces.Same));
    }

    [Theory]
    [InlineData(
        "One_read_gets_the_whole_message", "FAULT delivers 1 of 5 bytes from port 40002 to 40001 before the rest")]
    [InlineData("The_message_arrives_soon", "FAULT delays 5 bytes from port 40002 to 40001 by 10 s")]
    [InlineData("The_message_arrives", "FAULT resets the connection from port 40002 to 40001")]
    [Trait("Category", "Long")]
    public async Task A_fault_of_a_socket_is_found_only_when_it_is_asked_for(string test, string line)
    {
        var tests = await ControlledTests.OpenAsync(TestAssembly.PathOf(Kinds), lists: false);
        var name = $"{Kinds}.SocketFaultTests.{test}";
        Assert.Null((await tests.SearchAsync(name, executions: 100)).Failure?.Text);
        var failure = (await tests.SearchAsync(name, faults: Vigil.Sim.Control.Faults.Socket)).Failure;
        Assert.Contains(line, failure?.Text, StringComparison.Ordinal);
        Assert.Null(failure?.Doubt);
    }
}
