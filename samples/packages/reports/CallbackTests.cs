using Microsoft.VisualStudio.Threading;
using Nerdbank.Streams;
using StreamJsonRpc;
using Xunit;

namespace Vigil.Samples.Packages.Reports;

/// <summary>
/// github.com/microsoft/vs-streamjsonrpc/issues/983: a call back on a second connection never gets the main thread.
/// </summary>
public sealed class CallbackTests
{
    [Fact]
    public void A_server_can_call_back_on_another_connection_while_the_main_thread_waits()
    {
        using var main = new JoinableTaskContext(Thread.CurrentThread, new SingleThreadedSynchronizationContext());
        var (there, back) = (FullDuplexStream.CreatePair(), FullDuplexStream.CreatePair());
        using JsonRpc client = Open(there.Item1, main.Factory), server = Open(there.Item2, null);
        using JsonRpc listener = Open(back.Item1, main.Factory), caller = Open(back.Item2, null);
        server.AddLocalRpcMethod("order", () => caller.InvokeAsync<bool>("confirm"));
        listener.AddLocalRpcMethod("confirm", async () =>
        {
            await main.Factory.SwitchToMainThreadAsync();
            return main.IsOnMainThread;
        });
        Array.ForEach([client, server, listener, caller], rpc => rpc.StartListening());
        Assert.True(main.Factory.Run(() => client.InvokeAsync<bool>("order")));
    }

    private static JsonRpc Open(Stream pipe, JoinableTaskFactory? factory) =>
        new(new LengthHeaderMessageHandler(pipe, pipe, new MessagePackFormatter())) { JoinableTaskFactory = factory };
}
