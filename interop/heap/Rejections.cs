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
        "which is the limit",
        "the response needs",
        "no memory for the response",
    ];

    /// <summary>Whether a rejection blames the memory. The limit on comparisons is one of time.</summary>
    public static bool IsShortage(Exception rejection) =>
        rejection is StoreException { Error: StoreError.NoSpace } or InsufficientMemoryException or IOException
        && !rejection.Message.Contains("compares more than", StringComparison.Ordinal);

    /// <summary>Whether a failure is a rejection that names its cause, and that leaves the store usable.</summary>
    public static bool Includes(Exception failure) => failure switch
    {
        StoreException { Error: StoreError.NoSpace } => !failure.Message.Contains("be read", StringComparison.Ordinal),

        // A drawn request can be invalid, and a drawn lease can expire.
        StoreException { Error: StoreError.LeaseNotFound } => true,
        StoreException { Error: StoreError.KeyNotFound or StoreError.DuplicateKey or StoreError.Compacted } => true,
        WatchCompactedException => true,
        InsufficientMemoryException => failure.Message.Contains("was applied", StringComparison.Ordinal),
        ArgumentException => failure.Message.Contains("Split the data", StringComparison.Ordinal),
        _ => Array.Exists(OfServer, cause => failure.Message.Contains(cause, StringComparison.Ordinal)),
    };
}
