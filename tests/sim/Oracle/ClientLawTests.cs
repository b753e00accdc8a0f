using Grpc.Core;
using Vigil.Client;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Xunit;

namespace Vigil.Tests.Sim.Oracle;

/// <summary>
/// The laws for client libraries accept correct behaviour and reject behaviour that is only slightly wrong.
/// </summary>
public sealed class ClientLawTests
{
    private static readonly VigilClientOptions Options = new()
    {
        AttemptsMax = 3,
        BackoffMin = TimeSpan.FromMilliseconds(100),
        BackoffMax = TimeSpan.FromMilliseconds(150),
    };

    private readonly SimProcess _client =
        new Scheduler(new ChoiceStream(new RandomWalk(7))).NewProcess("client");

    private readonly List<Law> _broken = [];

    /// <summary>
    /// The pause is 50 to 100 ms after the first failure, and 75 to 150 ms, the maximum, after the second.
    /// </summary>
    [Theory]
    [InlineData(50, 75, true)]
    [InlineData(100, 150, true)]
    [InlineData(40, 75, false)]
    [InlineData(110, 75, false)]
    [InlineData(50, 60, false)]
    [InlineData(50, 170, false)]
    public void BacksOff_catches_a_request_retried_too_soon_or_too_late(int first, int second, bool holds)
    {
        var pacing = new Pacing(_client, Options, servers: 1, Note);
        Run(async () =>
        {
            var request = new object();
            foreach (var pause in new[] { first, second, 0 })
            {
                pacing.Begin(request);
                pacing.End(request, isAnswered: false);
                await SleepAsync(pause);
            }
        });
        Assert.Equal(holds ? [] : [Law.BacksOff], _broken);
    }

    [Fact]
    public void BacksOff_catches_a_pause_before_all_servers_were_tried()
    {
        var pacing = new Pacing(_client, Options, servers: 2, Note);
        Run(async () =>
        {
            var request = new object();
            pacing.Begin(request);
            pacing.End(request, isAnswered: false);
            pacing.Begin(request);
            pacing.End(request, isAnswered: false);
            Assert.Empty(_broken);
            await SleepAsync(60);
            pacing.Begin(request);
            pacing.End(request, isAnswered: false);
            Assert.Empty(_broken);
            pacing.Begin(request);
        });
        Assert.Equal([Law.BacksOff], _broken);
    }

    [Theory]
    [InlineData(60, 1, false, true)]
    [InlineData(60, 2, false, false)]
    [InlineData(100, 2, false, true)]
    [InlineData(100, 2, true, false)]
    [InlineData(0, 1, false, false)]
    public void BacksOff_catches_a_watch_that_reconnects_too_soon(int pause, int failures, bool hasHeld, bool holds)
    {
        var pacing = new Pacing(_client, Options, servers: 1, Note);
        Run(async () =>
        {
            pacing.StreamEnds();
            await SleepAsync(pause);
            pacing.Reconnects(failures, hasHeld);
        });
        Assert.Equal(holds ? [] : [Law.BacksOff], _broken);
    }

    [Theory]
    [InlineData(10, true)]
    [InlineData(9, false)]
    [InlineData(11, false)]
    public void BacksOff_catches_a_lease_not_renewed_every_third_of_its_TTL(int pause, bool holds)
    {
        var pace = new RenewalPace(_client, isCalm: true, Note);
        Run(async () =>
        {
            pace.Renewed(30);
            await SleepAsync(pause * 1000);
            pace.Renewed(30);
        });
        Assert.Equal(holds ? [] : [Law.BacksOff], _broken);
    }

    [Theory]
    [InlineData(1000, StatusCode.DeadlineExceeded, true)]
    [InlineData(500, StatusCode.Unavailable, true)]
    [InlineData(500, StatusCode.DeadlineExceeded, false)]
    [InlineData(1100, StatusCode.DeadlineExceeded, false)]
    public void InTime_catches_a_call_that_ends_too_early_or_too_late(int took, StatusCode status, bool holds)
    {
        var limits = new CallLimits(_client, TimeSpan.FromSeconds(1), givesUpAfter: 0, isCalm: false, Note);
        Run(async () =>
        {
            var call = limits.Begin("a call");
            await SleepAsync(took);
            call.End(new RpcException(new Status(status, "")));
        });
        Assert.Equal(holds ? [] : [Law.InTime], _broken);
    }

    [Theory]
    [InlineData(0, true, true)]
    [InlineData(10, true, false)]
    [InlineData(0, false, false)]
    public void InTime_catches_a_call_that_ignores_or_misattributes_its_cancellation(int took, bool isOwn, bool holds)
    {
        var limits = new CallLimits(_client, TimeSpan.FromSeconds(1), givesUpAfter: 1, isCalm: false, Note);
        Run(async () =>
        {
            limits.Begin("one").End(null);
            limits.Begin("another").End(null);
            var call = limits.Begin("the third, which is given up");
            var canceled = new TaskCompletionSource();
            await using var registration = call.Token.Register(canceled.SetResult);
            await canceled.Task;
            await SleepAsync(took);
            call.End(new OperationCanceledException(isOwn ? call.Token : default));
        });
        Assert.Equal(holds ? [] : [Law.InTime], _broken);
    }

    private void Run(Func<Task> body)
    {
        var end = _client.Spawn("test", body);
        Assert.True(_client.Scheduler.Run(end, 1000));
        end.GetAwaiter().GetResult();
    }

    private Task SleepAsync(int milliseconds) => Task.Delay(TimeSpan.FromMilliseconds(milliseconds), _client.Clock);

    private void Note(Law law, string message) => _broken.Add(law);
}
