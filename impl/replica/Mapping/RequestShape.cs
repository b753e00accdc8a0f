using Grpc.Core;
using Vigil.Api;
using Vigil.Api.Peers;

namespace Vigil.Replica;

/// <summary>The fields of a request that contain further elements, and the limit on all its elements.</summary>
/// <remarks>
/// An element is a field or a list item. It takes two bytes on the wire, but can become an object when it is parsed.
/// The shapes repeat a part of the descriptors, because loading those takes hundreds of milliseconds.
/// </remarks>
internal sealed class RequestShape
{
    /// <summary>The limit for a request that has no long lists. Such a request has fewer than 20 fields.</summary>
    public const int FewElements = 256;

    /// <summary>The shape of a field that contains packed numbers instead of a message.</summary>
    public static readonly RequestShape Numbers = new();

    private static readonly RequestShape Flat = new();
    private static readonly RequestShape WatchCreation = new() { _parts = { [5] = Numbers } };
    private static readonly RequestShape RaftMessage = new() { _parts = { [8] = Flat } };

    private static readonly Dictionary<Type, RequestShape> Requests = new()
    {
        [typeof(TxnRequest)] = CreateTxn(),
        [typeof(WatchRequest)] = new() { _parts = { [1] = WatchCreation, [2] = Flat, [3] = Flat } },
        [typeof(AuthUserAddRequest)] = new() { _parts = { [3] = Flat } },
        [typeof(AuthRoleGrantPermissionRequest)] = new() { _parts = { [2] = Flat } },
        [typeof(ProclaimRequest)] = new() { _parts = { [1] = Flat } },
        [typeof(ResignRequest)] = new() { _parts = { [1] = Flat } },
        [typeof(Proven)] = new() { _parts = { [3] = Flat } },
        [typeof(PromoteCall)] = new() { _parts = { [3] = Flat } },
        [typeof(HashCall)] = new() { _parts = { [3] = Flat } },

        // A call forwards at most 4,096 renewals.
        [typeof(LeaseCall)] = new() { MaxElements = 8192, _parts = { [3] = Numbers } },
        [typeof(SnapshotChunk)] =
            new() { MaxElements = 8192, _parts = { [2] = RaftMessage, [5] = Numbers, [6] = Numbers } },

        // A batch ends below 2 MiB, and each entry counts as at least 24 bytes and has five elements.
        [typeof(RaftBatch)] = new()
        {
            MaxElements = 1 << 19,
            _parts = { [2] = RaftMessage, [3] = Flat, [4] = Flat, [8] = Numbers },
        },
    };

    private readonly Dictionary<int, RequestShape> _parts = [];

    /// <summary>The most elements of a request, whatever the memory of the member.</summary>
    public int MaxElements { get; private init; } = FewElements;

    /// <summary>Whether the fields are the comparisons and the branches of a transaction.</summary>
    public bool IsTxn { get; private init; }

    /// <summary>Returns the shape of a request's class.</summary>
    public static RequestShape Of(Type request) => Requests.GetValueOrDefault(request, Flat);

    /// <summary>Returns the shape of a method's requests.</summary>
    public static RequestShape Of(IMethod method) => Of(method.GetType().GenericTypeArguments[0]);

    /// <summary>Returns the shape of a field; null if the field contains no elements.</summary>
    public RequestShape? PartAt(int field) => _parts.GetValueOrDefault(field);

    private static RequestShape CreateTxn()
    {
        var txn = new RequestShape { MaxElements = int.MaxValue, IsTxn = true };
        var op = new RequestShape { _parts = { [1] = Flat, [2] = Flat, [3] = Flat, [4] = txn } };
        (txn._parts[1], txn._parts[2], txn._parts[3]) = (Flat, op, op);
        return txn;
    }
}
