using Grpc.Core;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Suites;

/// <summary>The faults that a fake server injects into its responses: everything that a real server may do.</summary>
internal sealed class ResponseFaults(SimProcess process, Func<string, int, int> below)
{
    /// <summary>Statuses after which another server may succeed, so that a watch resumes there.</summary>
    private static readonly StatusCode[] Passing =
    [
        StatusCode.Unavailable, StatusCode.Internal, StatusCode.Aborted, StatusCode.Unknown, StatusCode.Cancelled,
        StatusCode.DeadlineExceeded,
    ];

    /// <summary>
    /// The number of those statuses that apply to calls. For a call the last two mean that its user or its deadline
    /// ended it.
    /// </summary>
    private const int PassingOfCalls = 4;

    /// <summary>Statuses that every server would return, so that they are passed on to the user.</summary>
    private static readonly StatusCode[] Final =
    [
        StatusCode.PermissionDenied, StatusCode.Unauthenticated, StatusCode.InvalidArgument,
        StatusCode.ResourceExhausted, StatusCode.OutOfRange, StatusCode.Unimplemented,
    ];

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    private readonly SortedDictionary<string, StatusCode> _said = new(StringComparer.Ordinal);

    /// <summary>One in this many calls gets a fault; 0 for none.</summary>
    public int Odds { get; set; }

    /// <summary>Whether clients require a leader, which every call must then say. Watches always do.</summary>
    public bool WantsLeader { get; set; }

    /// <summary>Whether it only refuses calls and never delays them.</summary>
    public bool IsPrompt { get; set; }

    /// <summary>Whether a server returned exactly this status and intended it for the user.</summary>
    public bool IsFinal(Status status) =>
        _said.TryGetValue(status.Detail, out var code) && code == status.StatusCode && Final.Contains(code);

    /// <summary>Whether a server returned exactly this status, and another server may succeed.</summary>
    public bool IsPassing(Status status) => HasSaid(status) && !IsFinal(status);

    /// <summary>Whether a watch was canceled for this reason.</summary>
    public bool HasCanceled(string reason) => _said.ContainsKey(reason);

    /// <summary>Returns the reason for canceling a watch; usually null, for not canceling it.</summary>
    public string? Cancels() => Odds > 0 && below("cancels", 24) == 23 ? Say(Final, 1).Status.Detail : null;

    /// <summary>Whether to end an idle watch stream without an error, as a proxy can.</summary>
    public bool EndsStream() => Odds > 0 && below("ends", 16) == 15;

    /// <summary>Whether to send a watch events that it already has.</summary>
    public bool Repeats() => Odds > 0 && below("repeats", 16) == 15;

    /// <summary>Whether a server returned exactly this status.</summary>
    public bool HasSaid(Status status) =>
        _said.TryGetValue(status.Detail, out var code) && code == status.StatusCode;

    /// <summary>Possibly delays or refuses a call.</summary>
    /// <param name="context">The context of the call.</param>
    /// <param name="isWatch">Whether the call is a watch stream.</param>
    public async Task InjectAsync(ServerCallContext context, bool isWatch = false)
    {
        if ((WantsLeader || isWatch) != (context.RequestHeaders.GetValue("hasleader") == "true"))
        {
            throw new RpcException(
                new Status(StatusCode.DataLoss, "the client's require-leader metadata did not arrive"));
        }

        if (Odds == 0 || below("trouble", Odds) < Odds - 1)
        {
            return;
        }

        switch (IsPrompt ? 2 + below("refuses", 4) : below("which", 8))
        {
            case 0:
                var late = TimeSpan.FromMilliseconds(below("slow", 30) * 100);
                await Task.Delay(late, process.Clock, context.CancellationToken);
                break;
            case 1:
                await BeSilentAsync(context.CancellationToken);
                break;
            case 2:
                throw Say(Final, Final.Length);
            default:
                throw Say(Passing, isWatch ? Passing.Length : PassingOfCalls);
        }
    }

    /// <summary>
    /// Stays silent until all faults are healed; a server that only responds to pings could otherwise block a call
    /// forever.
    /// </summary>
    private async Task BeSilentAsync(CancellationToken left)
    {
        while (Odds > 0)
        {
            await Task.Delay(PollInterval, process.Clock, left);
        }
    }

    private RpcException Say(StatusCode[] codes, int count)
    {
        var status = new Status(codes[below("status", count)], $"trouble {_said.Count + 1}");
        _said.Add(status.Detail, status.StatusCode);
        return new RpcException(status);
    }
}
