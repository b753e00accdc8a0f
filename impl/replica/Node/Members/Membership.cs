using Vigil.Api;
using Vigil.Api.Peers;

namespace Vigil.Replica;

/// <summary>
/// The cluster's members as of the last applied entry, with the names and addresses that Raft does not know.
/// Thread-safe.
/// </summary>
internal sealed class Membership
{
    /// <summary>Guards the fields below; no other lock is taken while it is held.</summary>
    private readonly object _gate = new();
    private readonly SortedDictionary<ulong, Api.Member> _members = [];
    private readonly SortedSet<ulong> _removed = [];

    /// <summary>By member, the newest log format version that its build supports; absent for version 1.</summary>
    private readonly SortedDictionary<ulong, int> _versions = [];
    private int _version = 1;

    /// <summary>The members, ordered by id; each is a copy.</summary>
    public IReadOnlyList<Api.Member> List()
    {
        lock (_gate)
        {
            return [.. _members.Values.Select(member => member.Clone())];
        }
    }

    /// <summary>The number of members.</summary>
    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _members.Count;
            }
        }
    }

    /// <summary>The ids of removed members, which are never reused.</summary>
    public IReadOnlyList<ulong> Removed
    {
        get
        {
            lock (_gate)
            {
                return [.. _removed];
            }
        }
    }

    /// <summary>
    /// The log format version that every member supports, so that its entries may be proposed. It never decreases: a
    /// member whose build supports less can't follow the log any more.
    /// </summary>
    public int Version
    {
        get
        {
            lock (_gate)
            {
                return _version;
            }
        }
    }

    /// <summary>The newest log format version that a member's build supports.</summary>
    public int VersionOf(ulong id)
    {
        lock (_gate)
        {
            return _versions.GetValueOrDefault(id, 1);
        }
    }

    /// <summary>A copy of a member; null if there is none with this id.</summary>
    public Api.Member? Find(ulong id)
    {
        lock (_gate)
        {
            return _members.GetValueOrDefault(id)?.Clone();
        }
    }

    /// <summary>Whether the cluster has a member with this id.</summary>
    public bool Contains(ulong id)
    {
        lock (_gate)
        {
            return _members.ContainsKey(id);
        }
    }

    /// <summary>Whether a member with this id was removed.</summary>
    public bool IsRemoved(ulong id)
    {
        lock (_gate)
        {
            return _removed.Contains(id);
        }
    }

    internal void Set(Api.Member member)
    {
        lock (_gate)
        {
            _members[member.ID] = member.Clone();
        }
    }

    /// <summary>Records the newest log format version that a member's build supports.</summary>
    internal void SetVersion(ulong id, int version)
    {
        lock (_gate)
        {
            // A member can be removed before its entry is applied.
            _versions.Remove(id);
            if (version > 1 && _members.ContainsKey(id))
            {
                _versions[id] = version;
            }

            RaiseVersion();
        }
    }

    internal void Remove(ulong id)
    {
        lock (_gate)
        {
            _members.Remove(id);
            _versions.Remove(id);
            _removed.Add(id);
            RaiseVersion();
        }
    }

    /// <summary>Writes the membership into the head of a snapshot.</summary>
    internal void Keep(MemberState head)
    {
        lock (_gate)
        {
            head.Members.Add(_members.Values.Select(member => member.Clone()));
            head.Removed.Add(_removed);
            head.Version = _version > 1 ? _version : 0;
            head.Versions.Add(_versions);
        }
    }

    /// <summary>Replaces the membership with that in the head of a snapshot.</summary>
    /// <param name="head">A head that <see cref="Keep"/> has filled.</param>
    internal void Replace(MemberState head)
    {
        lock (_gate)
        {
            _members.Clear();
            _removed.Clear();
            _versions.Clear();
            _version = Math.Max(1, head.Version);
            foreach (var member in head.Members)
            {
                _members[member.ID] = member.Clone();
            }

            foreach (var (id, version) in head.Versions)
            {
                _versions[id] = version;
            }

            _removed.UnionWith(head.Removed);
        }
    }

    private void RaiseVersion()
    {
        if (_members.Count > 0)
        {
            _version = Math.Max(_version, _members.Keys.Min(id => _versions.GetValueOrDefault(id, 1)));
        }
    }

    /// <summary>
    /// Whether a URL is usable as a peer URL, to which all members will connect: with a port, and without a path.
    /// Source: etcd <c>client/pkg/types/urls.go</c>, <c>NewURLs</c>.
    /// </summary>
    internal static bool IsPeerUrl(string url) => Uri.TryCreate(url, UriKind.Absolute, out var uri)
        && (uri.Scheme == Uri.UriSchemeHttp || uri.Scheme == Uri.UriSchemeHttps)
        && uri.Host.Length > 0
        && uri.Port > 0
        && url.EndsWith($":{uri.Port}", StringComparison.Ordinal);

    /// <summary>Checks the peer URLs of a new or changed member.</summary>
    /// <param name="id">The member that will have the URLs, which may keep its own; 0 for a new one.</param>
    /// <param name="peerUrls">The requested URLs.</param>
    internal EtcdError? CheckPeerUrls(ulong id, IReadOnlyCollection<string> peerUrls)
    {
        if (peerUrls.Count == 0 || !peerUrls.All(IsPeerUrl))
        {
            return EtcdErrors.MemberBadURLs;
        }

        lock (_gate)
        {
            return _members.Values.Any(member => member.ID != id && member.PeerURLs.Any(peerUrls.Contains))
                ? EtcdErrors.PeerURLExist
                : null;
        }
    }
}
