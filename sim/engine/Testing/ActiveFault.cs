namespace Vigil.Sim.Engine;

/// <summary>A fault that has been applied, and lasts until it is healed.</summary>
/// <param name="heal">Undoes the fault.</param>
internal sealed class ActiveFault(Action heal)
{
    /// <summary>Heals the fault. Call it once.</summary>
    public void Heal() => heal();

    /// <summary>Heals the fault when <paramref name="duration"/> completes.</summary>
    public async Task HealAfterAsync(Task duration)
    {
        await duration;
        Heal();
    }
}
