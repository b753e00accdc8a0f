using System.Reflection;
using System.Runtime.Loader;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>The code of a test or a package that a work item of the pool will run.</summary>
/// <param name="Method">The method; for an async method, that of its state machine.</param>
/// <param name="Owner">The task that runs it, or else the work item.</param>
internal sealed record WorkCode(MethodInfo Method, object Owner)
{
    private const int MaxObjects = 100;

    /// <summary>Types whose fields lead to other work than the item's own.</summary>
    private static readonly string[] Unrelated =
    [
        "TimerQueue", "TimerQueueTimer", nameof(ExecutionContext), nameof(TaskScheduler), nameof(Thread),
        nameof(CancellationTokenSource),
    ];

    /// <summary>
    /// Finds the nearest such code behind the wrappers of .NET, such as the method that awaits a timer; null for none.
    /// </summary>
    public static WorkCode? Of(object item)
    {
        if (item is Task task && WaitDescription.MachineOf(task) is null
            && WorkNames.ActionOf(task)?.Method is { IsPublic: true, DeclaringType.IsPublic: true } given)
        {
            // A test may hand a method of .NET to Task.Run.
            return new WorkCode(given, item);
        }

        return Reachable(item).FirstOrDefault(static code => IsOfTest(code.Method));
    }

    /// <summary>Whether a work item runs the code of a test framework, and leads to none of the test.</summary>
    public static bool IsOfTestFramework(object? item) =>
        item is not null && item.GetType().Module != typeof(WorkCode).Module && Of(item) is null
        && Reachable(item).Any(static code => TestFrameworks.Contain(code.Method.Module.ScopeName));

    private static IEnumerable<WorkCode> Reachable(object item)
    {
        List<object> found = [item];
        for (var i = 0; i < found.Count && i < MaxObjects; i++)
        {
            var one = found[i];
            var method = WaitDescription.MachineOf(one) is { } machine ? SourceLines.MoveNextOf(machine.GetType())
                : one is Delegate action ? action.Method
                : one is IThreadPoolWorkItem
                    ? one.GetType().GetInterfaceMap(typeof(IThreadPoolWorkItem)).TargetMethods[0]
                : null;
            if (method is not null)
            {
                yield return new WorkCode(method, one is Delegate ? item : one);
            }

            found.AddRange(Next(one).Where(next => !found.Exists(seen => ReferenceEquals(seen, next))));
        }
    }

    private static bool IsOfTest(MethodInfo method) =>
        AssemblyLoadContext.GetLoadContext(method.Module.Assembly) is TestLoadContext
        && !TestFrameworks.Contain(method.Module.ScopeName);

    private static IEnumerable<object> Next(object one)
    {
        if (one is Delegate or List<object?>)
        {
            return (one as List<object?> ?? [((Delegate)one).Target]).OfType<object>();
        }

        List<FieldInfo> fields = [];
        for (var type = one.GetType(); type is not null; type = type.BaseType)
        {
            // The synchronization context of a test framework wraps what is posted to it.
            var wraps = CodeNames.IsOfFramework(type) || TestFrameworks.Contain(type.Module.ScopeName);
            fields.AddRange(!wraps ? [] : type.GetFields(
                BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly));
        }

        return fields
            .Where(static field => field.FieldType is { IsValueType: false, IsPointer: false, IsFunctionPointer: false }
                && !Unrelated.Contains(field.FieldType.Name) && field.Name is not ("m_result" or "StateMachine"))
            .Select(field => field.GetValue(one)).OfType<object>();
    }
}
