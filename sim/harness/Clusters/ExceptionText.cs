using System.Diagnostics;
using System.Globalization;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>Describes an exception that broke an execution.</summary>
internal static class ExceptionText
{
    private const int FramesMax = 4;

    /// <summary>Its type and message, followed by <see cref="DetailsOf"/>.</summary>
    public static string Of(Exception failure) => $"{failure.GetType().Name}: {failure.Message}{DetailsOf(failure)}";

    /// <summary>Its innermost frames outside .NET and its inner exceptions, each after a line break.</summary>
    public static string DetailsOf(Exception failure)
    {
        IEnumerable<Exception> causes = failure switch
        {
            AggregateException several => several.InnerExceptions,
            { InnerException: { } inner } => [inner],
            _ => [],
        };
        return FramesOf(failure) + string.Concat(causes.Select(static cause => $"\ncaused by {Of(cause)}"));
    }

    private static string FramesOf(Exception failure) => string.Concat(
        new StackTrace(failure, fNeedFileInfo: true).GetFrames().Select(Describe).OfType<string>().Distinct()
            .Take(FramesMax));

    private static string? Describe(StackFrame frame) =>
        frame.GetMethod() is not { } method || CodeNames.IsOfFramework(method) ? null
        : frame.GetFileName() is not { } file ? $"\n  at {CodeNames.Of(method)}"
        : string.Create(
            CultureInfo.InvariantCulture,
            $"\n  at {CodeNames.Of(method)} ({Path.GetFileName(file)}:{frame.GetFileLineNumber()})");
}
