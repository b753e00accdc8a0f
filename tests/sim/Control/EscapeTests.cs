using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Vigil.Sim.Control;
using Vigil.Sim.RaceFinder;
using Xunit;

namespace Vigil.Tests.Sim.Control;

/// <summary>
/// A test that leaves the simulated process, or leaves something running, is not searched, with the reason.
/// </summary>
[Trait("Category", "Slow")]
public sealed class EscapeTests
{
    private static readonly ScheduleOptions Few = new() { Executions = 5, Escalates = false };

    private static int s_executions;

    [Theory]
    [InlineData(nameof(UseUdp), "The test uses a Dgram socket, in EscapeTests.UseUdp (EscapeTests.cs:")]
    [InlineData(nameof(StartProcess), "The test starts another process, in EscapeTests.StartProcess (EscapeTests.cs:")]
    [InlineData(nameof(TryToUseUdp), "The test uses a Dgram socket")]
    [InlineData(nameof(LeaveThread), "The thread EscapeTests.GoOn did not end with the test")]
    public async Task A_test_that_leaves_the_process_is_not_searched(string test, string reason)
    {
        var result = await SearchAsync(test);
        Assert.StartsWith(reason, result.NotSearched, StringComparison.Ordinal);
        Assert.False(result.IsRed);
    }

    [Theory]
    [InlineData("127.0.0.2", true)]
    [InlineData("::ffff:127.0.0.1", true)]
    [InlineData("::", true)]
    [InlineData("192.0.2.1", false)]
    [InlineData("2001:db8::1", false)]
    public void Only_loopback_addresses_are_simulated(string address, bool isOwn) =>
        Assert.Equal(isOwn, TcpNetwork.IsOwn(IPAddress.Parse(address)));

    [Theory]
    [InlineData("LOCALHOST", true)]
    [InlineData("vigil.invalid", false)]
    public void Only_the_names_of_this_machine_are_looked_up(string name, bool isOwn) =>
        Assert.Equal(isOwn, TcpNetwork.IsOwnName(name));

    [Fact]
    public async Task A_check_that_cannot_search_fails() => Assert.Contains(
        "can't be searched. The test uses a Dgram socket",
        (await Assert.ThrowsAsync<ControlledTestException>(() => Schedules.CheckAsync(UseUdp, Few))).Message,
        StringComparison.Ordinal);

    /// <summary>In a fresh process the static field starts anew, so that the failure doesn't occur.</summary>
    [Fact]
    public async Task A_failure_caused_by_leftover_static_state_restarts_the_search_with_fresh_static_fields()
    {
        var result = await SearchAsync(nameof(FailTheThirdTime));
        Assert.StartsWith("a failure was not reproduced in a new process", result.Restart, StringComparison.Ordinal);
        Assert.Equal((5, false, null), (result.Executions, result.IsRed, result.NotSearched));
    }

    [Fact]
    public Task Static_fields_can_be_reset_for_each_execution() =>
        StrictSearch.CheckAsync(FailTheThirdTime, Few with { ResetsStatics = true });

    /// <summary>The fresh process that confirms a failure resets them as well.</summary>
    [Fact]
    [Trait("Category", "Long")]
    public async Task A_failure_that_needs_fresh_static_fields_is_reproduced()
    {
        var failure = await Assert.ThrowsAsync<ControlledTestFailedException>(() => StrictSearch.CheckAsync(
            FailTheFirstTime, Few with { ResetsStatics = true, SwitchesAtLocks = true }));
        Assert.DoesNotContain("static field", failure.Message, StringComparison.Ordinal);
    }

    /// <summary>The thread waits where it can be ended, as a background loop does.</summary>
    [Fact]
    public Task A_waiting_background_thread_is_ended_with_its_test() =>
        StrictSearch.CheckAsync(LeaveWaitingThread, Few);

    /// <summary>As when a finalizer uses an object's table that a test is about to use.</summary>
    [Fact]
    public Task A_lock_held_by_the_finalizer_thread_is_waited_for() =>
        StrictSearch.CheckAsync(EnterLockOfCollector, Few);

    [Fact]
    public async Task A_test_lambda_that_captures_variables_is_refused()
    {
        var count = 0;
        var refused = await Assert.ThrowsAsync<ArgumentException>(() => Schedules.CheckAsync(() =>
        {
            count++;
            return Task.CompletedTask;
        }));
        Assert.StartsWith(
            "The test uses variables of the surrounding method", refused.Message, StringComparison.Ordinal);
        Assert.Equal(0, count);
    }

    private static Task FailTheThirdTime()
    {
        Assert.NotInRange(++s_executions, 3, int.MaxValue);
        return Task.CompletedTask;
    }

    private static Task FailTheFirstTime()
    {
        Assert.NotEqual(1, ++s_executions);
        return Task.CompletedTask;
    }

    private static Task UseUdp()
    {
        using var socket = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        return Task.CompletedTask;
    }

    /// <summary>Code that handles the failure would behave differently on another machine.</summary>
    private static async Task TryToUseUdp()
    {
        try
        {
            await UseUdp();
        }
        catch (Exception)
        {
            // Continues without the socket.
        }
    }

    private static Task StartProcess()
    {
        using var process = Process.Start("dotnet", "--version");
        return process.WaitForExitAsync();
    }

    private static Task LeaveThread()
    {
        new Thread(GoOn).Start();
        return Task.Delay(1);
    }

    private static void GoOn()
    {
        while (true)
        {
            try
            {
                Thread.Sleep(1);
            }
            catch (Exception)
            {
                // Any exception.
            }
        }
    }

    private static Task LeaveWaitingThread()
    {
        new Thread(static () => Thread.Sleep(Timeout.Infinite)).Start();
        return Task.Delay(1);
    }

    private static Task EnterLockOfCollector()
    {
        Holder.IsHeld = false;
        Holder.Leave();
        GC.Collect();
        while (!Holder.IsHeld)
        {
            // The finalizer thread isn't scheduled by the simulation.
        }

        lock (Holder.Gate)
        {
            return Task.CompletedTask;
        }
    }

    private static async Task<ControlledResult> SearchAsync(string test) =>
        await (await ControlledTests.OpenAsync(typeof(EscapeTests).Assembly.Location, lists: false))
            .SearchAsync($"{typeof(EscapeTests).FullName}.{test}", Few);

    private sealed class Holder
    {
        public static readonly object Gate = new();

        public static volatile bool IsHeld;

        ~Holder()
        {
            lock (Gate)
            {
                IsHeld = true;
                Thread.SpinWait(100_000);
            }
        }

        [MethodImpl(MethodImplOptions.NoInlining)]
        public static void Leave() => _ = new Holder();
    }
}
