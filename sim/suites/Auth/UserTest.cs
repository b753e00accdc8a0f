using System.Security.Cryptography.X509Certificates;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Vigil.Api;
using Vigil.Replica;
using Vigil.Server;
using Vigil.Sim.Engine.Network;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>
/// Sends one member requests from the schema, one at a time, each with any token or certificate that there ever was.
/// The model knows the answers about users and roles, and who may read and write what.
/// </summary>
internal sealed class UserTest
{
    /// <summary>The law that every user has exactly the permissions of that moment.</summary>
    public const string Authorized = nameof(Authorized);

    private const string Root = ModeledUsers.Root;

    /// <summary>The header that names the verified certificate of a caller.</summary>
    private const string Certificate = "certificate";

    private const int Leases = 2;

    /// <summary>Longer than an execution. <see cref="AuthTest"/> lets tokens expire.</summary>
    private static readonly TimeSpan Ttl = TimeSpan.FromDays(1);

    private static readonly int[] Lengths = [40, 80, 160];
    private static readonly int[] Weights = [0, 1, 1, 3];
    private static readonly string[] Names = [Root, "a", "\u00e4"];

    private static readonly Dictionary<string, X509Certificate2> Certificates =
        Names.ToDictionary(Uri.EscapeDataString, TestCredentials.Issue);

    private static readonly MethodDescriptor[] OfOperators =
        [.. Cluster.Descriptor.Methods.Concat(Maintenance.Descriptor.Methods).Where(one => !one.IsServerStreaming)];

    private readonly SimWorld _world;
    private readonly WorkloadRandom _draw;
    private readonly SchemaRandom _schema;
    private readonly SimCluster _cluster;
    private readonly ModeledUsers _model = new();
    private readonly List<Caller> _callers = [new("", null, null), new("", "token", "made.up")];
    private readonly Dictionary<string, AsyncDuplexStreamingCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse>>
        _renewals = [];
    private readonly bool _signsTokens;
    private readonly CallInvoker _server;

    private UserTest(SimWorld world)
    {
        (_world, _draw) = (world, new WorkloadRandom(world.Scheduler.Choices));
        _schema = new SchemaRandom(_draw, static () => 1)
        {
            Texts = [.. Names, .. Names, Names[1], Names[2], new('\u00e4', 37), ModeledUsers.Hashed],
        };
        var scope = WorkloadProfile.OfCluster(1) with { Faults = FaultOptions.None };
        var options = WorkloadGenerator.DrawWorld(_draw, scope) with { MemberSyncsMs = [] };
        var keys = _draw.Below("tokens", 4) switch
        {
            2 => TestCredentials.Hmac(Ttl),
            3 => TestCredentials.Ed25519(Ttl),
            _ => null,
        };
        var auth = new AuthOptions
        {
            BcryptCost = 4,
            TokenTtl = Ttl,
            JwtKeys = keys,
            CommonNameOf = static call => call.RequestHeaders.GetValue(Certificate) is { } name
                ? ClientCertificate.CommonNameOf(Certificates[name])
                : null,
        };
        _signsTokens = keys is not null;
        _callers.AddRange(Names.Select(static name => new Caller(name, Certificate, Uri.EscapeDataString(name))));
        world.Network.Options =
            new LinkOptions { LatencyMin = TimeSpan.Zero, Latencies = 1, WindowBytes = options.WindowBytes };
        _cluster = SimCluster.Start(world, options, plan => plan with { Auth = auth, HasUsers = true });
        _server = world.Network.Connect(world.Test, _cluster.Names[0]);
    }

    private Caller Operator => _callers.FindLast(one => one.User == Root && UserOf(one) is not null) ?? _callers[0];

    /// <summary>Runs one execution. Each <see cref="AuthVerdict"/> is a mark.</summary>
    public static Task RunAsync(SimWorld world) => new UserTest(world).RunAsync();

