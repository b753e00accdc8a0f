using System.Globalization;
using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Sim.Testing;
using WatchRequest = Vigil.Api.WatchRequest;

namespace Vigil.Sim.Suites;

/// <summary>
/// Keeps a user's watch or election observer open while the operator changes permissions, and writes after each change.
/// A value may reach the stream only if its user had the permission at some moment since the write began.
/// </summary>
/// <remarks>Each value is the step at which its write began.</remarks>
internal sealed class AuthStreams(
    SimWorld world, AuthCaller root, AuthCaller user, RightsTimeline truth, Func<string> member, Action<string> fail)
{
    /// <summary>The mark of a stream that ended because its user lost the permission.</summary>
    public const string Revoked = nameof(Revoked);

    private const string Election = "b";

    /// <summary>The keys that users watch, and the key of the election's leader.</summary>
    private static readonly string[] Keys = ["a", "b", "c", "d", $"{Election}/1"];

    /// <summary>Usually long enough to open a stream or to deliver a value.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly AuthRequests _ranges = new(world.Choose);
    private Task _reading = Task.CompletedTask;

    private long Now => world.Scheduler.Steps;

    /// <summary>Makes changes, with an open stream before each and a write after each.</summary>
    public async Task RunAsync(Func<Task> change, int times)
    {
        user.Process = root.Process;
        using var stop = new CancellationTokenSource();
        foreach (var _ in world.Repeat("request", times))
        {
            if (_reading.IsCompleted)
            {
                await _reading;
                await OpenAsync(stop.Token);
            }

            await change();
            await WriteAsync();
        }

        stop.Cancel();
        await _reading;
    }

    private async Task OpenAsync(CancellationToken stop)
    {
        // No change is under way, so the token belongs to the newest credentials.
        var rights = truth.Newest;
        await user.LoginAsync(member(), AuthOperator.PasswordOf(user.User, rights.Credentials[user.User]));
        var shown = user.Token is null ? (-1, -1) : (rights.Credentials[user.User], rights.Epoch);
        _reading = user.Process.Spawn("stream", () => ReadAsync(shown, stop));
        await WriteAsync();
    }

    private async Task ReadAsync((int Credentials, int Epoch) shown, CancellationToken stop)
    {
        var observes = world.Choose("observes", 3) == 2;
        var (key, end) = observes ? (Utf8($"{Election}/"), Utf8($"{Election}0")) : _ranges.Range();
        var range = new Model.KeyRange(Model.Blob.Wrap(key.ToByteArray()), Model.Blob.Wrap(end.ToByteArray()));
        var needs = new AuthNeeds([range], []);
        var opened = Now;
        var failure = await user.CallAsync(member(), async (server, call) =>
        {
            using var either = CancellationTokenSource.CreateLinkedTokenSource(call.CancellationToken, stop);
            var options = call.WithCancellationToken(either.Token);
            await (observes ? ObserveAsync(server, options, Check) : WatchAsync(server, options, key, end, Check));
        });
        if (failure?.StatusCode == StatusCode.PermissionDenied)
        {
            world.Reach(Revoked);
            if (VerdictsSince(opened).All(static verdict => verdict == AuthVerdict.Allowed))
            {
                fail($"a stream of {user.User} was denied, although the user kept the permission {needs}");
            }
        }

        void Check(Api.KeyValue pair)
        {
            if (long.TryParse(pair.Value.Span, CultureInfo.InvariantCulture, out var written)
                && !VerdictsSince(written).Contains(AuthVerdict.Allowed))
            {
                fail($"a stream of {user.User} delivered a value that was written after the user lost the permission");
            }
        }

        IEnumerable<AuthVerdict> VerdictsSince(long step) =>
            truth.Between(step, Now).Select(rights => rights.Judge(user.User, shown, needs));
    }

    private static async Task WatchAsync(
        CallInvoker server, CallOptions options, ByteString key, ByteString end, Action<Api.KeyValue> check)
    {
        using var call = new Watch.WatchClient(server).Watch(options);
        await call.RequestStream.WriteAsync(new WatchRequest { CreateRequest = new() { Key = key, RangeEnd = end } });
        while (await call.ResponseStream.MoveNext(options.CancellationToken) && !call.ResponseStream.Current.Canceled)
        {
            foreach (var change in call.ResponseStream.Current.Events)
            {
                check(change.Kv);
            }
        }
    }

    private static async Task ObserveAsync(CallInvoker server, CallOptions options, Action<Api.KeyValue> check)
    {
        using var call = new Api.Election.ElectionClient(server).Observe(new() { Name = Utf8(Election) }, options);
        while (await call.ResponseStream.MoveNext(options.CancellationToken))
        {
            check(call.ResponseStream.Current.Kv);
        }
    }

    /// <summary>Tries to write all keys. A fault can prevent that.</summary>
    private async Task WriteAsync()
    {
        var value = Utf8(Now.ToString(CultureInfo.InvariantCulture));
        var puts = Keys.Select(key => new RequestOp { RequestPut = new PutRequest { Key = Utf8(key), Value = value } });
        var txn = new TxnRequest { Success = { puts } };
        if (await SendAsync() is { } refusal && AuthCaller.IsAboutToken(refusal))
        {
            await root.LoginAsync(member(), AuthOperator.Password);
            await SendAsync();
        }

        await Task.Delay(Pause, root.Process.Clock);

        Task<RpcException?> SendAsync() =>
            root.CallAsync(member(), (server, to) => new KV.KVClient(server).TxnAsync(txn, to).ResponseAsync);
    }

    private static ByteString Utf8(string text) => ByteString.CopyFromUtf8(text);
}
