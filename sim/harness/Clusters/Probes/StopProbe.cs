using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;

namespace Vigil.Sim.Harness;

/// <summary>Stops a member gracefully while it is being watched: the watch must be told why it ends.</summary>
internal sealed class StopProbe(CallInvoker server, ExpectedCalls calls)
{
    private static readonly WatchRequest Create =
        new() { CreateRequest = new WatchCreateRequest { Key = ByteString.CopyFromUtf8("probe") } };

    /// <summary>Stops and restarts the member.</summary>
    public async Task RunAsync(MemberHost member)
    {
        var hasBegun = new TaskCompletionSource();
        var watch = ExpectedCalls.EndOfAsync(new Watch.WatchClient(server).Watch(), Create, hasBegun.SetResult);
        await Task.WhenAny(hasBegun.Task, watch);
        await member.StopAsync();
        calls.Check("a watch of a member that stops", await watch, EtcdErrors.Stopped);
        member.Kill(isSilent: false);
        member.Start();
    }
}
