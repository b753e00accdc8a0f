using System.Runtime.CompilerServices;
using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Client;
using static Vigil.Api.RangeRequest.Types;

namespace Vigil.Embedded.Remote;

/// <summary>Sends requests so that their keys-only reads return leases, as a local store does. Thread-safe.</summary>
/// <remarks>
/// Since 3.7, etcd serves such a read from its index, which has no leases, unless the read sorts by value. For such a
/// server, a read without a limit sorts by value, and other reads get the values. The caller sees neither change.
/// </remarks>
internal sealed class KeysOnlyReads(VigilClient client)
{
    private static readonly Version FirstWithoutLeases = new(3, 7);

    /// <summary>The time after which the server is asked again, because it may have been upgraded.</summary>
    private static readonly TimeSpan VersionLifetime = TimeSpan.FromMinutes(1);

    private volatile Finding? _finding;

    /// <summary>Sends a read, which this method may modify.</summary>
    public async Task<RangeResponse> GetAsync(RangeRequest request, CancellationToken cancellationToken)
    {
        var restore = IsAffected(request) && await OmitsLeasesAsync(cancellationToken) ? Change(request) : null;
        var response = await client.GetAsync(request, cancellationToken);
        restore?.Invoke(response);
        return response;
    }

    /// <summary>Sends a transaction, which this method may modify.</summary>
    public async Task<TxnResponse> TxnAsync(TxnRequest request, CancellationToken cancellationToken)
    {
        var restore = IsAffected(request) && await OmitsLeasesAsync(cancellationToken) ? Change(request) : null;
        var response = await client.TxnAsync(request, cancellationToken);
        restore?.Invoke(response);
        return response;
    }

    /// <summary>Reads a range in pages. This method may modify the request.</summary>
    public async IAsyncEnumerable<RangeResponse> ReadPagesAsync(
        RangeRequest request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var restore = IsAffected(request) && await OmitsLeasesAsync(cancellationToken) ? ReadValues(request) : null;
        await foreach (var page in client.Pages.ReadAsync(request, cancellationToken))
        {
            restore?.Invoke(page);
            yield return page;
        }
    }

    private static bool IsAffected(RangeRequest? read) =>
        read is { KeysOnly: true, CountOnly: false, SortTarget: not SortTarget.Value };

    private static bool IsAffected(TxnRequest? txn) => txn is not null
        && txn.Success.Concat(txn.Failure).Any(static op => IsAffected(op.RequestRange) || IsAffected(op.RequestTxn));

    /// <returns>Restores the response that the unchanged request should have.</returns>
    private static Action<RangeResponse> Change(RangeRequest read)
    {
        if (read is not { Limit: <= 0, SortTarget: SortTarget.Key })
        {
            return ReadValues(read);
        }

        var sign = read.SortOrder == SortOrder.Descend ? -1 : 1;
        (read.SortTarget, read.SortOrder) = (SortTarget.Value, SortOrder.Ascend);
        return response =>
        {
            var pairs = response.Kvs.ToList();
            pairs.Sort((one, other) => sign * one.Key.Span.SequenceCompareTo(other.Key.Span));
            response.Kvs.Clear();
            response.Kvs.Add(pairs);
        };
    }

    private static Action<RangeResponse> ReadValues(RangeRequest read)
    {
        read.KeysOnly = false;
        return static response => response.Kvs.ToList().ForEach(static kv => kv.Value = ByteString.Empty);
    }

    private static Action<TxnResponse> Change(TxnRequest txn)
    {
        var (success, failure) = (txn.Success.Select(Change).ToList(), txn.Failure.Select(Change).ToList());
        return response =>
        {
            foreach (var (restore, result) in (response.Succeeded ? success : failure).Zip(response.Responses))
            {
                restore?.Invoke(result);
            }
        };
    }

    private static Action<ResponseOp>? Change(RequestOp op) =>
        IsAffected(op.RequestRange) && Change(op.RequestRange) is var read ? result => read(result.ResponseRange)
        : IsAffected(op.RequestTxn) && Change(op.RequestTxn) is var nested ? result => nested(result.ResponseTxn)
        : null;

    /// <summary>Whether the server may omit leases. The changed requests are correct on every server.</summary>
    private async Task<bool> OmitsLeasesAsync(CancellationToken cancellationToken)
    {
        if (_finding is not { } finding || client.Time.GetElapsedTime(finding.Timestamp) > VersionLifetime)
        {
            var omitsLeases = await ReadVersionAsync(cancellationToken) >= FirstWithoutLeases;
            _finding = finding = new Finding(omitsLeases, client.Time.GetTimestamp());
        }

        return finding.OmitsLeases;
    }

    /// <summary>A server that doesn't tell its version counts as a new one.</summary>
    private async Task<Version> ReadVersionAsync(CancellationToken cancellationToken)
    {
        try
        {
            var text = (await client.GetStatusAsync(cancellationToken)).Version;
            return Version.TryParse(text.Split('-')[0], out var version) ? version : FirstWithoutLeases;
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.PermissionDenied or StatusCode.Unimplemented)
        {
            return FirstWithoutLeases;
        }
    }

    private sealed record Finding(bool OmitsLeases, long Timestamp);
}