    private async Task RunAsync()
    {
        (int Weight, Func<Task> Act)[] all =
        [
            .. Api.Auth.Descriptor.Methods.Select(method => (1, (Func<Task>)(() => ManageAsync(method)))),
            (6, () => ManageAsync(Operator, new AuthRoleGrantPermissionRequest
            {
                Name = _draw.OneOf("role", Names),
                Perm = _schema.Draw<Permission>(),
            })),
            (2, LoginAsync), (10, () => UseAsync(OfKeys(_schema.Draw<RequestOp>()))), (10, UseLeaseAsync),
            (2, () => UseAsync(OfWatch(_schema.Draw<WatchCreateRequest>()))),
            (2, () => UseAsync(AuthOperatorCalls.Of(_draw.Below("call", AuthOperatorCalls.Count)))),
            (3, OperateAsync), (2, RecreateUserAsync), (1, RestartAsync), (1, BackUpAsync),
        ];
        Func<Task>[] acts =
        [
            LoginAsync,
            .. all.SelectMany(one => Enumerable.Repeat(one.Act, one.Weight * _draw.OneOf("weight", Weights))),
        ];
        await StartAsync();
        foreach (var name in Names.Where(_ => _world.Runs("user") && _draw.Chance("exists", 95)))
        {
            await ManageAsync(Operator, new AuthRoleAddRequest { Name = name });
            await AddUserAsync(name);
        }

        foreach (var _ in _world.Repeat("request", _draw.OneOf("requests", Lengths)))
        {
            await (!_model.IsEnabled && _draw.Chance("enables", 30)
                ? ManageAsync(Operator, new AuthEnableRequest())
                : _draw.OneOf("request", acts)());
        }
    }

    private async Task AddUserAsync(string name)
    {
        await ManageAsync(Operator, new AuthUserAddRequest { Name = name, HashedPassword = ModeledUsers.Hashed });
        await ManageAsync(Operator, new AuthUserGrantRoleRequest { User = name, Role = name });
    }

    private async Task RecreateUserAsync()
    {
        var name = _draw.OneOf("user", Names);
        await ManageAsync(Operator, new AuthUserDeleteRequest { Name = name });
        await AddUserAsync(name);
    }

    private Task LoginAsync()
    {
        var name = _draw.OneOf("user", Names);
        var password = _model.Users.GetValueOrDefault(name)?.Password ?? "";
        return ManageAsync(DrawCaller(), new AuthenticateRequest { Name = name, Password = password });
    }

    private Task ManageAsync(MethodDescriptor method) =>
        ManageAsync(_draw.Chance("as operator", 70) ? Operator : DrawCaller(), _schema.Draw(method.InputType));

    /// <summary>Calls the service <c>Auth</c>, and compares its answer with the model's.</summary>
    private async Task ManageAsync(Caller caller, IMessage request)
    {
        var method = Api.Auth.Descriptor.Methods.First(one => one.InputType == request.Descriptor);
        var isOwn = (request as AuthUserGetRequest)?.Name == caller.User || (request is AuthRoleGetRequest role
            && _model.Users.GetValueOrDefault(caller.User)?.Roles.Contains(role.Role) == true);
        var verdict = request is AuthenticateRequest or AuthStatusRequest
            ? AuthVerdict.Allowed
            : Judge(caller, new AuthNeeds([], []) { IsOfOperators = !isOwn });
        if (verdict != AuthVerdict.Allowed && isOwn)
        {
            // As in etcd, a signed token that has ended still shows what its user has.
            return;
        }

        IMessage? answer = null;
        var refusal = await CallAsync(caller, async to => answer = await _server.CallAsync(method, request, to));
        if (verdict != AuthVerdict.Allowed)
        {
            Check(caller, $"{method.Name} {request.ToText()}", verdict, refusal);
            return;
        }

        if (answer is AuthenticateResponse login && request is AuthenticateRequest { Name: var name })
        {
            _callers.Add(new Caller(name, _draw.OneOf("header", ["token", "authorization"]), login.Token)
            {
                Credentials = _model.Users.GetValueOrDefault(name)?.Credentials,
                HasRootCertificate = _draw.Chance("also a certificate", 30),
            });
            login.Token = "";
        }

        answer?.Descriptor.FindFieldByName("header").Accessor.Clear(answer);
        var expected = _model.Apply(request) ?? method.OutputType.Parser.ParseFrom(ByteString.Empty);
        if (expected is EtcdError error ? refusal is null || !error.Is(refusal) : !expected.Equals(answer))
        {
            var said = refusal?.Status.ToString() ?? answer.ToText();
            var modeled = (expected as IMessage)?.ToText() ?? expected;
            Fail(
                Law.Compatible,
                $"{method.Name} {request.ToText()} returned {said}, but the model returned {modeled}");
        }
    }

