using Grpc.Core;
using Vigil.Api;
using Vigil.Core;
using Vigil.Seams;

namespace Vigil.Server.Mapping;

/// <summary>Maps the store's errors to etcd's.</summary>
internal static class StoreErrors
{
    /// <summary>Returns the store's result.</summary>
    /// <exception cref="RpcException">The store refused, with etcd's error.</exception>
    public static T ValueOrThrow<T>(this Result<T> result)
        where T : class => result.IsOk ? result.Value : throw result.Error.ToException();

    /// <exception cref="RpcException">etcd's error, if there is one.</exception>
    public static void ThrowIfAny(this StoreError error)
    {
        if (error != StoreError.None)
        {
            throw error.ToException();
        }
    }

    public static RpcException ToException(this StoreError error) => ToEtcd(error).ToException();

    private static EtcdError ToEtcd(StoreError error) => error switch
    {
        StoreError.EmptyKey => EtcdErrors.EmptyKey,
        StoreError.KeyNotFound => EtcdErrors.KeyNotFound,
        StoreError.ValueProvided => EtcdErrors.ValueProvided,
        StoreError.LeaseProvided => EtcdErrors.LeaseProvided,
        StoreError.LeaseNotFound => EtcdErrors.LeaseNotFound,
        StoreError.LeaseExists => EtcdErrors.LeaseExist,
        StoreError.LeaseTtlTooLarge => EtcdErrors.LeaseTTLTooLarge,
        StoreError.DuplicateKey => EtcdErrors.DuplicateKey,
        StoreError.TooManyOps => EtcdErrors.TooManyOps,
        StoreError.InvalidSortOption => EtcdErrors.InvalidSortOption,
        StoreError.Compacted => EtcdErrors.Compacted,
        StoreError.FutureRevision => EtcdErrors.FutureRev,
        StoreError.NoSpace => EtcdErrors.NoSpace,
        StoreError.ReadOnly => EtcdErrors.NotCapable,
        StoreError.None => throw Invariant.Unreachable("`None` is not an error."),
        _ => throw Invariant.Unreachable("The error of the store has no status."),
    };
}
