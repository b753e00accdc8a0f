using System.Collections.Concurrent;
using Vigil.Sim.Audit;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Audit;

/// <summary>The log of a server that has exited is complete, so that a report can give the cause.</summary>
public sealed class ServerProcessTests
{
    [Fact]
    [Trait("Category", "Tools")]
    public void The_exit_code_follows_the_last_line_of_output()
    {
        var lines = new ConcurrentQueue<string>();
        using var isAsked = new ManualResetEventSlim();
        var command = new System.Diagnostics.ProcessStartInfo(Tool.PathOf(Tool.Etcd), "--version");
        using var server = new ServerProcess(command, ReadLate, ReadLate);

        string[] linesAtExit = [];
        var asker = new Thread(AskUntilExited);
        asker.Start();

        // The output is held back until the thread has the exit code, or waits for it.
        SpinWait.SpinUntil(() => !asker.IsAlive || asker.ThreadState.HasFlag(ThreadState.WaitSleepJoin));
        isAsked.Set();
        asker.Join();

        Assert.NotEmpty(linesAtExit);
        Assert.Equal(lines, linesAtExit);

        void AskUntilExited()
        {
            while (server.ExitCode is null)
            {
                Thread.Yield();
            }

            linesAtExit = [.. lines];
        }

        void ReadLate(string line)
        {
            isAsked.Wait();
            lines.Enqueue(line);
        }
    }
}
