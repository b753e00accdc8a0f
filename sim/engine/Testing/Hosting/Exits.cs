using System.Diagnostics;
using System.Diagnostics.Tracing;
using System.Runtime.CompilerServices;

namespace Vigil.Sim.Engine;

/// <summary>
/// Reports all work queued to the thread pool and every real timer, on the thread that queues or sets it.
/// </summary>
internal sealed class Exits : EventListener
{
    private const string Source = "System.Diagnostics.Eventing.FrameworkEventSource";

    /// <summary>ThreadPool and ThreadTransfer.</summary>
    private const EventKeywords Keywords = (EventKeywords)0x12;

    /// <summary>If no probe is reported by then, events are not supported in this process.</summary>
    private const int MaxProbes = 1000;

    private const string Enqueued = "ThreadPoolEnqueueWork";
    private const string TimerSet = "ThreadTransferSend";

    private static Action<bool>? s_onExit;
    private static Exits? s_listener;

    [ThreadStatic]
    private static bool s_isHeard;

    [ThreadStatic]
    private static Action<bool>? s_onOwnExit;

    private Exits()
    {
    }

    /// <summary>Starts to call back: with true for a timer, with false for work.</summary>
    public static void Listen(Action<bool> onExit)
    {
        s_listener ??= new Exits();

        // The pool checks only now and then whether events are enabled: queue work until one arrives.
        s_isHeard = false;
        for (var i = 0; i < MaxProbes && !s_isHeard; i++)
        {
            var ran = new ManualResetEventSlim();
            ThreadPool.UnsafeQueueUserWorkItem(static ran => ran.Set(), ran, preferLocal: false);
            ran.Wait();
        }

        // The caller is a static constructor. A probe that reads its thread statics can crash the runtime.
        s_onExit = onExit;
    }

    /// <summary>Runs code outside an execution, and returns how it first left this thread; null if it didn't.</summary>
    public static Exit? Find(Action code)
    {
        RuntimeHelpers.RunClassConstructor(typeof(Findings).TypeHandle);
        Exit? first = null;
        s_onOwnExit = isTimer => first ??= Exit.Of(new StackTrace(fNeedFileInfo: false), isTimer);
        try
        {
            code();
            return first;
        }
        finally
        {
            s_onOwnExit = null;
        }
    }

    /// <inheritdoc/>
    protected override void OnEventSourceCreated(EventSource eventSource)
    {
        if (eventSource.Name == Source)
        {
            EnableEvents(eventSource, EventLevel.Verbose, Keywords);
        }
    }

    /// <inheritdoc/>
    protected override void OnEventWritten(EventWrittenEventArgs eventData)
    {
        if (eventData.EventName is Enqueued or TimerSet)
        {
            s_isHeard = true;
            (s_onOwnExit ?? s_onExit)?.Invoke(eventData.EventName == TimerSet);
        }
    }
}
