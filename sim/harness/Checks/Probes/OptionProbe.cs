using Grpc.Core;
using Vigil.Client;
using Vigil.Sim.Engine.Scheduling;
using Vigil.Sim.Harness.Checks.Oracle;

namespace Vigil.Sim.Harness.Checks.Probes;

/// <summary>
/// Checks that the client library accepts options up to their limits, and rejects values beyond them before it does
/// anything else.
/// </summary>
internal sealed class OptionProbe(SimProcess process, IReadOnlyList<CallInvoker> servers, Action<Law, string> fail)
{
    private static readonly VigilClientOptions Least = new()
    {
        RequestTimeout = TimeSpan.FromTicks(1),
        AttemptsMax = 1,
        BackoffMin = TimeSpan.FromTicks(1),
        BackoffMax = TimeSpan.FromTicks(1),
        FragmentedBytesMax = 1,
        SharedEventsMax = 1,
        SharedBytesMax = 1,
    };

    private static readonly VigilClientOptions[] Beyond =
    [
        Least with { RequestTimeout = TimeSpan.Zero },
        Least with { AttemptsMax = 0 },
        Least with { BackoffMin = TimeSpan.Zero },
        Least with { BackoffMax = TimeSpan.Zero },
        Least with { FragmentedBytesMax = 0 },
        Least with { SharedEventsMax = 0 },
        Least with { SharedBytesMax = 0 },
    ];

    private static readonly ClientWatchOptions Plain = new() { Key = Google.Protobuf.ByteString.CopyFromUtf8("k0") };

    private static readonly ClientWatchOptions[] Possible =
    [
        Plain with { FromLastRevision = true },
        Plain with { SnapshotFirst = true },
        Plain with { CursorStore = new MemoryCursorStore(), CursorName = "c" },
    ];

    private static readonly ClientWatchOptions[] Contradictory =
    [
        Plain with { FromLastRevision = true, SnapshotFirst = true },
        Plain with { CursorStore = new MemoryCursorStore() },
    ];

    /// <summary>Checks all options.</summary>
    public void Check()
    {
        Check(Least, isRefused: false);
        Check(Least with { RequestTimeout = Timeout.InfiniteTimeSpan }, isRefused: false);
        Array.ForEach(Beyond, options => Check(options, isRefused: true));
        Check("no server", () => Make([], Least), isRefused: true);
        var client = Make(servers, Least);
        Array.ForEach(Possible, watch => Check($"{watch}", () => client.Watch(watch, default), isRefused: false));
        var read = client.Watch(Plain, default);
        Check("a watch to be read", () => read.GetAsyncEnumerator(), isRefused: false);
        Check("a watch to be read again", () => read.GetAsyncEnumerator(), isRefused: true);
        Array.ForEach(Contradictory, watch => Check($"{watch}", () => client.Watch(watch, default), isRefused: true));
    }

    private void Check(VigilClientOptions options, bool isRefused) =>
        Check($"{options}", () => Make(servers, options), isRefused);

    private VigilClient Make(IReadOnlyList<CallInvoker> known, VigilClientOptions options) =>
        new(known, options, process.Clock, process, process);

    private void Check(string what, Action take, bool isRefused)
    {
        var wasRefused = false;
        try
        {
            take();
        }
        catch (Exception e) when (e is ArgumentException or InvalidOperationException)
        {
            wasRefused = true;
        }

        if (wasRefused != isRefused)
        {
            fail(Law.InvariantHeld, $"The client library {(wasRefused ? "refuses" : "takes")} {what}.");
        }
    }
}
