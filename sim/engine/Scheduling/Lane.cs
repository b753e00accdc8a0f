using Vigil.Seams;

namespace Vigil.Sim.Engine;

/// <summary>
/// One sequence of steps: a spawned task with all that it awaits, one direction of a network stream, or the timers of
/// a process.
/// </summary>
/// <remarks>
/// It is the synchronization context of the code that runs in it, which is how every await returns to the scheduler.
/// </remarks>
internal sealed class Lane : SynchronizationContext, IControlledContext
{
    /// <summary>The number of values of <see cref="Kind"/>.</summary>
    public const int Kinds = 63;

    private readonly Scheduler _scheduler;

    internal Lane(Scheduler scheduler, SimProcess process, string name, int number, int shared, Lane? parent)
    {
        _scheduler = scheduler;
        Process = process;
        Name = name;
        Number = number;
        Resource = shared;
        Parent = parent;
        Kind = KindOf(name);
    }

    /// <summary>The <see cref="Kind"/> of lanes with a name.</summary>
    public static int KindOf(string name)
    {
        var hash = 0UL;
        foreach (var letter in name)
        {
            hash = char.IsAsciiDigit(letter) ? hash : StepId.Mix(hash, letter);
        }

        return (int)(hash % Kinds);
    }

    /// <summary>The process that it belongs to, and ends with.</summary>
    public SimProcess Process { get; }

    /// <summary>The name that its creator gave it.</summary>
    public string Name { get; }

    /// <summary>A hash of its name without digits, which only number the lanes of one kind.</summary>
    public int Kind { get; }

    /// <summary>The virtual time before which none of its steps is enabled.</summary>
    public TimeSpan StallsUntil { get; set; }

    /// <summary>The number of the lane in its execution, from 0.</summary>
    public int Number { get; }

    /// <summary>
    /// What every step of the lane touches, as <see cref="Footprint.Resource"/>: the memory of its process, or an
    /// object of its own.
    /// </summary>
    public int Resource { get; }

    /// <summary>The lane whose step created it; null when it was created before the first step.</summary>
    public Lane? Parent { get; }

    /// <summary>The spawned task; null before the task has begun, and for timers and messages.</summary>
    public Task? Work { get; set; }

    /// <summary>Whether its task has ended or its last message has arrived. A stray step can still follow.</summary>
    public bool HasEnded
    {
        get => field || Work is { IsCompleted: true };
        set;
    }

    /// <inheritdoc/>
    /// <remarks>With threads, the instrumented runtime simulates the real seams.</remarks>
    public IProcessSeams? Seams => Scheduler.Threads is null ? Process : null;

    /// <inheritdoc/>
    public override SynchronizationContext CreateCopy() => this;

    /// <inheritdoc/>
    public override void Post(SendOrPostCallback d, object? state) =>
        Post(d, state, new Footprint(Resource, Writes: true));

    /// <summary>Posts a step of which one footprint is known in advance, in addition to its lane's.</summary>
    internal void Post(SendOrPostCallback d, object? state, Footprint footprint) =>
        _scheduler.Post(this, d, state, footprint);

    /// <summary>Not supported: it would run a step inside another.</summary>
    public override void Send(SendOrPostCallback d, object? state) =>
        throw new NotSupportedException("A step can't run inside another step. Post the step instead.");

    /// <inheritdoc/>
    public override string ToString() => $"{Process.Name}/{Name}";
}
