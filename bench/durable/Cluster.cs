using System.Net;
using System.Net.Sockets;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Vigil.Api;
using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Sim.Audit;

namespace Vigil.Bench.Durable;

/// <summary>Vigil or etcd members with the same flags. Disposing the cluster deletes their data.</summary>
internal sealed class Cluster : IAsyncDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(120);
    private static readonly Lazy<ServerProgram> Etcd = new(static () => ServerProgram.Etcd("etcd"));

    private static readonly string[] CommonFlags =
    [
        "--heartbeat-interval", "100", "--election-timeout", "1000",
        "--quota-backend-bytes", "2147483648", "--log-level", "error",
    ];

    private static int _made;

    private readonly FleetOptions _options;
    private readonly Fleet _fleet;

    private Cluster(Plan plan, int members, ServerProgram program, IReadOnlyList<string> flags)
    {
        var folder = Path.Combine(plan.Folder, $"{Environment.ProcessId}-{Interlocked.Increment(ref _made)}");
        _options = new FleetOptions(program.WithFlags([.. CommonFlags, .. flags]), members, folder)
        {
            IsTemporary = true,
        };
        _fleet = Fleet.Create(_options);
        foreach (var member in Members)
        {
            Start(member);
        }
    }

    public IReadOnlyList<MemberProcess> Members => _fleet.Processes;

    /// <summary>The URL at which clients connect over TLS; null if they don't use TLS.</summary>
    public string? SecureUrl { get; set; }

    /// <summary>The token of a user with all permissions; null without authentication.</summary>
    public string? Token { get; private set; }

    /// <summary>The parent folder of the members' directories.</summary>
    public string Folder => _options.Directory;

    public IReadOnlyList<string> Urls => _fleet.Urls;

    /// <summary>The processor time used by all members.</summary>
    public TimeSpan Used => Members.Aggregate(TimeSpan.Zero, (sum, member) => sum + member.CpuTime);

    /// <summary>Starts Vigil members.</summary>
    public static Cluster OfVigil(Plan plan, int members, params IReadOnlyList<string> flags) =>
        new(plan, members, ServerProgram.Vigil(plan.Vigil), flags);

    /// <summary>Starts a Vigil member with these environment variables, each as <c>name=value</c>.</summary>
    public static Cluster OfVigilWith(Plan plan, IReadOnlyList<string> variables)
    {
        var program = ServerProgram.Vigil(plan.Vigil);
        return new(plan, members: 1, program with { Command = ["env", .. variables, .. program.Command] }, []);
    }

    /// <summary>Starts etcd members.</summary>
    public static Cluster OfEtcd(Plan plan, int members, params IReadOnlyList<string> flags) =>
        new(plan, members, Etcd.Value, flags);

    /// <summary>Adds a learner to a cluster of one member, and starts the learner. The caller disposes it.</summary>
    public async Task<MemberProcess> AddLearnerAsync()
    {
        var (url, peerUrl) = (Addresses.Local(Ports.Next()), Addresses.Local(Ports.Next()));
        await using var client = VigilChannel.Connect(Urls);
        await client.AddMemberAsync([peerUrl], isLearner: true, CancellationToken.None);
        var members = $"{Members[0].Place.Cluster},b={peerUrl}";
        var learner = new MemberProcess(
            _options, new MemberPlace("b", Path.Combine(Folder, "b"), url, peerUrl, peerUrl, members, "existing"));
        Start(learner);
        return learner;
    }

    /// <summary>Waits until every member answers a read that needs a leader.</summary>
    public async Task AwaitAsync()
    {
        foreach (var member in Members)
        {
            await AwaitAsync(member);
        }
    }

    /// <summary>Polls a member without measurable pauses until it answers a linearizable read.</summary>
    public static async Task AwaitAsync(MemberProcess member)
    {
        using var timeout = new CancellationTokenSource(Timeout);
        await ListenAsync(member);
        while (true)
        {
            using var client = VigilChannel.Connect(member.Url);
            try
            {
                await client.GetAsync(KeySelector.Exactly("ready"), timeout.Token);
                return;
            }
            catch (RpcException) when (!timeout.IsCancellationRequested)
            {
                // The member listens, but doesn't serve yet.
            }
        }
    }

    /// <summary>Polls a member without measurable pauses until it accepts connections.</summary>
    public static async Task ListenAsync(MemberProcess member)
    {
        using var timeout = new CancellationTokenSource(Timeout);
        while (!await IsListeningAsync(member))
        {
            await Task.Delay(2, timeout.Token);
        }
    }

    /// <summary>Enables authentication and logs in.</summary>
    public async Task AddUsersAsync()
    {
        using var client = VigilChannel.Connect(Urls);
        await client.AddUserAsync("root", "secret", CancellationToken.None);
        await client.AddRoleAsync("root", CancellationToken.None);
        await client.GrantRoleAsync("root", "root", CancellationToken.None);
        await client.EnableAuthAsync(CancellationToken.None);
        using var channel = GrpcChannel.ForAddress(Urls[0]);
        var login = new AuthenticateRequest { Name = "root", Password = "secret" };
        Token = (await new Auth.AuthClient(channel).AuthenticateAsync(login)).Token;
    }

    /// <summary>The current revision of the store.</summary>
    public async Task<long> RevisionAsync()
    {
        using var channel = GrpcChannel.ForAddress(Urls[0]);
        var headers = Token is null ? [] : new Metadata { { "token", Token } };
        var request = new RangeRequest { Key = ByteString.CopyFromUtf8("ready") };
        return (await new KV.KVClient(channel).RangeAsync(request, headers)).Header.Revision;
    }

    /// <summary>Finds the leader.</summary>
    public async Task<MemberProcess> FindLeaderAsync()
    {
        while (true)
        {
            if (await _fleet.FindLeaderAsync() is { } leader)
            {
                return Members[leader];
            }
        }
    }

    public ValueTask DisposeAsync() => _fleet.DisposeAsync();

    private static void Start(MemberProcess member)
    {
        member.ErrorWritten += line => Console.Error.WriteLine($"{member.Name}: {line}");
        member.Start();
    }

    private static async Task<bool> IsListeningAsync(MemberProcess member)
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(IPAddress.Loopback, new Uri(member.Url).Port);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
