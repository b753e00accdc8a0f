using Grpc.Core;
using Grpc.Net.Client;
using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Sim.Etcd;

namespace Vigil.Sim.Audit;

/// <summary>
/// The members under audit, with operator access to them and the links through which clients reach them.
/// </summary>
internal abstract class AuditServers : IAsyncDisposable
{
    /// <summary>The time for a call before a round. The first call of a process is slow on a busy computer.</summary>
    protected static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan Quick = TimeSpan.FromSeconds(1);

    private readonly List<TcpProxy> _proxies = [];
    private readonly VigilClient[] _operators;
    private readonly string[] _urls;

    /// <summary>Creates the view of members with the given client URLs.</summary>
    protected AuditServers(IReadOnlyList<string> urls)
    {
        _urls = [.. urls];
        _operators = [.. urls.Select(static url => Connect(url, Quick))];
    }

    /// <summary>The number of members.</summary>
    public int Count => _urls.Length;

    /// <summary>The members' client URLs, bypassing the proxies.</summary>
    public IReadOnlyList<string> Urls => _urls;

    /// <summary>The revision of the empty store when the round begins, minus 1.</summary>
    public long RevisionOffset { get; protected set; }

    /// <summary>What the members support. It is known after <see cref="ProbeAsync"/>.</summary>
    public Support Support { get; protected set; } = new(AdapterFeatures.All);

    /// <summary>Whether there are several members, and they report the hash of their history.</summary>
    public bool CanCompare
    {
        get => field && Count > 1;
        private set;
    } = true;

    /// <summary>All links.</summary>
    public Links Links { get; } = new(TimeProvider.System);

    /// <summary>The paths of the members' logs; empty when the audit does not own the processes.</summary>
    public virtual IReadOnlyList<string> Logs => [];

    /// <summary>The name of a member in links and logs.</summary>
    public static string NameOf(int member) => $"{(char)('a' + member)}";

    /// <summary>Opens a connection that doesn't use the client library.</summary>
    public static GrpcChannel OpenChannel(string url) => GrpcChannel.ForAddress(
        url, new() { HttpHandler = new SocketsHttpHandler { UseProxy = false }, DisposeHttpClient = true });

    /// <summary>An operator's client that calls one member directly, bypassing the proxies.</summary>
    public VigilClient Operator(int member) => _operators[member];

    /// <summary>Whether a member's process is running, as far as is known.</summary>
    public virtual bool IsUp(int member) => true;

    /// <summary>Describes a problem with the processes; null when there is none.</summary>
    public virtual string? Complaint() => null;

    /// <summary>A member's process; null when the audit does not own it.</summary>
    public virtual MemberProcess? ProcessOf(int member) => null;

    /// <summary>Completes when a member logs a line that contains a text, from now on.</summary>
    /// <param name="member">The member that must log it; null for any.</param>
    /// <param name="text">The text.</param>
    /// <returns>The member that logged it.</returns>
    public virtual Task<int> PrintedAsync(int? member, string text) => throw NotOurs("read the log of");

    /// <summary>Kills a member.</summary>
    public virtual Task KillAsync(int member) => throw NotOurs("kill");

    /// <summary>Restarts a member and waits until it serves requests.</summary>
    public virtual Task RestartAsync(int member) => throw NotOurs("start");

    /// <summary>Removes a member and starts a new one in its place with an empty data directory.</summary>
    public virtual Task ReplaceAsync(int member) => throw NotOurs("replace");

    /// <summary>Resets a member's connections with the other members.</summary>
    public virtual void ResetPeers(int member) => throw NotOurs("reset the peers of");

    /// <summary>A member's disk; null when it can't be frozen.</summary>
    public virtual LoopDisk? DiskOf(int member) => null;

    /// <summary>The URL at which a client reaches a member, through a proxy of its own.</summary>
    public string UrlFor(string client, int member)
    {
        var proxy = new TcpProxy(NameOf(member), Addresses.Of(_urls[member]), Links, (_, _) => client);
        _proxies.Add(proxy);
        return $"http://{proxy.Address}";
    }

