namespace Vigil.Model;

/// <summary>
/// Evaluates the compares and atomically executes one of the two branches. Creates one revision if it changes
/// anything, otherwise none.
/// </summary>
/// <remarks>The lists are compared by reference, so <c>==</c> does not mean equal contents.</remarks>
internal sealed record TxnRequest : KvRequest
{
    /// <summary>
    /// The maximum number of operations: etcd's default for <c>max-txn-ops</c>. A nested transaction may use what the
    /// outer one leaves.
    /// </summary>
    public const int MaxOperations = 128;

    /// <summary>The conditions; if all hold, or there are none, the success branch is executed.</summary>
    public IReadOnlyList<Compare> Compares { get; init; } = [];

    /// <summary>The operations to execute in order when every compare holds. May be empty.</summary>
    public IReadOnlyList<KvRequest> Success { get; init; } = [];

    /// <summary>The operations to execute in order when a compare does not hold. May be empty.</summary>
    public IReadOnlyList<KvRequest> Failure { get; init; } = [];

    /// <summary>A readable form for reports.</summary>
    public override string ToString() =>
        $"txn if [{string.Join(", ", Compares)}] then [{string.Join(", ", Success)}]"
        + $" else [{string.Join(", ", Failure)}]";
}
