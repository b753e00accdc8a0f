using System.Diagnostics;
using System.Globalization;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>Describes where a thread is in the user's code.</summary>
internal static class UserStack
{
    private const int MaxFrames = 3;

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
            : inside.Exists(static method => method?.Name == "WaitForCallbackToComplete")
                ? "CancellationTokenRegistration.Dispose"
            : null;
        var text = name is not null ? $"{(what is null ? "yields" : "waits")} in {name}"
            : what is null ? "yields"
            : inside.Exists(static method => method?.DeclaringType == typeof(Lock)) ? "waits for a lock"
            : $"waits for {what}";
        return text + Here(maxFrames);
    }

    /// <summary>Says where the current thread waits when the execution has ended, and which locks it holds.</summary>
    /// <param name="me">The thread.</param>
    /// <param name="awaited">The locks that any thread may be waiting for.</param>
    public static string DescribeStuck(ControlledThread me, List<object> awaited)
    {
        var text = Waiting(me.WaitsFor);
        var waits = text.StartsWith("waits for a lock", StringComparison.Ordinal)
            || text.StartsWith("waits for the lock", StringComparison.Ordinal);
        var locks = awaited.Select((one, i) =>
                (one is Lock gate ? gate.IsHeldByCurrentThread : Monitor.IsEntered(one)) ? $"holds lock {i + 1}"
                : waits && one == me.Entering ? $"wants lock {i + 1}"
                : null)
            .OfType<string>().Order(StringComparer.Ordinal).ToList();
        return $"a thread {text}{Callers(MaxFrames, more: 0)}"
            + (locks.Count > 0 ? $"; it {string.Join(" and ", locks)}" : "");
    }

    /// <summary>Says what the current thread was about to do when the search paused it.</summary>
    public static string DescribePause(Wakeup pause) =>
        (pause.What.Length == 0 ? $"a lock is entered{Here(maxFrames: 1)}" : pause.What) + Callers(named: 1, more: 2);

    /// <summary>The innermost methods outside .NET and the simulation, with their lines.</summary>
    /// <param name="maxFrames">The maximum number of methods.</param>
    public static string Here(int maxFrames = MaxFrames) => Frames().Take(maxFrames).Select(Describe).ToList() is
        [_, ..] frames ? $", in {string.Join(", from ", frames)}" : "";

    /// <summary>Some callers, and then the innermost method of the test's own projects unless it was named.</summary>
    /// <param name="named">The number of innermost methods that were named already.</param>
    /// <param name="more">The number of their callers to name, except packages that call the test's code.</param>
    public static string Callers(int named, int more)
    {
        var frames = Frames().ToList();
        var own = frames.FindIndex(IsOwn);
        return string.Concat(frames
            .Where((frame, i) => i >= named && (i == own || (i < named + more && (own < 0 || i < own || IsOwn(frame)))))
            .Select(static frame => $", from {Describe(frame)}"));
    }

    /// <summary>The innermost method of the test's own projects, with its line; null for none.</summary>
    public static string? InnermostOwn() => Frames().FirstOrDefault(IsOwn) is { } frame ? Describe(frame) : null;

    /// <summary>Whether the current thread runs the code of a test framework, and no other but .NET's.</summary>
    public static bool IsInTestFramework() => !Frames().Any() && Array.Exists(
        new StackTrace(fNeedFileInfo: false).GetFrames(),
        static frame => frame.GetMethod() is { } method && method.Module != typeof(UserStack).Module
            && TestFrameworks.Contain(method.Module.ScopeName));

    private static bool IsOwn(StackFrame frame) =>
        frame.GetMethod() is { } method && TestLoadContext.IsOwn(method.Module.Assembly);

    private static IEnumerable<StackFrame> Frames() => new StackTrace(fNeedFileInfo: true).GetFrames()
        .Where(static frame => frame.GetMethod() is { } method && !CodeNames.IsOfFramework(method)
            && (TestLoadContext.IsOwn(method.Module.Assembly) || !TestFrameworks.Contain(method.Module.ScopeName)))

        // An async method appears twice: as the running state machine, and as the method that started it.
        .DistinctBy(static frame => frame.GetMethod() is { } method ? CodeNames.Of(method) : "");

    private static string Describe(StackFrame frame) =>
        frame.GetMethod() is not { } method ? ""
        : frame.GetFileName() is not { } file ? CodeNames.Of(method)
        : string.Create(
            CultureInfo.InvariantCulture,
            $"{CodeNames.Of(method)} ({SourceLines.NameOf(file)}:{frame.GetFileLineNumber()})");
}
