using System.Globalization;

namespace Vigil.Sim.Engine;

/// <summary>
/// The trace of an execution: after each step, a hash of everything that was decided, sent and stored so far.
/// </summary>
internal sealed class StepTrace
{
    private readonly List<(Lane Lane, ulong Hash)> _steps = [];

    /// <summary>The number of steps.</summary>
    public int Count => _steps.Count;

    internal void Add(Lane lane, ulong hash) => _steps.Add((lane, hash));

    /// <summary>Describes where two runs with the same choices diverge; null when they don't.</summary>
    /// <param name="first">The first run.</param>
    /// <param name="second">The second.</param>
    /// <param name="stopped">Why the second run stopped early; null when it ran to its end.</param>
    internal static string? Difference(StepTrace first, StepTrace second, string? stopped)
    {
        for (var step = 0; step < first.Count || step < second.Count; step++)
        {
            var (one, other) = (first.NameOf(step), second.NameOf(step));
            if (one != other)
            {
                return string.Create(
                    CultureInfo.InvariantCulture,
                    $"at step {step} the first run took {one}, the second "
                        + $"{(step < second.Count ? other : stopped ?? other)}")
                    + (step > 0 ? $"; the previous step was {first.NameOf(step - 1)}" : "");
            }

            if (first._steps[step].Hash != second._steps[step].Hash)
            {
                return string.Create(
                    CultureInfo.InvariantCulture,
                    $"at step {step} both runs took {one}, but the subsequent choices, messages or stored data differ");
            }
        }

        return stopped;
    }

    private string NameOf(int step) => step < Count ? _steps[step].Lane.ToString() : "none";
}
