using System.Reflection;

namespace Vigil.Sim.RaceFinder;

/// <summary>The internals of .NET's <c>TimerQueueTimer</c>, on which all timers are based.</summary>
internal static class TimerInternals
{
    private const BindingFlags Members = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;
    private const string TypeName = "System.Threading.TimerQueueTimer";

    private static readonly FieldInfo Queue = Field("_associatedTimerQueue");
    private static readonly FieldInfo State = Field("_state");
    private static readonly FieldInfo DueTime = Field("_dueTime");

    private static readonly MethodInfo DeleteTimer = Queue.FieldType.GetMethod("DeleteTimer", Members)
        ?? throw new MissingMemberException(Queue.FieldType.FullName, "DeleteTimer");

    /// <summary>Returns the queue to which a timer belongs.</summary>
    public static object? QueueOf(object timer) => Queue.GetValue(timer);

    /// <summary>Returns whether a timer is the stopped timer of a token source, as in the pool of Polly.</summary>
    public static bool IsOfResetTokenSource(object timer) =>
        State.GetValue(timer) is CancellationTokenSource && DueTime.GetValue(timer) is uint.MaxValue;

    /// <summary>Stops a timer, and assigns it to the queue of the running process.</summary>
    public static void MoveToCurrentQueue(object timer)
    {
        DeleteTimer.Invoke(QueueOf(timer), [timer]);
        Queue.SetValue(timer, ThreadPoolInternals.CurrentTimerQueue);
    }

    private static FieldInfo Field(string name) => typeof(object).Assembly.GetType(TypeName)?.GetField(name, Members)
        ?? throw new MissingMemberException(TypeName, name);
}
