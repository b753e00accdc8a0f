using Vigil.Api;
using Vigil.Core;

namespace Vigil.Replica;

/// <summary>
/// Checks a user's permissions. Each method returns the reason for a refusal, or null if the user has the permission.
/// </summary>
/// <remarks>
/// Permissions for changes are checked when they are applied, by every member alike; those for reads, with the state
/// that is read. Source: etcd <c>server/etcdserver/apply/auth.go</c>.
/// </remarks>
/// <param name="state">The current users and roles.</param>
/// <param name="who">The user; null if unauthenticated.</param>
/// <param name="store">The store, which has the keys of leases; null if no lease is checked.</param>
internal readonly struct AuthCheck(AuthState state, AuthInfo? who, WatchableStore? store)
{
    /// <summary>Whether the user is authenticated, which is enough for some requests.</summary>
    public EtcdError? Known() => !state.IsEnabled ? null : Find(out _);

    /// <summary>Whether the user has the role root.</summary>
    public EtcdError? Admin() => !state.IsEnabled ? null
        : Find(out var user) ?? (IsRoot(user) ? null : EtcdErrors.PermissionDenied);

    /// <summary>Whether the user may read all of a range.</summary>
    public EtcdError? Read(KeyRange range) => Covers(range, toWrite: false);

    /// <summary>Whether the user may write all of a range.</summary>
    public EtcdError? Write(KeyRange range) => Covers(range, toWrite: true);

    /// <summary>Whether the user may list a lease's keys: it must be allowed to read all of them.</summary>
    public EtcdError? KeysOf(long lease) => Attached(lease, toWrite: false);

    /// <summary>
    /// Whether the user may revoke a lease or attach a key to it: it must be allowed to write all keys that are
    /// attached to it.
    /// </summary>
    public EtcdError? Lease(long lease) => Attached(lease, toWrite: true);

    /// <summary>Whether the user may execute a command.</summary>
    public EtcdError? Command(StoreCommand command) => !state.IsEnabled ? null : command switch
    {
        WriteCommand write => Op(write.Op),
        RevokeLeaseCommand revoke =>
            Known() ?? Lease(revoke.Id),
        CompactCommand => Admin(),
        _ => Known(),
    };

    /// <summary>Whether the user may execute an operation, whatever it finds.</summary>
    public EtcdError? Op(Op op) => !state.IsEnabled ? null : op switch
    {
        RangeOp range => Read(range.Range),
        PutOp put => Put(put),
        DeleteRangeOp delete => Write(delete.Range)
            ?? (delete.PrevKv ? Read(delete.Range) : null),
        TxnOp txn => Txn(txn),
        _ => EtcdErrors.PermissionDenied,
    };

    private EtcdError? Put(PutOp put)
    {
        var key = KeyRange.Exact(put.Key);
        return Write(key)
            ?? Lease(put.Lease)
            ?? (put.PrevKv ? Read(key) : null);
    }

    /// <remarks>Both branches are checked, since which one runs reveals something about keys.</remarks>
    private EtcdError? Txn(TxnOp txn)
    {
        foreach (var compare in txn.Compares)
        {
            if (Read(compare.Range) is { } refusal)
            {
                return refusal;
            }
        }

        foreach (var op in txn.Success.Concat(txn.Failure))
        {
            if (Op(op) is { } refusal)
            {
                return refusal;
            }
        }

        return null;
    }

    /// <summary>Whether the user may read or write every key that is attached to a lease.</summary>
    private EtcdError? Attached(long lease, bool toWrite)
    {
        if (lease == 0 || store is null || Admin() is null)
        {
            return null;
        }

        var refusal = Find(out var user);
        var granted = refusal is null ? Granted(user, toWrite) : [];
        return store.IsLeaseWithin(lease, granted) ? null : refusal ?? EtcdErrors.PermissionDenied;
    }

    private List<KeyRange> Granted(AuthUser user, bool toWrite) =>
    [
        .. state.PermissionsOf(user)
            .Where(permission => toWrite ? permission.MayWrite : permission.MayRead)
            .Select(permission => permission.Range),
    ];

    /// <summary>
    /// Whether the user's permissions together cover a range; for an empty range, whether they cover its first key.
    /// </summary>
    private EtcdError? Covers(KeyRange range, bool toWrite)
    {
        // The store refuses empty keys with a specific error.
        if (!state.IsEnabled || range.Key.IsEmpty)
        {
            return null;
        }

        if (Find(out var user) is { } refusal)
        {
            return refusal;
        }

        if (IsRoot(user))
        {
            return null;
        }

        var granted = Granted(user, toWrite);

        var isCovered = Covers(granted, range);
        return isCovered ? null : EtcdErrors.PermissionDenied;
    }

    private static bool Covers(List<KeyRange> granted, KeyRange range)
    {
        // Everything below this key is already covered.
        var from = range.Key;
        while (true)
        {
            var known = from;
            foreach (var part in granted)
            {
                if (!part.Contains(from))
                {
                    continue;
                }

                if (range.IsSingle || part.IsOpenEnded)
                {
                    return true;
                }

                from = part.IsSingle ? part.Key.Successor() : part.End;
                if (!range.IsOpenEnded && from >= range.End)
                {
                    return true;
                }
            }

            if (from == known)
            {
                return false;
            }
        }
    }

    private EtcdError? Find(out AuthUser user)
    {
        user = Nobody;
        if (who is null)
        {
            return EtcdErrors.UserEmpty;
        }

        if (!state.Users.TryGetValue(who.User, out var found))
        {
            return EtcdErrors.PermissionDenied;
        }

        user = found;
        return who.Revision < Math.Max(found.Since, state.EnabledSince)
            ? EtcdErrors.AuthOldRevision
            : null;
    }

    private static AuthUser Nobody { get; } = new("", null, AuthUser.NoRoles, 0);

    private static bool IsRoot(AuthUser user) => user.Roles.Contains(AuthState.Root);
}