    private Task UseLeaseAsync()
    {
        var (id, leases) = (1 + _draw.Below("lease", Leases), new Lease.LeaseClient(_server));
        var (keys, key) = (KeysOf(id), _schema.Draw<RangeRequest>().Key);
        var all = Enumerable.Range(1, Leases).SelectMany(one => KeysOf(one)).ToList();
        return UseAsync((_cluster.Members[0].Store?.FindLease(id) is null ? 0 : _draw.Below("use", 10)) switch
        {
            0 => Of("a grant", new([], []), to => leases.LeaseGrantAsync(new() { ID = id, TTL = 1 << 20 }, to)),
            1 => Of("a revocation", new([], keys), to => leases.LeaseRevokeAsync(new() { ID = id }, to)),
            2 => Of("the list", new(all, []), to => leases.LeaseLeasesAsync(new(), to)),
            3 => Of("the time", new([], []), to => leases.LeaseTimeToLiveAsync(new() { ID = id }, to)),
            4 => Of("the keys", new(keys, []), to => leases.LeaseTimeToLiveAsync(new() { ID = id, Keys = true }, to)),
            5 or 6 => new AuthRequest($"a renewal of lease {id}", new([], keys), (_, to) => RenewAsync(id, to)),
            _ => OfKeys(new RequestOp { RequestPut = new() { Key = key, Lease = id } }),
        });

        AuthRequest Of<T>(string what, AuthNeeds needs, Func<CallOptions, AsyncUnaryCall<T>> call) =>
            new($"{what} of lease {id}", needs, (_, to) => call(to).ResponseAsync);
    }

    /// <summary>Renews a lease on the stream of its caller, which stays open until it is refused.</summary>
    private async Task RenewAsync(long lease, CallOptions to)
    {
        var caller = string.Join(',', to.Headers?.Select(static header => header.Value) ?? []);
        var stream = _renewals.Remove(caller, out var open) ? open : new Lease.LeaseClient(_server).LeaseKeepAlive(to);
        await stream.RequestStream.WriteAsync(new() { ID = lease });
        await stream.ResponseStream.MoveNext(CancellationToken.None);
        _renewals[caller] = stream;
    }

    private async Task UseAsync(AuthRequest request)
    {
        var caller = _draw.Chance("as operator", 25) ? Operator : DrawCaller();
        var verdict = Judge(caller, request.Needs);
        Check(caller, request.Text, verdict, await CallAsync(caller, to => request.SendAsync(_server, to)));
    }

    /// <summary>Sends any request of operators, by a caller for whom it must have no effect.</summary>
    private async Task OperateAsync()
    {
        var (caller, method) = (DrawCaller(), _draw.OneOf("method", OfOperators));
        var request = _schema.Draw(method.InputType);
        var isQuestion = request is StatusRequest or MemberListRequest
            or AlarmRequest { Action: AlarmRequest.Types.AlarmAction.Get };
        var verdict = Judge(caller, new AuthNeeds([], []) { IsOfOperators = !isQuestion });
        if (verdict != AuthVerdict.Allowed || isQuestion)
        {
            var refusal = await CallAsync(caller, to => _server.CallAsync(method, request, to));
            Check(caller, $"{method.Name} {request.ToText()}", verdict, refusal);
        }
    }

    /// <summary>Changes users while a backup waits for its reader. It must have the users of its beginning.</summary>
    private async Task BackUpAsync()
    {
        if (Judge(Operator, new AuthNeeds([], []) { IsOfOperators = true }) != AuthVerdict.Allowed)
        {
            return;
        }

        var right = AuthSnapshots.Write(_cluster.Members[0].Auth?.State ?? AuthState.Initial);
        using var call = ModeledBackup.Begin(_world, _server, Operator.Headers);
        var (_, auth) = await ModeledBackup.ReadAsync(_world, call, meanwhile: ChangeUsersAsync);
        var kept = AuthSnapshots.Write(auth is null ? AuthState.Initial : AuthSnapshots.Read(auth));

        // etcd's format does not say since when credentials are valid.
        var users = kept.Users.Select(static one => one.User);
        if ((kept.Enabled, kept.Revision) != (right.Enabled, right.Revision) || !kept.Roles.Equals(right.Roles)
            || !users.SequenceEqual(right.Users.Select(static one => one.User)))
        {
            Fail(Law.Reported, $"a backup has the users {kept.ToText()}, and its member had {right.ToText()}");
        }
    }

