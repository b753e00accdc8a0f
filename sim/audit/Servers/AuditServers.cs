using Grpc.Core;
using Vigil.Client;
using Vigil.Client.Hosting;

namespace Vigil.Sim.Audit;

/// <summary>
/// The members under audit, with operator access to them and the links through which clients reach them.
/// </summary>
internal abstract class AuditServers : IAsyncDisposable
{
    private static readonly TimeSpan Quick = TimeSpan.FromSeconds(1);

    private readonly List<TcpProxy> _proxies = [];
    private readonly VigilClient[] _operators;
    private readonly string[] _urls;

    /// <summary>Creates the view of members with the given client URLs.</summary>
    protected AuditServers(IReadOnlyList<string> urls)
    {
        _urls = [.. urls];
        _operators =
        [
            .. urls.Select(url => VigilChannel.Connect(
                [url], new VigilClientOptions { RequestTimeout = Quick, AttemptsMax = 1 }, new VigilChannelOptions())),
        ];
    }

    /// <summary>The number of members.</summary>
    public int Count => _urls.Length;

    /// <summary>The members' client URLs, bypassing the proxies.</summary>
    public IReadOnlyList<string> Urls => _urls;

    /// <summary>All links.</summary>
    public Links Links { get; } = new(TimeProvider.System);

    /// <summary>The paths of the members' logs; empty when the audit does not own the processes.</summary>
    public virtual IReadOnlyList<string> Logs => [];

    /// <summary>The name of a member in links and logs.</summary>
    public static string NameOf(int member) => $"{(char)('a' + member)}";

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

    /// <summary>The hash of each member's history up to a revision; null for one that does not respond.</summary>
    public async Task<uint?[]> HashAsync(long revision) => await Task.WhenAll(_operators.Select(async one =>
    {
        try
        {
            return (uint?)(await one.HashKvAsync(revision, CancellationToken.None)).Hash;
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

    private static AuditException NotOurs(string what) => new(
        $"An audit can't {what} members given by --endpoints: use --etcd or --server instead.");
}
