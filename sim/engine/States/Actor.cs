namespace Vigil.Sim.Engine;

/// <summary>Real code whose state is a function of its inputs so far. See <see cref="Component{I, O, V}"/>.</summary>
/// <typeparam name="TInput">An input.</typeparam>
/// <typeparam name="TOutput">An effect of an input on the rest of the system.</typeparam>
/// <typeparam name="TView">What the rest of the system needs to know about a state.</typeparam>
internal abstract class Actor<TInput, TOutput, TView>
{
    /// <summary>Receives the effects of the current input; null while earlier inputs are being repeated.</summary>
    public List<TOutput>? Outputs { get; set; }

    /// <summary>The object from which the whole state is reachable.</summary>
    public virtual object State => this;

    /// <summary>Processes an input.</summary>
    public abstract void Apply(TInput input);

    /// <summary>Checks and describes a new state. The actor is discarded afterward, so a check may change it.</summary>
    public abstract TView Inspect();
}
