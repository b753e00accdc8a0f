namespace Vigil.Sim.Engine;

/// <summary>A shared object that a step touches. Steps whose footprints don't conflict can be reordered.</summary>
/// <param name="Resource">
/// The number of the object in its execution. A process with all its memory is one object.
/// </param>
/// <param name="Writes">False when the step only reads the object.</param>
/// <param name="Waits">
/// True when the step could not have run before earlier steps that touched the object, because it waited for all of
/// them.
/// </param>
internal readonly record struct Footprint(int Resource, bool Writes, bool Waits = false)
{
    /// <summary>Whether the order of two steps with these footprints can matter.</summary>
    public bool Conflicts(Footprint other) => Resource == other.Resource && (Writes || other.Writes);
}
