using System.Collections.Immutable;
using Google.Protobuf;
using Vigil.Api;
using Vigil.Core;

namespace Vigil.Replica;

/// <summary>A role.</summary>
/// <param name="Name">The role's name; not empty.</param>
/// <param name="Permissions">The permissions, ordered by key; one for each range.</param>
internal sealed record AuthRole(string Name, ImmutableList<RolePermission> Permissions);

/// <summary>A permission on a range of keys.</summary>
/// <param name="Range">The keys.</param>
/// <param name="Type">Read, write, or both. As in etcd, any other number allows nothing.</param>
internal readonly record struct RolePermission(KeyRange Range, Permission.Types.Type Type)
{
    /// <summary>What the role root may do, as etcd describes it: all keys, from the empty one on.</summary>
    public static Permission Everything => new()
    {
        PermType = Permission.Types.Type.Readwrite,
        RangeEnd = ByteString.CopyFrom(0),
    };

    public bool MayRead => Type is Permission.Types.Type.Read or Permission.Types.Type.Readwrite;

    public bool MayWrite => Type is Permission.Types.Type.Write or Permission.Types.Type.Readwrite;

    public Permission ToWire() => new()
    {
        PermType = Type,
        Key = Range.Key.ToWire(),
        RangeEnd = Range.End.ToWire(),
    };
}
