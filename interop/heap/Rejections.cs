using Vigil.Api;
using Vigil.Core;

namespace Vigil.Interop.Heap;

/// <summary>The failures with which a store may reject a call that doesn't fit.</summary>
internal static class Rejections
{
    private static readonly string[] OfServer =
    [
        EtcdErrors.NoSpace.Message,
        EtcdErrors.RequestTooManyRequests.Message,
        "the events of revision",
        "the limit is",
    ];

    /// <summary>Whether a failure is a rejection that names its cause, and that leaves the store usable.</summary>
    public static bool Includes(Exception failure) => failure switch
    {
        StoreException { Error: StoreError.NoSpace } => true,
        WatchCompactedException => true,
        ArgumentException => failure.Message.Contains("Split the data", StringComparison.Ordinal),
        _ => Array.Exists(OfServer, cause => failure.Message.Contains(cause, StringComparison.Ordinal)),
    };
}
