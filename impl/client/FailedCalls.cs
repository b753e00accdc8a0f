using System.Diagnostics.CodeAnalysis;
using System.Runtime.ExceptionServices;
using Grpc.Core;

namespace Vigil.Client;

/// <summary>Adds to the exception of a call what its status doesn't say. Thread-safe.</summary>
/// <remarks>The status stays unchanged, because callers identify etcd's errors by its text.</remarks>
internal static class FailedCalls
{
    private const string AddressesKey = "Vigil.Addresses";
    private const string EffectKey = "Vigil.MayTakeEffect";

    /// <summary>Throws the exception that a caller gets, with the stack trace of the failure.</summary>
    /// <param name="failure">The failure of the last attempt. Other calls may share it, so it is not modified.</param>
    /// <param name="tried">The servers of all attempts.</param>
    /// <param name="mayTakeEffect">Whether an attempt of a write has an unknown outcome.</param>
    [DoesNotReturn]
    public static void Throw(Exception failure, IEnumerable<Endpoint> tried, bool mayTakeEffect)
    {
        var call = Refusals.ToCallerException(failure);
        var addresses = string.Join(", ", tried.Select(static one => one.Address).Where(static one => one != ""));
        if (addresses == "" && !mayTakeEffect)
        {
            ExceptionDispatchInfo.Throw(call);
        }

        var message = addresses == "" ? call.Message : $"{call.Message} from {addresses}";
        var described = new RpcException(call.Status, call.Trailers, message)
        {
            Data = { [AddressesKey] = addresses, [EffectKey] = mayTakeEffect },
        };
        throw failure.StackTrace is { } trace ? ExceptionDispatchInfo.SetRemoteStackTrace(described, trace) : described;
    }

    /// <summary>The addresses that a call has tried, as text; null if they are unknown.</summary>
    public static string? AddressesOf(Exception failure) =>
        failure.Data[AddressesKey] is string { Length: > 0 } addresses ? addresses : null;

    /// <summary>Whether the call is a write that was applied, or can still be applied, despite its failure.</summary>
    public static bool MayTakeEffect(Exception failure) => failure.Data[EffectKey] is true;
}
