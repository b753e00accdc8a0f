using System.Buffers.Binary;
using System.Text;
using System.Text.Json;
using Google.Protobuf;
using Vigil.Api;
using Vigil.Api.Peers;
using Vigil.Core;
using Vigil.Replica;
using Vigil.Server.Bolt;

namespace Vigil.Server.Hosting.Migration;

/// <summary>The content of an etcd member's database, of version 3.4 to 3.6. A snapshot is a copy of it.</summary>
/// <remarks>Source: etcd <c>server/storage/schema</c>.</remarks>
internal sealed class EtcdDatabase
{
    private readonly EtcdHistory _history = new();
    private readonly List<LeaseInfo> _leases = [];
    private readonly AuthSnapshot _auth = new() { Revision = 1 };
    private readonly List<Founder> _members = [];
    private readonly List<string> _alarms = [];
    private uint _sum = uint.MaxValue;
    private long _items;
    private long _compacted;

    private EtcdDatabase()
    {
    }

    /// <summary>The keys, their history since the compacted revision, and the leases.</summary>
    public StoreSnapshot Store => _history.ToSnapshot(_compacted, _leases);

    /// <summary>Users and roles; null if there have never been any.</summary>
    public AuthSnapshot? Auth =>
        _auth is { Users.Count: 0, Roles.Count: 0, Enabled: false, Revision: 1 } ? null : _auth;

    /// <summary>The voting members at the time when it was written.</summary>
    public IReadOnlyList<Founder> Members => _members;

    /// <summary>The raised alarms, such as <c>NOSPACE</c>.</summary>
    public IReadOnlyList<string> Alarms => _alarms;

    /// <summary>The last revision whose changes are retained.</summary>
    public long Revision => _history.Last.Main;

    /// <summary>
    /// The version of etcd's storage format, such as <c>3.6.0</c>; empty before 3.6, which did not store it.
    /// </summary>
    public string Version { get; private set; } = "";

    /// <summary>The index of the last log entry that the database contains.</summary>
    public ulong ConsistentIndex { get; private set; }

    /// <summary>etcd's hash of the whole database.</summary>
    public uint Hash => ~_sum;

    /// <summary>
    /// The number that etcd reports as total keys: until 3.5 the entries of all buckets, since 3.6 the existing keys.
    /// </summary>
    public long TotalKeys => Version.Length == 0 ? _items : _history.LiveKeys;

    /// <summary>Whether authentication is enabled.</summary>
    public bool IsAuthEnabled => _auth.Enabled;

    /// <summary>Whether a lease exists.</summary>
    public bool HasLease(long id) => _leases.Exists(lease => lease.Id == id);

    /// <summary>Reads the whole database.</summary>
    /// <exception cref="InvalidDataException">
    /// The file is not etcd's, or is damaged; the message says where.
    /// </exception>
    public static EtcdDatabase Read(BoltFile file, CancellationToken cancellationToken)
    {
        var database = new EtcdDatabase();
        var names = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var bucket in file.Buckets())
        {
            var name = Encoding.UTF8.GetString(bucket.Key.Span);
            names.Add(name);
            database._sum = StoreHash.Add(database._sum, bucket.Key.Span);
            foreach (var item in file.ItemsOf(bucket))
            {
                cancellationToken.ThrowIfCancellationRequested();
                database.Add(name, item);
            }
        }

        return names.IsSupersetOf(["key", "lease", "meta"])
            ? database
            : throw new InvalidDataException(
                $"it is a bbolt file, but not etcd's: it has the buckets {string.Join(", ", names)}");
    }

    private void Add(string bucket, BoltItem item)
    {
        _sum = StoreHash.Add(StoreHash.Add(_sum, item.Key.Span), item.Value.Span);
        _items++;
        if (bucket == "key")
        {
            _history.Add(item);
            return;
        }

        var key = Encoding.UTF8.GetString(item.Key.Span);
        try
        {
            Add($"{bucket}/{key}", bucket, item);
        }
        catch (Exception e) when (e is InvalidProtocolBufferException or JsonException or InvalidOperationException
            or FormatException or KeyNotFoundException)
        {
            throw new InvalidDataException(
                $"its bucket {bucket} has {Bytes.Copy(item.Key.Span).ToEscapedString()} with a value that can't be"
                + " read",
                e);
        }
    }

    private void Add(string path, string bucket, BoltItem item)
    {
        switch (path)
        {
            case "meta/consistent_index":
                ConsistentIndex = (ulong)Number(item);
                break;
            case "meta/scheduledCompactRev" or "meta/finishedCompactRev":
                // A compaction that was only started counts too: history before it can't be read any more.
                _compacted = Math.Max(_compacted, Number(item));
                break;
            case "meta/storageVersion":
                Version = Encoding.UTF8.GetString(item.Value.Span);
                break;
            case "auth/authEnabled":
                _auth.Enabled = item.Value.Span is [1];
                break;
            case "auth/authRevision":
                // As in etcd, credentials from earlier auth revisions are not valid any more.
                _auth.Revision = _auth.EnabledSince = Math.Max(1, Number(item));
                break;
            default:
                AddRecord(bucket, item);
                break;
        }
    }

    private void AddRecord(string bucket, BoltItem item)
    {
        switch (bucket)
        {
            case "lease":
                _leases.Add(Lease(item) with { Grant = _leases.Count + 1 });
                break;
            case "authUsers":
                _auth.Users.Add(new KeptUser
                {
                    User = User.Parser.ParseFrom(item.Value.Span),
                    Since = _auth.Revision,
                });
                break;
            case "authRoles":
                _auth.Roles.Add(Role.Parser.ParseFrom(item.Value.Span));
                break;
            case "alarm":
                // The key contains the whole alarm.
                _alarms.Add(AlarmMember.Parser.ParseFrom(item.Key.Span).Alarm.ToString().ToUpperInvariant());
                break;
            case "members" when Member(item) is { } member:
                _members.Add(member);
                break;
            default:
                // Other buckets only concern the old cluster.
                break;
        }
    }

    private static long Number(BoltItem item) => item.Value.Length >= 8
        ? BinaryPrimitives.ReadInt64BigEndian(item.Value.Span)
        : throw new FormatException("A number must have 8 bytes.");

    /// <summary>Reads a <c>leasepb.Lease</c>: its id and the seconds that it was granted.</summary>
    private static LeaseInfo Lease(BoltItem item)
    {
        var (id, seconds) = (0L, 0L);
        using var input = new CodedInputStream(item.Value.ToArray());
        while (input.ReadTag() is var tag and > 0)
        {
            switch (WireFormat.GetTagFieldNumber(tag))
            {
                case 1:
                    id = input.ReadInt64();
                    break;
                case 2:
                    seconds = input.ReadInt64();
                    break;
                default:
                    input.SkipLastField();
                    break;
            }
        }

        var isKnown = id != 0 && id == Number(item with { Value = item.Key });
        return isKnown && seconds is >= 1 and <= MvccStore.MaxLeaseSeconds
            ? new LeaseInfo(id, seconds)
            : throw new FormatException("The lease has an invalid ID or TTL.");
    }

    /// <returns>Null for a learner, and for a member that never published its name.</returns>
    private static Founder? Member(BoltItem item)
    {
        using var json = JsonDocument.Parse(item.Value);
        var member = json.RootElement;
        return member.TryGetProperty("name", out var name) && name.GetString() is { Length: > 0 } text
            && !(member.TryGetProperty("isLearner", out var learner) && learner.GetBoolean())
            ? new Founder(text, [.. member.GetProperty("peerURLs").EnumerateArray().Select(url => $"{url}")])
            : null;
    }
}
