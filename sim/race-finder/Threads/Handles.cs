using System.Runtime.InteropServices;

namespace Vigil.Sim.RaceFinder;

/// <summary>Waits for the operating system's events, semaphores and mutexes.</summary>
/// <remarks>
/// As in .NET, the signal of an event or a semaphore goes at once to the thread that has waited longest: a thread
/// that resets it or waits for it afterwards comes too late. Only the waiting thread itself can acquire a mutex, or
/// several handles at once, so it tries again when it resumes.
/// </remarks>
internal sealed class Handles(ThreadScheduler scheduler)
{
    /// <summary>What .NET returns for a timeout.</summary>
    private const int TimedOut = 258;

    /// <summary>
    /// Footprints treat all handles as one object, because any signal wakes all threads that wait for a handle.
    /// </summary>
    private const string All = "handles";

    private readonly List<Waiter> _waiting = [];

    /// <summary>
    /// The threads whose code has ended. The runtime abandons their mutexes when the system ends them, which is
    /// later than <see cref="Thread.Join()"/> returns.
    /// </summary>
    private readonly List<SystemThread> _ending = [];

    /// <summary>Waits for one handle.</summary>
    public int WaitOne(ControlledThread me, nint handle, int milliseconds) =>
        Wait(
            me,
            "an event, a semaphore or a mutex",
            milliseconds,
            new Waiter([handle], () => ThreadPoolInternals.TryWait(handle)));

    /// <summary>Waits for one or all of several handles.</summary>
    public int WaitMany(ControlledThread me, nint[] handles, bool forAll, int milliseconds) =>
        Wait(
            me,
            $"{(forAll ? "all" : "one")} of {handles.Length} events, semaphores or mutexes",
            milliseconds,
            new Waiter(forAll ? [] : handles, () => ThreadPoolInternals.TryWait(handles, forAll)));

    /// <summary>Called when a handle has been signaled.</summary>
    /// <param name="signalled">The synchronization object, or the handle of an event.</param>
    public int Signalled(object signalled)
    {
        if (signalled is not Mutex)
        {
            var handle = (signalled as SafeHandle ?? ((WaitHandle)signalled).SafeWaitHandle).DangerousGetHandle();
            _waiting.ForEach(waiter => waiter.Offer(handle));
        }

        PollAgain();
        return 1;
    }

    /// <summary>Called on a thread that has finished: it abandons the mutexes that it holds.</summary>
    public void Ending()
    {
        _ending.Add(SystemThread.GetCurrent());
        if (_waiting.Count > 0)
        {
            PollAgain();
        }
    }

    /// <summary>Wakes all waiting threads to check whether the signal was for them.</summary>
    public void PollAgain()
    {
        scheduler.Footprints.Touch(owner: null, All);
        _waiting.ForEach(static waiter => waiter.Wakeup?.Fire());
    }

    private int Wait(ControlledThread me, string what, int milliseconds, Waiter waiter)
    {
        var begin = scheduler.Scheduler.Now;
        scheduler.Footprints.Touch(owner: null, All);
        var answer = Poll(waiter);
        if (answer != TimedOut)
        {
            return answer;
        }

        _waiting.Add(waiter);
        try
        {
            while (answer == TimedOut && scheduler.Left(milliseconds, begin) is var left and not 0)
            {
                scheduler.Wait(me, what, left, null, wakeup => waiter.Wakeup = wakeup);
                scheduler.Footprints.Touch(owner: null, All);
                answer = waiter.Taken ?? Poll(waiter);
            }

            return answer;
        }
        finally
        {
            _waiting.Remove(waiter);
        }
    }

    private int Poll(Waiter waiter)
    {
        _ending.ForEach(static thread => thread.AwaitExit());
        _ending.Clear();
        return waiter.Poll();
    }

    /// <summary>A waiting thread.</summary>
    /// <param name="handles">The handles of which one is enough; empty when all are needed.</param>
    /// <param name="poll">Tries to acquire the handles, on the waiting thread; returns the result code of .NET.</param>
    private sealed class Waiter(nint[] handles, Func<int> poll)
    {
        /// <summary>Ends the wait; set before other threads run.</summary>
        public Wakeup? Wakeup { get; set; }

        /// <summary>The result code if a signal was already taken for this thread; null before.</summary>
        public int? Taken { get; private set; }

        public int Poll() => poll();

        /// <summary>
        /// Called when a handle other than a mutex has been signaled: takes the signal for this thread, if it waits
        /// for it and nobody else took it.
        /// </summary>
        public void Offer(nint handle)
        {
            if (Taken is null && Wakeup is { IsAborted: false } && Array.IndexOf(handles, handle) is var place and >= 0
                && ThreadPoolInternals.TryWait(handle) != TimedOut)
            {
                Taken = place;
            }
        }
    }
}
