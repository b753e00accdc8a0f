using Google.Protobuf;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Vigil.Api;
using Vigil.Client;
using Vigil.Sim.Etcd;
using Vigil.Sim.Harness;

namespace Vigil.Tests.Etcd;

/// <summary>The connection of a client to one member, which a test can count, slow down and change.</summary>
internal sealed class ObservedLink(SimEtcd etcd, EtcdApp app) : Interceptor
{
    private readonly List<CancellationTokenSource> _streams = [];

    /// <summary>The speed of unary responses; 0 for no limit.</summary>
    public int BytesPerSecond { get; set; }

    /// <summary>The time that each watch response takes, in seconds.</summary>
    public double WatchSeconds { get; set; }

    /// <summary>Runs before a unary response is returned. It can change the response, or throw.</summary>
    public Func<object, Task> OnResponse { get; set; } = static _ => Task.CompletedTask;

    /// <summary>Selects the watch responses that are still in transit when their stream breaks.</summary>
    public Func<WatchResponse, bool> Withholds { get; set; } = static _ => false;

    public int OpenStreams => _streams.Count;

    public int Reads { get; private set; }

    public int WatchEvents { get; private set; }

    /// <summary>Makes the member report a version of etcd.</summary>
    public void ReportVersion(string version) => OnResponse = response =>
    {
        if (response is StatusResponse status)
        {
            (status.Version, status.StorageVersion) = (version, "");
        }

        return Task.CompletedTask;
    };

    /// <summary>Runs a test as the only client of a server that has etcd's watches.</summary>
    public static Task RunAsync(SimEtcd etcd, Func<ObservedLink, Task> test) => RunAsync(etcd, Weakness.None, test);

    /// <summary>Runs a test against a server that has further behaviors of etcd.</summary>
    public static async Task RunAsync(SimEtcd etcd, Weakness further, Func<ObservedLink, Task> test)
    {
        var hasEnded = false;
        _ = new WeakEtcd(etcd.World, etcd.World.Network, Weakness.Watches | Weakness.NoRangeStream | further);
        etcd.StartClient("app", async app =>
        {
            await test(new ObservedLink(etcd, app));
            hasEnded = true;
        });
        for (var seconds = 0; !hasEnded; seconds++)
        {
            etcd.World.Check(seconds < 600, "The client is still waiting after ten minutes.");
            await etcd.World.Delay(TimeSpan.FromSeconds(1));
        }
    }

    public VigilClient Connect(VigilClientOptions? options = null) => new(
        [app.ConnectToEachMember()[0].Intercept(this)], options ?? new(), app.Clock, app.Process, app.Process);

    public Task WaitAsync(double seconds) => Task.Delay(TimeSpan.FromSeconds(seconds), app.Clock);

    public T Choose<T>(string site, params T[] options) => options[etcd.World.Choose(site, options.Length)];

    public void BreakStreams() => _streams.ToList().ForEach(static stream => stream.Cancel());

    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        TRequest request,
        ClientInterceptorContext<TRequest, TResponse> context,
        AsyncUnaryCallContinuation<TRequest, TResponse> continuation)
    {
        Reads += request is RangeRequest ? 1 : 0;
        var call = continuation(request, context);
        return new(ReceiveAsync(), call.ResponseHeadersAsync, call.GetStatus, call.GetTrailers, call.Dispose);

        async Task<TResponse> ReceiveAsync()
        {
            var response = await call.ResponseAsync;
            if (BytesPerSecond > 0)
            {
                var time = TimeSpan.FromSeconds((double)((IMessage)response).CalculateSize() / BytesPerSecond);
                await Task.Delay(time, app.Clock, context.Options.CancellationToken);
            }

            await OnResponse(response);
            return response;
        }
    }

    public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
        ClientInterceptorContext<TRequest, TResponse> context,
        AsyncDuplexStreamingCallContinuation<TRequest, TResponse> continuation)
    {
        var broken = CancellationTokenSource.CreateLinkedTokenSource(context.Options.CancellationToken);
        var call = continuation(new(context.Method, context.Host, context.Options.WithCancellationToken(broken.Token)));
        _streams.Add(broken);
        return new(
            call.RequestStream,
            new Responses<TResponse>(this, call.ResponseStream),
            call.ResponseHeadersAsync,
            call.GetStatus,
            call.GetTrailers,
            () =>
            {
                _streams.Remove(broken);
                call.Dispose();
            });
    }

    private sealed class Responses<T>(ObservedLink link, IAsyncStreamReader<T> received) : IAsyncStreamReader<T>
    {
        public T Current => received.Current;

        public async Task<bool> MoveNext(CancellationToken cancellationToken)
        {
            while (await received.MoveNext(cancellationToken))
            {
                await link.WaitAsync(link.WatchSeconds);
                link.WatchEvents += (Current as WatchResponse)?.Events.Count ?? 0;
                if (Current is not WatchResponse response || !link.Withholds(response))
                {
                    return true;
                }
            }

            return false;
        }
    }
}