    private async Task ChangeUsersAsync()
    {
        foreach (var _ in _world.Repeat("change", _draw.Below("changes", 4)))
        {
            await (_draw.Chance("recreates a user", 30)
                ? RecreateUserAsync()
                : ManageAsync(_draw.OneOf("method", [.. Api.Auth.Descriptor.Methods])));
        }
    }

    private Task RestartAsync()
    {
        _cluster.Kill(0, isSilent: false);
        _cluster.Start(0);
        _renewals.Clear();
        _callers.ForEach(one => one.Credentials = _signsTokens ? one.Credentials : null);
        return StartAsync();
    }

    private Task StartAsync() => new IdleWait(_cluster, _world.Network, _world.Clock, int.MaxValue)
        .WaitAsync(TimeSpan.FromMilliseconds(1), TimeSpan.FromSeconds(10));

    private static AuthRequest OfWatch(WatchCreateRequest create) =>
        AuthRequest.OfWatch(new() { Key = create.Key.IsEmpty ? ByteString.CopyFrom(0) : create.Key }, create.RangeEnd);

    /// <remarks>A transaction without any key needs not even a user. A read of the empty key takes its place.</remarks>
    private AuthRequest OfKeys(RequestOp op) =>
        AuthRequest.Of(op, KeysOf) is { Needs: not { Reads: [], Writes: [] } } request
            ? request
            : AuthRequest.Of(new RequestOp { RequestRange = new() });

    /// <remarks>Other suites check which keys a lease has.</remarks>
    private List<Model.KeyRange> KeysOf(long lease) =>
    [
        .. _cluster.Members[0].Store?.FindLease(lease)?.Keys
            .Select(static key => Model.KeyRange.Of(Model.Blob.Wrap(key.Span.ToArray()))) ?? [],
    ];

    private Caller DrawCaller() =>
        _callers[^(1 + _draw.Below("caller", _draw.Chance("recent", 50) ? 2 : _callers.Count))];

    /// <returns>Null if the caller has no credentials, or none that are still valid.</returns>
    private ModeledUsers.User? UserOf(Caller caller) => _model.Users.TryGetValue(caller.User, out var user)
        && (caller.Header == Certificate || caller.Credentials == user.Credentials) ? user : null;

    private AuthVerdict Judge(Caller caller, AuthNeeds needs) => !_model.IsEnabled ? AuthVerdict.Allowed
        : UserOf(caller) is not { } user ? AuthVerdict.Unknown
        : _model.Allows(user, needs) ? AuthVerdict.Allowed
        : AuthVerdict.Denied;

    /// <summary>A request may also be refused for its content, before or after the permissions are checked.</summary>
    private void Check(Caller caller, string request, AuthVerdict expected, RpcException? refusal)
    {
        _world.Reach($"{expected}");
        var verdict = refusal is null ? AuthVerdict.Allowed
            : AuthCaller.IsAboutToken(refusal) ? AuthVerdict.Unknown
            : !AuthCaller.Says(refusal, EtcdErrors.PermissionDenied) ? expected
            : _model.IsEnabled && !_model.Users.ContainsKey(caller.User) ? AuthVerdict.Unknown
            : AuthVerdict.Denied;
        if (verdict != expected)
        {
            _world.Fail(
                Authorized,
                $"{caller} requested {request}, which is {expected}, "
                + $"but was rejected with {refusal?.Status.ToString() ?? "nothing"}");
        }
    }

    private async Task<RpcException?> CallAsync(Caller caller, Func<CallOptions, Task> call)
    {
        _world.Log("test", () => $"calls as {caller}");
        try
        {
            await call(new CallOptions(caller.Headers));
            return null;
        }
        catch (RpcException refusal)
        {
            return refusal;
        }
    }

    private void Fail(Law law, string what) => _world.Fail(law.Name, what);

    /// <summary>Who somebody claims to be, by a header with a token or a certificate.</summary>
    private sealed record Caller(string User, string? Header, string? Value)
    {
        /// <summary>The <see cref="ModeledUsers.User.Credentials"/> of its login; null if it can't be valid.</summary>
        public object? Credentials { get; set; }

        /// <summary>Whether it shows root's certificate beside its token, which takes precedence.</summary>
        public bool HasRootCertificate { get; init; }

        public Metadata Headers => Header is null ? []
            : HasRootCertificate ? [new(Header, Value ?? ""), new(Certificate, Root)]
            : [new(Header, Value ?? "")];

        public override string ToString() => Header is null ? "nobody" : $"'{User}' with the {Header} {Value}";
    }
}
