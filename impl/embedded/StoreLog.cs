using Microsoft.Extensions.Logging;

namespace Vigil.Embedded;

/// <summary>The log messages of a store. They contain no values.</summary>
internal static partial class StoreLog
{
    [LoggerMessage(1, LogLevel.Information, "The store ({Store}) is open at revision {Revision}.")]
    public static partial void Opened(this ILogger logger, string store, long revision);

    [LoggerMessage(2, LogLevel.Critical, "The store ({Store}) has stopped, and serves no more requests.")]
    public static partial void Stopped(this ILogger logger, Exception exception, string store);

    [LoggerMessage(3, LogLevel.Warning, "A {Operation} request to the store ({Store}) failed.")]
    public static partial void OperationFailed(
        this ILogger logger, Exception exception, string operation, string store);

    [LoggerMessage(4, LogLevel.Warning, "Lease {LeaseId:x} of the store ({Store}) was lost.")]
    public static partial void LeaseLost(this ILogger logger, Exception exception, long leaseId, string store);

    [LoggerMessage(5, LogLevel.Error, "The settings in {Prefix} can't be watched. The last values stay in effect.")]
    public static partial void SettingsNotWatched(this ILogger logger, Exception exception, string prefix);

    [LoggerMessage(6, LogLevel.Error, "A listener rejected the new settings in {Prefix}. Store valid values.")]
    public static partial void SettingsRejected(this ILogger logger, Exception exception, string prefix);

    [LoggerMessage(7, LogLevel.Error, "The setting {Key} is skipped, because it isn't UTF-8. Store it as UTF-8.")]
    public static partial void SettingSkipped(this ILogger logger, string key);

    [LoggerMessage(8, LogLevel.Warning, "Several stores were added to the services. Only the last one is used.")]
    public static partial void StoreReplaced(this ILogger logger);
}
