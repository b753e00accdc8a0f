using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Replica;

namespace Vigil.Server.Concurrency;

/// <summary>etcd's <c>Lock</c> service: a lock is held as long as its owner's key exists. Thread-safe.</summary>
[BindServiceMethod(typeof(WireBinding), nameof(WireBinding.Bind))]
internal sealed class LockService(Claims claims) : Api.Lock.LockBase
{
    /// <inheritdoc/>
    public override async Task<LockResponse> Lock(LockRequest request, ServerCallContext context)
    {
        var (claim, header) = await claims.OwnAsync(
            request.Name, request.Lease, ByteString.Empty, ClaimErrors.SessionExpired, context);
        return new LockResponse { Header = header, Key = claim.Key };
    }

    /// <inheritdoc/>
    public override async Task<UnlockResponse> Unlock(UnlockRequest request, ServerCallContext context)
    {
        var deleted = await claims.ReleaseAsync(request.Key, context);
        return new UnlockResponse { Header = deleted.Header };
    }
}
