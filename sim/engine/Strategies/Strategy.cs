namespace Vigil.Sim.Strategies;

/// <summary>Specifies how a search makes its choices, such as which step runs next.</summary>
public enum Strategy
{
    /// <summary>A random walk: all options of each choice are equally likely.</summary>
    Random,

    /// <summary>Coyote schedules the processes at random.</summary>
    CoyoteRandom,

    /// <summary>
    /// Coyote schedules the processes with Q-learning, which prefers choices that led to rare states.
    /// </summary>
    CoyoteQLearning,

    /// <summary>
    /// Probabilistic concurrency testing (PCT) for bugs of depth 2. Logical threads run by priority, with one priority
    /// change in each execution.
    /// </summary>
    Pct2,

    /// <summary>Probabilistic concurrency testing (PCT) for bugs of depth 3.</summary>
    Pct3,

    /// <summary><see cref="Pct3"/> followed by a random walk, so that no logical thread starves.</summary>
    FairPct3,

    /// <summary>
    /// Partial-order sampling (POS). Each step has a random priority, and gets a new priority after a conflict.
    /// </summary>
    Pos,

    /// <summary>A uniform random walk (URW): all interleavings are about equally likely.</summary>
    Urw,

    /// <summary>
    /// A selectively uniform random walk (SURW): all interleavings of the steps that access one shared object are about
    /// equally likely. The object varies between executions.
    /// </summary>
    Surw,

    /// <summary>
    /// Delay bounding. Logical threads run one after another, except at two points where the next thread is delayed.
    /// </summary>
    Delay2,

    /// <summary>Q-learning. A choice that was often made in a state becomes less likely in that state.</summary>
    QLearning,

    /// <summary>Repeats the choices of executions that showed new behavior, with a few choices changed.</summary>
    Mutation,

    /// <summary>A mix of Vigil's own strategies. Strategies that find more new behavior run more often.</summary>
    Portfolio,

    /// <summary>Coyote schedules the processes by priority, with a few priority changes (PCT).</summary>
    CoyotePct,

    /// <summary><see cref="CoyotePct"/> followed by random choices, so that no process starves.</summary>
    CoyoteFairPct,

    /// <summary>Coyote runs the processes one after another, except at a few points where one is delayed.</summary>
    CoyoteDelayBounding,
}
