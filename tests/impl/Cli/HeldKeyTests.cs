using System.Diagnostics;
using Vigil.Client;
using Vigil.Client.Concurrency;
using Vigil.Client.Hosting;
using Vigil.Server.Hosting;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Cli;

/// <summary>How <c>lock</c> and <c>elect</c> end when they can't acquire the key or can't release it.</summary>
[Trait("Category", "Slow")]
public sealed class HeldKeyTests : IDisposable
{
    private readonly CancellationTokenSource _timeout = new(Hang.Timeout);

    public void Dispose() => _timeout.Dispose();

    [Theory]
    [InlineData("session expired", "lock", "a")]
    [InlineData("elect: session expired", "elect", "a", "me")]
    public async Task Losing_the_session_while_waiting_is_an_error(string message, params string[] words)
    {
        await using var host = await VigilHost.StartForTestAsync(_timeout.Token);
        using var client = VigilChannel.Connect(host.Urls[0]);
        await using var session = await Session.OpenAsync(client, _timeout.Token);
        await using var held = await new DistributedMutex(session, "a").LockAsync(_timeout.Token);
        var waiting = FlagTests.RunAsync(["--endpoints", host.Urls[0], .. words]);
        long lease = 0;
        while (lease == 0)
        {
            await Task.Delay(20, _timeout.Token);
            var line = await client.GetAsync(KeySelector.Prefix("a/"), _timeout.Token);
            lease = line.Kvs.FirstOrDefault(kv => kv.Lease != session.LeaseId)?.Lease ?? 0;
        }

        await client.RevokeLeaseAsync(lease, _timeout.Token);
        await held.DisposeAsync();
        Assert.Equal((1, "", $"Error: {message}\n"), await waiting.WaitAsync(_timeout.Token));
    }

    [Fact]
    [Trait("Category", "Linux")]
    public async Task Losing_the_lock_kills_the_command_and_its_children()
    {
        await using var host = await VigilHost.StartForTestAsync(_timeout.Token);
        using var client = VigilChannel.Connect(host.Urls[0]);
        var folder = Directory.CreateTempSubdirectory("vigil-lock-");
        try
        {
            // The reader of the pipe gets its end when the child of the command has exited.
            var pipe = Path.Combine(folder.FullName, "pipe");
            using var mkfifo = Process.Start("mkfifo", [pipe]);
            await mkfifo.WaitForExitAsync(_timeout.Token);
            var running = FlagTests.RunAsync(
                "--endpoints", host.Urls[0], "lock", "a", "--", "sh", "-c", "sleep 200 > \"$0\"; true", pipe);
            using var reader = await Task.Run(() => File.OpenText(pipe)).WaitAsync(_timeout.Token);
            await client.DeleteAsync(KeySelector.Prefix("a/"), _timeout.Token);
            var (code, _, errors) = await running.WaitAsync(_timeout.Token);
            Assert.Equal(1, code);
            Assert.StartsWith("Error: the lock was lost while the command ran", errors, StringComparison.Ordinal);
            Assert.Empty(await Task.Run(reader.ReadToEnd).WaitAsync(_timeout.Token));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    /// <summary>Separate processes, which can receive signals.</summary>
    [Fact]
    [Trait("Category", "Long")]
    [Trait("Category", "Tools")]
    public async Task A_second_signal_ends_a_command_whose_server_is_gone()
    {
        var (code, output, errors) = await VigilShell.RunAsync(
            "",
            """
            cd "$(mktemp -d)"
            trap 'kill -KILL $server; rm -r "$PWD"' EXIT
            export ETCDCTL_ENDPOINTS="unix://$PWD/socket"
            dotnet "$program" serve --in-memory --listen-client-urls "$ETCDCTL_ENDPOINTS" > log & server=$!
            until [ -s log ]; do sleep 0.1; done

            dotnet "$program" lock a -- sh -c 'echo runs; until [ -e go ]; do sleep 0.1; done; echo done' > work &
            until [ -s work ]; do sleep 0.1; done
            for i in 1 2 3 4 5; do kill -TERM $!; sleep 0.1; done
            touch go
            wait $!
            echo "$? $(tail -n 1 work)"

            dotnet "$program" elect a me > key & leader=$!
            until [ -s key ]; do sleep 0.1; done
            kill -KILL $server
            while kill -TERM $leader; do sleep 0.1; done 2> /dev/null
            wait $leader
            echo $?
            """,
            _timeout.Token);
        Assert.True(output == "0 done\n143\n", $"{output}{errors}");
        Assert.Equal(0, code);
    }
}
