namespace Vigil.Sim.Engine;

/// <summary>Makes every decision of an execution. A search strategy is a chooser, and so is a replay.</summary>
/// <remarks>
/// An execution is a pure function of the build, its configuration and its chooser's answers. A chooser is called
/// from one thread at a time, and never with a bound below 2. By convention 0 is the simplest value: the step that has
/// been enabled longest, the shortest latency, no fault.
/// </remarks>
internal interface IChooser
{
    /// <summary>Chooses a number in [0, <paramref name="bound"/>).</summary>
    /// <param name="kind">What is decided.</param>
    /// <param name="site">Where it is decided, as <c>area.what</c>.</param>
    /// <param name="bound">The number of possible values; at least 2.</param>
    int Choose(ChoiceKind kind, string site, int bound);

    /// <summary>Chooses the next step, by its index.</summary>
    /// <param name="enabled">At least two steps, the longest enabled first. Valid only during the call.</param>
    int ChooseStep(ReadOnlySpan<Step> enabled) => Choose(ChoiceKind.Step, "step", enabled.Length);

    /// <summary>Whether the rest of the execution is of no interest, so that it ends after the current step.</summary>
    bool HasEnded => false;

    /// <summary>Called after each step, even if there was no choice.</summary>
    /// <param name="step">The step.</param>
    /// <param name="touched">Everything that it touched. Valid only during the call.</param>
    void Taken(Step step, IReadOnlyList<Footprint> touched)
    {
    }

    /// <summary>
    /// Called for an enabled step that will never run: the execution is over, or the current step has done its work.
    /// What it would have touched is not known.
    /// </summary>
    void Left(Step step)
    {
    }
}
