namespace Vigil.Sim.Engine;

/// <summary>A step of one execution, with everything that it touched.</summary>
/// <param name="Step">The step.</param>
/// <param name="Touched">What it touched.</param>
/// <param name="Node">The choice that led to it; null when no other step was enabled.</param>
internal sealed record TakenStep(Step Step, Footprint[] Touched, Node? Node)
{
    public static bool Conflict(Footprint[] first, Footprint[] second)
    {
        foreach (var one in first)
        {
            foreach (var other in second)
            {
                if (one.Conflicts(other))
                {
                    return true;
                }
            }
        }

        return false;
    }
}
