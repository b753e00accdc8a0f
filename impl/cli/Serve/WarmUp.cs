using System.Diagnostics;
using System.Net.Sockets;
using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Seams;
using Vigil.Server.Hosting;

namespace Vigil.Cli.Serve;

/// <summary>
/// Serves some requests before the server opens its ports, so that .NET has compiled what the first clients need. They
/// go to another server in this process, with a store of its own, and so leave no trace in the data or the metrics.
/// </summary>
internal static class WarmUp
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>Runs the warm-up. If it fails, the first requests are slow, and nothing else.</summary>
    public static async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            await ServeAsync(cancellationToken);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ListenException or RpcException
            or SocketException or NotSupportedException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    private static async Task ServeAsync(CancellationToken cancellationToken)
    {
        var folder = Directory.CreateTempSubdirectory("vigil-");
        try
        {
            var url = $"unix://{Path.Combine(folder.FullName, "s")}";
            await using var host = await VigilHost.StartAsync(
                new VigilServerOptions { InMemory = true, ListenClientUrls = [url] }, cancellationToken);
            using var timeout = LongTimers.CancelAfter(Timeout, TimeProvider.System);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
            await CallAsync(url, either.Token);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task CallAsync(string url, CancellationToken cancellationToken)
    {
        await using var client = VigilChannel.Connect(url);
        var key = ByteString.CopyFromUtf8("warm");
        var put = new PutRequest { Key = key, Value = key };
        var revision = (await client.PutAsync(put, cancellationToken)).Header.Revision;
        await client.TxnAsync(
            new TxnRequest
            {
                Compare =
                {
                    new Compare { Key = key, Target = Compare.Types.CompareTarget.Mod, ModRevision = revision },
                },
                Success = { new RequestOp { RequestPut = put } },
                Failure = { new RequestOp { RequestRange = new RangeRequest { Key = key } } },
            },
            cancellationToken);
        await client.GetAsync(KeySelector.Prefix("w"), cancellationToken);
        var since = ClientWatchOptions.For(KeySelector.Prefix("w")) with { StartRevision = revision };
        await foreach (var response in client.WatchAsync(since, cancellationToken))
        {
            Debug.Assert(response.Events.Count > 0, "The watch begins with what was put.");
            break;
        }

        await client.CompactAsync(revision, cancellationToken);
    }
}
