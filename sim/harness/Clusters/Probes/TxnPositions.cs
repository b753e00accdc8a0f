using Vigil.Api;

namespace Vigil.Sim.Harness;

/// <summary>A rule about operations holds wherever they stand in a transaction.</summary>
internal static class TxnPositions
{
    /// <summary>Transactions with the operations in either branch, and in either branch of one in either.</summary>
    public static IEnumerable<TxnRequest> Of(params RequestOp[] operations) => Branches(operations)
        .SelectMany(static txn => Branches(new RequestOp { RequestTxn = txn }).Prepend(txn));

    private static TxnRequest[] Branches(params RequestOp[] operations) =>
        [new() { Success = { operations } }, new() { Failure = { operations } }];
}
