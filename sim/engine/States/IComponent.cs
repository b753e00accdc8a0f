namespace Vigil.Sim.Engine;

/// <summary>A part of a system that has its own states, and runs real code to get from one state to the next.</summary>
internal interface IComponent
{
    /// <summary>The number of distinct pairs of a state and an input that have run.</summary>
    int Steps { get; }

    /// <summary>Repeats steps from a second path to their state. The outputs and the next state must match.</summary>
    /// <param name="maxSteps">The maximum number of steps, which are spread evenly over all steps.</param>
    HashAudit Audit(int maxSteps);
}

/// <summary>The result of checking that states with the same hash behave in the same way.</summary>
/// <param name="Steps">The number of steps that were repeated.</param>
/// <param name="Mismatch">Describes the first step whose result differed; null if all results matched.</param>
internal readonly record struct HashAudit(int Steps, string? Mismatch)
{
    /// <summary>Audits several components.</summary>
    public static HashAudit Of(IEnumerable<IComponent> components, int maxStepsEach) => components
        .Select(component => component.Audit(maxStepsEach))
        .Aggregate(new HashAudit(), static (all, next) => new(all.Steps + next.Steps, all.Mismatch ?? next.Mismatch));
}
