using System.Diagnostics;
using System.Globalization;
using Vigil.Sim.Engine.Scheduling;

namespace Vigil.Sim.Control;

/// <summary>Describes where a thread is in the user's code.</summary>
internal static class UserStack
{
    private const int FramesMax = 6;

    /// <summary>The types between the hook and the code that enters the lock.</summary>
    private static readonly Type[] Locks = [typeof(Monitor), typeof(Lock)];

    /// <summary>
    /// True when the lock is entered by code other than .NET's and the test framework's: which locks those take
    /// depends on their caches.
    /// </summary>
    public static bool EntersLockOfTest() =>
        Array.Find(
            new StackTrace(fNeedFileInfo: false).GetFrames(),
            static frame => frame.GetMethod()?.DeclaringType is { } type
                && type.Module != typeof(UserStack).Module && !Locks.Contains(type))
            ?.GetMethod() is { } method
        && !CodeNames.IsOfFramework(method)
        && !method.Module.Name.StartsWith("xunit.", StringComparison.Ordinal);

    /// <summary>The innermost methods outside .NET and the simulation, with their lines.</summary>
    public static string Here()
    {
        var frames = new StackTrace(fNeedFileInfo: true).GetFrames()
            .Where(static frame => frame.GetMethod() is { } method
                && !CodeNames.IsOfFramework(method)
                && method.DeclaringType?.Namespace?.StartsWith("Vigil.Sim.", StringComparison.Ordinal) != true)
            // An async method appears twice: as the running state machine, and as the method that started it.
            .DistinctBy(static frame => frame.GetMethod() is { } method ? CodeNames.Of(method) : "")
            .Take(FramesMax)
            .Select(static frame => frame.GetMethod() is not { } method ? ""
                : frame.GetFileName() is not { } file ? CodeNames.Of(method)
                : string.Create(
                    CultureInfo.InvariantCulture,
                    $"{CodeNames.Of(method)} ({Path.GetFileName(file)}:{frame.GetFileLineNumber()})"))
            .ToList();
        return frames.Count == 0 ? "" : $", in {string.Join(", from ", frames)}";
    }
}
