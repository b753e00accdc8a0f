using Vigil.Client.Concurrency;
using Vigil.Client.Hosting;
using Vigil.Server.Hosting;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Cli;

/// <summary>A command ends when nobody reads its output any more, like one ended by SIGPIPE.</summary>
public sealed class OutputTests
{
    [Theory]
    [Trait("Category", "Tools")]
    [InlineData("watch a --rev 1")]
    [InlineData("watch a --rev 1 -w json")]
    [InlineData("elect e --listen")]
    public async Task A_streaming_command_ends_at_the_first_event_after_its_pipe_closed(string command)
    {
        using var timeout = new CancellationTokenSource(Hang.Timeout);
        await using var host = await VigilHost.StartForTestAsync(timeout.Token);
        using var client = VigilChannel.Connect(host.Urls[0]);
        await client.PutAsync("a", "0", timeout.Token);
        await using var session = await Session.OpenAsync(client, timeout.Token);
        await using var leadership = await new LeaderElection(session, "e").CampaignAsync("0", timeout.Token);
        var piped = VigilShell.RunAsync(
            host.Urls[0], $"vigil {command} | head -n 1 >/dev/null; exit ${{PIPESTATUS[0]}}", timeout.Token);
        for (var i = 1; !piped.IsCompleted; i++)
        {
            await client.PutAsync("a", $"{i}", timeout.Token);
            await leadership.ProclaimAsync($"{i}", timeout.Token);
            await Task.WhenAny(piped, Task.Delay(20, timeout.Token));
        }

        Assert.Equal((141, "", ""), await piped);
    }
}
