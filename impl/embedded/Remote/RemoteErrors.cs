using Grpc.Core;
using Vigil.Api;
using Vigil.Client;
using Vigil.Core;
using Vigil.Replica;

namespace Vigil.Embedded.Remote;

/// <summary>Converts a client's exceptions to the exceptions of a <see cref="VigilStore"/>.</summary>
internal static class RemoteErrors
{
    private static readonly (EtcdError Wire, StoreError Error)[] Rejections =
    [
        (EtcdErrors.EmptyKey, StoreError.EmptyKey),
        (EtcdErrors.KeyNotFound, StoreError.KeyNotFound),
        (EtcdErrors.ValueProvided, StoreError.ValueProvided),
        (EtcdErrors.LeaseProvided, StoreError.LeaseProvided),
        (EtcdErrors.LeaseNotFound, StoreError.LeaseNotFound),
        (EtcdErrors.LeaseExist, StoreError.LeaseExists),
        (EtcdErrors.LeaseTTLTooLarge, StoreError.LeaseTtlTooLarge),
        (EtcdErrors.DuplicateKey, StoreError.DuplicateKey),
        (EtcdErrors.TooManyOps, StoreError.TooManyOps),
        (EtcdErrors.InvalidSortOption, StoreError.InvalidSortOption),
        (EtcdErrors.Compacted, StoreError.Compacted),
        (EtcdErrors.FutureRev, StoreError.FutureRevision),
        (EtcdErrors.NoSpace, StoreError.NoSpace),
    ];

    private static readonly EtcdError[] Denials =
        [EtcdErrors.PermissionDenied, EtcdErrors.AuthFailed, EtcdErrors.UserEmpty, EtcdErrors.InvalidAuthToken];

    public static Exception Translate(Exception failure)
    {
        var reason = failure is RpcException call ? call.Status.Detail : failure.Message;
        foreach (var (wire, error) in Rejections)
        {
            if (reason == wire.Message)
            {
                return new StoreException(error);
            }
        }

        if (failure is WatchCanceledException or RpcException { StatusCode: StatusCode.ResourceExhausted }
            && reason.Contains($"{WireBinding.OutOfMemory.Detail}:", StringComparison.Ordinal))
        {
            return new StoreException(StoreError.NoSpace, reason);
        }

        // A canceled watch has the error at the end of a longer text.
        if (Array.Exists(Denials, denial => reason.EndsWith(denial.Message, StringComparison.Ordinal)))
        {
            return new UnauthorizedAccessException(
                $"The server denied access: {reason}. Check the client's user, password and permissions.", failure);
        }

        return reason == EtcdErrors.RequestTooLarge.Message || IsTooLargeForGrpc(reason)
            ? new ArgumentException($"A message is too large: {reason.TrimEnd('.')}. Split the data.", failure)
            : new IOException(
                $"The request to {FailedCalls.AddressesOf(failure) ?? "the server"} failed: {reason.TrimEnd('.')}."
                + " Check the server and its address."
                + (FailedCalls.MayTakeEffect(failure) ? " The write may still take effect." : ""),
                failure);
    }

    /// <summary>Recognizes the texts of gRPC for Go and for .NET, because other errors have the same status.</summary>
    private static bool IsTooLargeForGrpc(string reason) =>
        reason.Contains("message larger than max", StringComparison.Ordinal)
        || reason.Contains("exceeds the maximum configured message size", StringComparison.Ordinal);
}
