using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>The pauses that make a client's watch readers slow, until they are told to hurry.</summary>
internal sealed class ReaderPauses(TimeProvider clock)
{
    private readonly CancellationTokenSource _hurry = new();

    /// <summary>The number of readers that are in a pause of virtual time.</summary>
    public int Resting { get; private set; }

    /// <summary>Whether pauses are disabled.</summary>
    public bool IsHurried { get; private set; }

    /// <summary>Disables further pauses.</summary>
    /// <param name="wakes">Whether to end current pauses immediately.</param>
    public void Hurry(bool wakes)
    {
        IsHurried = true;
        if (wakes)
        {
            _hurry.Cancel();
        }
    }

    /// <summary>Pauses for as long as the step's reader does after a response.</summary>
    public async Task RestAsync(WatchStep step)
    {
        if (IsHurried)
        {
            return;
        }

        await YieldAsync(step.Pace);
        if (step.RestMs > 0)
        {
            Resting++;
            await Task.Delay(TimeSpan.FromMilliseconds(step.RestMs), clock, _hurry.Token).WithoutThrowing();
            Resting--;
        }
    }

    /// <summary>Yields to other tasks the given number of times.</summary>
    public static async Task YieldAsync(int steps)
    {
        for (var i = 0; i < steps; i++)
        {
            await Task.Yield();
        }
    }
}
