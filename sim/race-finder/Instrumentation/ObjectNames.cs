using System.Runtime.CompilerServices;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Names objects by the steps that created them, so that each has the same name in all executions that contain it.
/// </summary>
internal sealed class ObjectNames(Scheduler scheduler)
{
    private readonly ConditionalWeakTable<object, StrongBox<ulong>> _names = [];
    private readonly Dictionary<Type, int> _seen = [];
    private StepId _step;
    private int _made;

    /// <summary>Returns a name for the next object that the current step creates.</summary>
    public ulong Next()
    {
        if (_step != scheduler.CurrentStep)
        {
            (_step, _made) = (scheduler.CurrentStep, 0);
        }

        return StepId.Mix(~_step.Value, (ulong)_made++);
    }

    /// <summary>Names an object that the current step has created.</summary>
    public void Add(object made) => _names.TryAdd(made, new StrongBox<ulong>(Next()));

    /// <summary>
    /// Names an object by its type and the number of objects of that type seen before, which is mostly the same from
    /// one execution to the next.
    /// </summary>
    public void AddSeen(object seen)
    {
        var type = seen.GetType();
        _seen[type] = _seen.GetValueOrDefault(type) + 1;
        _names.TryAdd(seen, new StrongBox<ulong>(Of($"{type}", (ulong)_seen[type])));
    }

    /// <summary>The name of an object, or of a field of it; null if the object's creation was not reported.</summary>
    /// <param name="owner">The object, or the class of a static field; null for things that exist only once.</param>
    /// <param name="part">The field; empty for the object as a whole.</param>
    public ulong? Find(object? owner, string part) =>
        owner is null ? Of(part)
        : owner is Type type ? Of(part, Of($"{type}"))
        : _names.TryGetValue(owner, out var name) ? Of(part, name.Value)
        : null;

    /// <summary>
    /// A string has the same hash code in all processes, because the controlled framework has a fixed seed for them.
    /// </summary>
    private static ulong Of(string part, ulong owner = 0) =>
        StepId.Mix(owner, unchecked((uint)part.GetHashCode()));
}
