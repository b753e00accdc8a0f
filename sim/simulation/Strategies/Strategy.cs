namespace Vigil.Sim.Strategies;

/// <summary>The strategy that makes the choices of a search.</summary>
public enum Strategy
{
    /// <summary>A random walk, in which all values are equally likely.</summary>
    Random,

    /// <summary>Coyote schedules the processes, at random.</summary>
    CoyoteRandom,

    /// <summary>Coyote schedules the processes by Q-learning, which prefers what led to rare states.</summary>
    CoyoteQLearning,

    /// <summary>PCT for bugs of depth 2: lanes run by priority, with one change of priority.</summary>
    Pct2,

    /// <summary>PCT for bugs of depth 3.</summary>
    Pct3,

    /// <summary>PCT for bugs of depth 3 that turns into a random walk, so that no lane starves.</summary>
    FairPct3,

    /// <summary>
    /// Partial-order sampling: each step has a random priority, and a new one after a conflict.
    /// </summary>
    Pos,

    /// <summary>All interleavings are about equally likely.</summary>
    Urw,

    /// <summary>The same for the steps that touch one shared object, another one in each execution.</summary>
    Surw,

    /// <summary>
    /// Lanes run one after another, except at two points where the one whose turn it is waits.
    /// </summary>
    Delay2,

    /// <summary>Choices that were often made in a state become less likely there.</summary>
    QLearning,

    /// <summary>The choices of executions that showed something new, changed in a few places.</summary>
    Mutation,

    /// <summary>All of Vigil's own; those that show more new behavior run more often.</summary>
    Portfolio,

    /// <summary>Coyote schedules the processes by priority, with a few changes of priority.</summary>
    CoyotePct,

    /// <summary>The same, but Coyote turns to random choices, so that no process starves.</summary>
    CoyoteFairPct,

    /// <summary>Coyote runs the processes one after another, except at a few points where one is delayed.</summary>
    CoyoteDelayBounding,
}
