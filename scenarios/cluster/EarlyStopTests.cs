using Xunit;

namespace Vigil.Scenarios.Cluster;

/// <summary>A supervisor may stop a server before it serves.</summary>
[Trait("Category", "Slow")]
public sealed class EarlyStopTests
{
    /// <summary>The server makes a temporary folder, which it deletes again, before it opens its ports.</summary>
    [Theory]
    [InlineData(WatcherChangeTypes.Created)]
    [InlineData(WatcherChangeTypes.Deleted)]
    public async Task A_server_that_is_stopped_while_it_starts_ends_without_an_error(WatcherChangeTypes moment)
    {
        using var temporary = new DataDirectory();
        using var watcher = new FileSystemWatcher(temporary.Path);
        var reached = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        FileSystemEventHandler reach = (_, change) =>
        {
            if (change.ChangeType == moment && change.Name?.StartsWith("vigil-", StringComparison.Ordinal) == true)
            {
                reached.TrySetResult();
            }
        };
        watcher.Created += reach;
        watcher.Deleted += reach;
        watcher.EnableRaisingEvents = true;
        using var server = VigilProcess.Start(
            new Dictionary<string, string> { ["TMPDIR"] = temporary.Path },
            "--in-memory",
            "--listen-client-urls",
            "http://127.0.0.1:0");
        await reached.Task.WaitAsync(Deadline.Token);
        Assert.Equal(0, await server.TerminateAsync());
        Assert.Equal("", server.Errors);
    }
}
