using System.Diagnostics;
using System.Globalization;
using Vigil.Sim.Control.Tests;
using Vigil.Sim.Engine.Scheduling;

namespace Vigil.Sim.Control;

/// <summary>Describes where a thread is in the user's code.</summary>
internal static class UserStack
{
    private const int MaxFrames = 6;

    /// <summary>The types between the hook and the code that enters the lock.</summary>
    private static readonly Type[] Locks = [typeof(Monitor), typeof(Lock)];

    /// <summary>
    /// True when the lock is entered by code other than .NET's and the test framework's: which locks those take
    /// depends on their caches.
    /// </summary>
    /// <param name="stack">The stack of the thread that enters it.</param>
    public static bool EntersLockOfTest(StackTrace stack) =>
        Array.Find(
            stack.GetFrames(),
            static frame => frame.GetMethod()?.DeclaringType is { } type
                && type.Module != typeof(UserStack).Module && !Locks.Contains(type))
            ?.GetMethod() is { } method
        && !CodeNames.IsOfFramework(method)
        && !TestFrameworks.Contain(method.Module.ScopeName);

    /// <summary>
    /// Says where the current thread waits: by the method of .NET that its code has called, if that says more.
    /// </summary>
    /// <param name="what">What it waits for inside that method; null when it only lets others run.</param>
    /// <param name="maxFrames">The maximum number of its own methods to name.</param>
    public static string Waiting(string? what, int maxFrames = MaxFrames)
    {
        var inside = new StackTrace(fNeedFileInfo: false).GetFrames().Select(static frame => frame.GetMethod())
            .SkipWhile(static method => !CodeNames.IsOfFramework(method)).TakeWhile(CodeNames.IsOfFramework).ToList();
        var name = inside.LastOrDefault() is { IsPublic: true, DeclaringType: { IsVisible: true } type } called
            && !Locks.Contains(type)
            ? CodeNames.Of(called).Replace(".get_", ".", StringComparison.Ordinal)
            : inside.Exists(static method => method?.DeclaringType == typeof(Task)) ? "Task.Wait"
            : null;
        var text = name is not null ? $"{(what is null ? "yields" : "waits")} in {name}"
            : what is null ? "yields"
            : inside.Exists(static method => method?.DeclaringType == typeof(Lock)) ? "waits for a lock"
            : $"waits for {what}";
        return text + Here(maxFrames);
    }

    /// <summary>The innermost methods outside .NET and the simulation, with their lines.</summary>
    /// <param name="maxFrames">The maximum number of methods.</param>
    public static string Here(int maxFrames = MaxFrames) => Frames().Take(maxFrames).Select(Describe).ToList() is
        [_, ..] frames ? $", in {string.Join(", from ", frames)}" : "";

    /// <summary>
    /// The innermost method of the test's own projects if the thread is in a package; otherwise empty.
    /// </summary>
    public static string OwnCaller() => Frames().Index().FirstOrDefault(static one =>
        one.Item.GetMethod() is { } method && TestLoadContext.IsOwn(method.Module.Assembly)) is ( > 0, var frame)
        ? $", from {Describe(frame)}"
        : "";

    private static IEnumerable<StackFrame> Frames() => new StackTrace(fNeedFileInfo: true).GetFrames()
        .Where(static frame => frame.GetMethod() is { } method
            && !CodeNames.IsOfFramework(method) && method.Module != typeof(UserStack).Module)

        // An async method appears twice: as the running state machine, and as the method that started it.
        .DistinctBy(static frame => frame.GetMethod() is { } method ? CodeNames.Of(method) : "");

    private static string Describe(StackFrame frame) =>
        frame.GetMethod() is not { } method ? ""
        : frame.GetFileName() is not { } file ? CodeNames.Of(method)
        : string.Create(
            CultureInfo.InvariantCulture,
            $"{CodeNames.Of(method)} ({Path.GetFileName(file)}:{frame.GetFileLineNumber()})");
}