    /// <summary>Resets a member's connections with clients.</summary>
    public void ResetClients(int member)
    {
        // Proxies are created per client, and for each client for all members.
        var address = Addresses.Of(_urls[member]);
        _proxies.Where(proxy => proxy.Server.Equals(address)).ToList().ForEach(proxy => proxy.Reset(null));
    }

    /// <summary>The status that each member reports; null for one that does not respond.</summary>
    public async Task<Api.StatusResponse?[]> StatusAsync() => await Task.WhenAll(_operators.Select(async one =>
    {
        try
        {
            return await one.GetStatusAsync(CancellationToken.None);
        }
        catch (RpcException)
        {
            return null;
        }
    }));

    /// <summary>The member that claims to be the leader in the highest term; null when there is none.</summary>
    public async Task<int?> FindLeaderAsync()
    {
        var answers = await StatusAsync();
        return Enumerable.Range(0, answers.Length).Cast<int?>()
            .Where(i => answers[i ?? 0] is { Leader: not 0 } answer && answer.Leader == answer.Header.MemberId)
            .MaxBy(i => answers[i ?? 0]?.RaftTerm);
    }

    /// <summary>Resolves a story's member, which may be given by its current role.</summary>
    public async Task<int> FindAsync(int member)
    {
        if (member >= 0)
        {
            return member;
        }

        var leader = await FindLeaderAsync() ?? 0;
        return member == AuditFault.Leader ? leader : leader == 0 ? Count - 1 : 0;
    }

    /// <summary>Finds out which calls the members have.</summary>
    /// <param name="excluded">The features that the user has excluded.</param>
    /// <exception cref="AuditException">A member accepts a compaction at a future revision.</exception>
    public async Task ProbeAsync(AdapterFeatures excluded)
    {
        using var channel = OpenChannel(_urls[0]);
        Support = await Support.Without(excluded, "of an exclusion")
            .ProbeAsync(channel.CreateCallInvoker(), HasAsync);
        if (Count > 1 && !await HasAsync(stop => _operators[0].HashKvAsync(revision: 0, stop)))
        {
            CanCompare = false;
            Support = Support with { LeftOut = [.. Support.LeftOut, "MembersAgree, because HashKV is unimplemented"] };
        }

        async Task<bool> HasAsync(Func<CancellationToken, Task> call)
        {
            using var timeout = new CancellationTokenSource(ProbeTimeout);
            try
            {
                await call(timeout.Token);
                return true;
            }
            catch (RpcException failure)
            {
                // A call that fails for another reason counts as supported, so the round reports it.
                return failure.StatusCode != StatusCode.Unimplemented;
            }
            catch (Harness.BrokenException broken)
            {
                throw new AuditException(broken.Message, broken);
            }
        }
    }

    /// <summary>The hash of each member's history up to a revision; null for one that does not respond.</summary>
    public async Task<uint?[]> HashAsync(long revision) => await Task.WhenAll(_operators.Select(async one =>
    {
        try
        {
            return (uint?)(await one.HashKvAsync(revision + RevisionOffset, CancellationToken.None)).Hash;
        }
        catch (RpcException)
        {
            return null;
        }
    }));

    /// <inheritdoc/>
    public virtual async ValueTask DisposeAsync()
    {
        _proxies.ForEach(proxy => proxy.Dispose());
        foreach (var one in _operators)
        {
            await one.DisposeAsync();
        }
    }

    /// <summary>Creates a client of one member, which tries each call once.</summary>
    protected static VigilClient Connect(string url, TimeSpan timeout) => VigilChannel.Connect(
        [url], new VigilClientOptions { RequestTimeout = timeout, AttemptsMax = 1 }, new VigilChannelOptions());

    private static AuditException NotOurs(string what) => new(
        $"An audit can't {what} members given by --endpoints: use --etcd or --server instead.");
}
