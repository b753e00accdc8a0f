using System.Diagnostics;
using System.Globalization;
using Vigil.Sim.Engine.Scheduling;

namespace Vigil.Sim.Harness.Clusters;

/// <summary>Describes an exception that broke an execution.</summary>
internal static class ExceptionText
{
    private const int FramesMax = 4;

    /// <summary>Its type, its message, and its innermost frames outside .NET, each on a line.</summary>
    public static string Of(Exception failure) => $"{failure.GetType().Name}: {failure.Message}{FramesOf(failure)}";

    /// <summary>The same frames alone, each after a line break.</summary>
    public static string FramesOf(Exception failure) => string.Concat(
        new StackTrace(failure, fNeedFileInfo: true).GetFrames().Select(Describe).OfType<string>().Distinct()
            .Take(FramesMax));

    private static string? Describe(StackFrame frame) =>
        frame.GetMethod() is not { } method || CodeNames.IsOfFramework(method) ? null
        : frame.GetFileName() is not { } file ? $"\n  at {CodeNames.Of(method)}"
        : string.Create(
            CultureInfo.InvariantCulture,
            $"\n  at {CodeNames.Of(method)} ({Path.GetFileName(file)}:{frame.GetFileLineNumber()})");
}
