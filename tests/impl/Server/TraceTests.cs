using System.Diagnostics;
using System.Threading.Channels;
using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Server.Hosting;
using Vigil.Sim.Audit;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>A put produces one distributed trace across all members.</summary>
[Trait("Category", "Slow")]
public sealed class TraceTests : IAsyncLifetime
{
    private const int Members = 3;

    private readonly CancellationTokenSource _timeout = new(Hang.Timeout);
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("vigil-traces-");
    private readonly List<VigilHost> _hosts = [];

    public async Task InitializeAsync()
    {
        var peers = Enumerable.Range(0, Members).Select(_ => $"http://127.0.0.1:{Ports.Next()}").ToList();
        for (var i = 0; i < Members; i++)
        {
            _hosts.Add(await VigilHost.StartAsync(
                new VigilServerOptions
                {
                    Name = $"m{i}",
                    ListenClientUrls = ["http://127.0.0.1:0"],
                    DataDir = Path.Combine(_folder.FullName, $"m{i}"),
                    Cluster = new ClusterOptions
                    {
                        ListenPeerUrls = [peers[i]],
                        InitialCluster = string.Join(',', peers.Select((peer, number) => $"m{number}={peer}")),
                    },
                },
                _timeout.Token));
        }
    }

    public async Task DisposeAsync()
    {
        foreach (var host in _hosts)
        {
            await host.DisposeAsync();
        }

        _timeout.Dispose();
        _folder.Delete(recursive: true);
    }

    /// <summary>Through each member: the leader, and two followers that forward the request.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public async Task The_spans_of_all_members_belong_to_the_trace_of_the_put(int member)
    {
        using var channel = Direct.Channel(_hosts[member].Urls[0]);
        ActivityContext parent;
        List<Activity>? seen;
        do
        {
            parent = new ActivityContext(
                ActivityTraceId.CreateRandom(), ActivitySpanId.CreateRandom(), ActivityTraceFlags.Recorded);
            seen = await TracePutAsync(new KV.KVClient(channel), parent);
        }
        while (seen is null);

        var call = Assert.Single(seen, activity => activity.OperationName == "etcdserverpb.KV/Put");
        var wait = Assert.Single(seen, activity => activity.OperationName == "propose");
        Assert.Equal((parent.SpanId, call.SpanId), (call.ParentSpanId, wait.ParentSpanId));
        Assert.Equal(0, call.GetTagItem("rpc.grpc.status_code"));
        foreach (var step in new[] { "sync", "apply" })
        {
            var steps = seen.Where(activity => activity.OperationName == step).ToList();
            Assert.Equal(Members, steps.Count);
            Assert.All(steps, activity => Assert.Equal(wait.SpanId, activity.ParentSpanId));
        }

        Assert.Single(seen.Select(activity => activity.GetTagItem("vigil.log.index")).OfType<long>().Distinct());
    }

    /// <returns>Null if there was an election meanwhile, as on a busy machine: it may fail the put.</returns>
    private async Task<List<Activity>?> TracePutAsync(KV.KVClient client, ActivityContext parent)
    {
        var ended = Channel.CreateUnbounded<Activity>();
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == "Vigil",
            Sample = (ref ActivityCreationOptions<ActivityContext> options) =>
                options.Parent.TraceId == parent.TraceId
                    ? ActivitySamplingResult.AllDataAndRecorded
                    : ActivitySamplingResult.None,
            ActivityStopped = activity => ended.Writer.TryWrite(activity),
        };
        ActivitySource.AddActivityListener(listener);
        var put = new PutRequest { Key = ByteString.CopyFromUtf8("greeting") };
        try
        {
            var untraced = await client.PutAsync(put, cancellationToken: _timeout.Token);
            var traced = await client.PutAsync(
                put,
                new Metadata { { "traceparent", $"00-{parent.TraceId}-{parent.SpanId}-01" } },
                cancellationToken: _timeout.Token);
            if (traced.Header.RaftTerm != untraced.Header.RaftTerm)
            {
                return null;
            }
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable)
        {
            return null;
        }

        // The last member may apply the entry after the client was answered.
        var seen = new List<Activity>();
        while (seen.Count < 2 + (2 * Members))
        {
            // A listener also gets the activities that the listeners of concurrent tests have sampled.
            var activity = await ended.Reader.ReadAsync(_timeout.Token);
            if (activity.TraceId == parent.TraceId)
            {
                seen.Add(activity);
            }
        }

        return seen;
    }
}
