using System.Net;
using System.Net.Sockets;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Vigil.Api;
using Vigil.Client;
using Vigil.Client.Hosting;

namespace Vigil.Bench.Durable;

/// <summary>One or three members of the same kind, with a folder that is deleted when they are disposed.</summary>
internal sealed class Cluster : IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(120);
    private static int _made;

    private readonly DirectoryInfo _folder;
    private readonly string _initialCluster;
    private readonly IReadOnlyList<string> _command;

    private Cluster(string folder, int members, IReadOnlyList<string> command, IReadOnlyList<string> flags)
    {
        _folder = Directory.CreateDirectory(
            Path.Combine(folder, $"{Environment.ProcessId}-{Interlocked.Increment(ref _made)}"));
        _command = command;
        Members = [.. Enumerable.Range(0, members).Select(i => Create($"{(char)('a' + i)}", flags))];
        _initialCluster = string.Join(',', Members.Select(member => $"{member.Name}={member.PeerUrl}"));
        foreach (var member in Members)
        {
            Start(member);
        }
    }

    public IReadOnlyList<Server> Members { get; }

    /// <summary>Whether clients connect over TLS.</summary>
    public bool IsSecure { get; set; }

    /// <summary>The token of a user with all permissions; null without authentication.</summary>
    public string? Token { get; private set; }

    /// <summary>The parent folder of the members' directories.</summary>
    public string Folder => _folder.FullName;

    public IReadOnlyList<string> Urls => [.. Members.Select(member => member.Url)];

    /// <summary>The processor time used by all members.</summary>
    public TimeSpan Used => Members.Aggregate(TimeSpan.Zero, (sum, member) => sum + member.Used);

    /// <summary>Starts Vigil members.</summary>
    public static Cluster OfVigil(Plan plan, int members, params IReadOnlyList<string> flags) =>
        new(plan.Folder, members, ["dotnet", plan.Vigil, "serve"], flags);

    /// <summary>Starts a Vigil member with these environment variables, each as <c>name=value</c>.</summary>
    public static Cluster OfVigilWith(Plan plan, IReadOnlyList<string> variables) =>
        new(plan.Folder, members: 1, ["env", .. variables, "dotnet", plan.Vigil, "serve"], []);

    /// <summary>Starts etcd members.</summary>
    public static Cluster OfEtcd(Plan plan, int members, params IReadOnlyList<string> flags) =>
        new(plan.Folder, members, ["etcd"], flags);

    /// <summary>Creates a server of the same kind in this folder, which is not started.</summary>
    public Server Create(string name, params IReadOnlyList<string> flags) =>
        new(_command, name, Path.Combine(Folder, name), FreePorts(), flags);

    public void Start(Server member) => member.Start(_initialCluster);

    /// <summary>Waits until every member answers a read that needs a leader.</summary>
    public async Task AwaitAsync()
    {
        foreach (var member in Members)
        {
            await AwaitAsync(member);
        }
    }

    /// <summary>Polls a member without measurable pauses until it answers a linearizable read.</summary>
    public static async Task AwaitAsync(Server member)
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
    public static async Task ListenAsync(Server member)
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
    public async Task<Server> FindLeaderAsync()
    {
        while (true)
        {
            foreach (var member in Members)
            {
                using var client = VigilChannel.Connect(member.Url);
                var status = await client.GetStatusAsync(CancellationToken.None);
                if (status.Leader == status.Header.MemberId)
                {
                    return member;
                }
            }
        }
    }

    public void Dispose()
    {
        foreach (var member in Members)
        {
            member.Dispose();
        }

        _folder.Delete(recursive: true);
    }

    private static async Task<bool> IsListeningAsync(Server member)
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(IPAddress.Loopback, member.Port);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    /// <summary>The first of three consecutive free ports below the range for outgoing connections.</summary>
    private static int FreePorts()
    {
        while (true)
        {
            var port = Random.Shared.Next(2500, 7500) * 4;
            try
            {
                using var first = new TcpListener(IPAddress.Loopback, port);
                using var second = new TcpListener(IPAddress.Loopback, port + 1);
                using var third = new TcpListener(IPAddress.Loopback, port + 2);
                first.Start();
                second.Start();
                third.Start();
                return port;
            }
            catch (SocketException)
            {
                // One of these ports is in use; try the next ones.
            }
        }
    }
}
