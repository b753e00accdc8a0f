using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;
using WatchRequest = Vigil.Api.WatchRequest;

namespace Vigil.Sim.Suites;

/// <summary>
/// Tests authentication under load: users send requests while an operator changes their permissions and members fail.
/// Requests must be permitted or refused exactly according to the permissions at that moment, and the members must
/// agree on the users.
/// </summary>
internal sealed class AuthTest
{
    private static readonly string[] Users = ["alice", "bob"];
    private static readonly string[] Roles = ["r1", "r2", "r3"];

    private readonly SimWorld _world;
    private readonly VigilCluster _cluster;
    private readonly RightsTimeline _truth;
    private readonly AuthTokenClock _clock;

    private AuthTest(SimWorld world, VigilCluster cluster, bool hasJwt)
    {
        _world = world;
        _cluster = cluster;
        var none = new AuthRights();
        _truth = new RightsTimeline(() => world.Scheduler.Steps, none with
        {
            Credentials = none.Credentials.AddRange(Users.Select(user => KeyValuePair.Create(user, 0))),
            RolesOf = none.RolesOf.AddRange(Users.Select(user => KeyValuePair.Create(user, none.NoRoles))),
            Roles = none.Roles.AddRange(Roles.Select(role => KeyValuePair.Create(role, none.NoPermissions))),
        });
        _clock = new AuthTokenClock(world.Clock, cluster.IsCalm, hasJwt);
    }

    /// <summary>Runs one execution. Each <see cref="AuthVerdict"/> is a mark.</summary>
    public static async Task RunAsync(SimWorld world)
    {
        var jwt = world.Scheduler.Choices.Chance(ChoiceKind.Workload, "jwt", 25)
            ? TestCredentials.Hmac(AuthTokenClock.Ttl)
            : null;
        var hasLibrary = world.Scheduler.Choices.Chance(ChoiceKind.Workload, "library", 40);
        var hasStreams = world.Scheduler.Choices.Chance(ChoiceKind.Workload, "streams", 50);
        var cluster = await VigilCluster.StartAsync(world, adapt: plan => plan with
        {
            HasUsers = true,
            Auth = plan.Auth with { TokenTtl = AuthTokenClock.Ttl, JwtKeys = jwt },
        });
        await new AuthTest(world, cluster, hasJwt: jwt is not null).RunAsync(hasLibrary, hasStreams);
    }

    private async Task RunAsync(bool hasLibrary, bool hasStreams)
    {
        var callers = Users.Prepend("root").Select(NewCaller).ToArray();
        var root = new AuthOperator(callers[0], _truth, Member, Below, Fail);
        await PrepareAsync();
        using var watch = await WatchAsync();
        var watching = _world.Test.Spawn("anybody", () => ReadToEndAsync(watch));
        await root.BeginAsync(Users, Roles);
        if (hasStreams)
        {
            await root.LetReadAsync(Users[0], Roles[0]);
        }

        await _cluster.CheckAtRestAsync(leases: 1);
        _world.Check(watching.IsCompleted, "Authentication is on, but an unauthenticated client still has a watch.");
        _truth.Settle();

        Func<Task>[] actions =
        [
            () => root.ChangeAsync(_cluster.IsCalm),
            .. callers.Skip(1).Select(caller =>
                (Func<Task>)new AuthTester(_world, _cluster, caller, _truth, _clock, Member, Fail).RequestAsync),
        ];
        var times = 4 + Below("work", 20);
        await _cluster.RunClientsAsync(actions.Length + (hasLibrary ? 1 : 0), (process, number) =>
        {
            if (number == actions.Length)
            {
                return new LibraryUser(_world, _cluster, process, Fail).RunAsync(times);
            }

            callers[number].Process = process.Process;
            return number == 0 && hasStreams
                ? new AuthStreams(_world, callers[0], NewCaller(Users[0]), _truth, Member, Fail)
                    .RunAsync(actions[0], times)
                : RepeatAsync(actions[number], times);
        });
        await _cluster.CheckAtRestAsync(leases: 1);
        await Task.WhenAll(callers.Zip(
            actions, (caller, action) => caller.Process.Spawn("healed", () => RepeatAsync(action, 4))));
        await _cluster.CheckAtRestAsync(leases: 1);
    }

    /// <summary>Attaches a key to a lease that outlives the execution, before authentication is enabled.</summary>
    private async Task PrepareAsync()
    {
        var anybody = NewCaller("anybody");
        var grant = new LeaseGrantRequest { ID = AuthRequests.Lease, TTL = 1_000_000 };
        var put = new PutRequest { Key = ByteString.CopyFromUtf8(AuthRequests.Leased), Lease = AuthRequests.Lease };
        await SendAsync((server, to) => new Lease.LeaseClient(server).LeaseGrantAsync(grant, to).ResponseAsync);
        await SendAsync((server, to) => new KV.KVClient(server).PutAsync(put, to).ResponseAsync);

        async Task SendAsync(Func<CallInvoker, CallOptions, Task> send)
        {
            // Under a small limit, a member's own first proposals may leave no room yet.
            while (await anybody.CallAsync(Member(), send) is { } refusal)
            {
                if (!AuthCaller.Says(refusal, EtcdErrors.RequestTooManyRequests))
                {
                    Fail($"a put was rejected before any fault: {refusal.Status}");
                }

                await _world.Delay(TimeSpan.FromSeconds(1));
            }
        }
    }

    /// <summary>Watches all keys, starting before authentication is enabled.</summary>
    private async Task<AsyncDuplexStreamingCall<WatchRequest, WatchResponse>> WatchAsync()
    {
        var watch = new Watch.WatchClient(_world.Network.Connect(_world.Test, Member())).Watch();
        var all = new WatchCreateRequest { Key = ByteString.CopyFrom(0), RangeEnd = ByteString.CopyFrom(0) };
        await watch.RequestStream.WriteAsync(new WatchRequest { CreateRequest = all });
        await watch.ResponseStream.MoveNext(CancellationToken.None);
        return watch;
    }

    private static async Task ReadToEndAsync(AsyncDuplexStreamingCall<WatchRequest, WatchResponse> watch)
    {
        try
        {
            while (await watch.ResponseStream.MoveNext(CancellationToken.None))
            {
            }
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable)
        {
            // The expected error; the watch must be retried.
        }
    }

    private async Task RepeatAsync(Func<Task> action, int times)
    {
        foreach (var _ in _world.Repeat("request", times))
        {
            await action();
        }
    }

    private AuthCaller NewCaller(string user) => new(user, _world.Network, _world.Test);

    private string Member() => _cluster.Names[Below("to", _cluster.Names.Count)];

    private int Below(string site, int bound) => _world.Choose(site, bound);

    /// <summary>Ends the execution. A violation is told from others by its text without names and numbers.</summary>
    private void Fail(string what) => _world.Break(Broken.Of(what));
}
