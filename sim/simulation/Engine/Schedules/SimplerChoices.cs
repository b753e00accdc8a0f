using Vigil.Sim.Engine.Choices;

namespace Vigil.Sim.Engine.Schedules;

/// <summary>Simplifies the choices of a failing execution: 0 is the simplest value of each.</summary>
internal static class SimplerChoices
{
    /// <summary>Sets runs of choices to 0, long runs first; then lowers single ones by bisection.</summary>
    /// <param name="smallest">The choices of the smallest failure so far.</param>
    /// <param name="fails">
    /// Runs an execution with these choices, adapted where they don't fit. If it fails the same way, it becomes the
    /// smallest one.
    /// </param>
    /// <param name="canContinue">False when no executions are left.</param>
    /// <returns>Whether any choice became simpler.</returns>
    public static bool Shrink(Func<Choice[]> smallest, Func<Choice[], bool> fails, Func<bool> canContinue)
    {
        var isSmaller = false;
        var choices = smallest();
        for (var length = choices.Length; length >= 1; length /= 2)
        {
            for (var start = 0; start < choices.Length && canContinue(); start += length)
            {
                if (Try(choices, start, Math.Min(choices.Length, start + length), static _ => 0, fails))
                {
                    choices = smallest();
                    isSmaller = true;
                }
            }
        }

        for (var place = 0; place < choices.Length && canContinue(); place++)
        {
            for (var step = choices[place].Value / 2; step >= 1; step /= 2)
            {
                while (canContinue()
                    && place < choices.Length
                    && choices[place].Value > step
                    && Try(choices, place, place + 1, value => value - step, fails))
                {
                    choices = smallest();
                    isSmaller = true;
                }
            }
        }

        return isSmaller;
    }

    private static bool Try(Choice[] choices, int start, int end, Func<int, int> lower, Func<Choice[], bool> fails)
    {
        var simpler = (Choice[])choices.Clone();
        var isSimpler = false;
        for (var i = start; i < end; i++)
        {
            isSimpler |= simpler[i].Value != 0;
            simpler[i] = simpler[i] with { Value = simpler[i].Value == 0 ? 0 : lower(simpler[i].Value) };
        }

        return isSimpler && fails(simpler);
    }
}
