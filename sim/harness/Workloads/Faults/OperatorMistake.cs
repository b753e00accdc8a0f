namespace Vigil.Sim.Harness;

/// <summary>A membership change that an operator requests at the wrong time: while a member is lost.</summary>
internal enum OperatorMistake
{
    /// <summary>No change is requested.</summary>
    None,

    /// <summary>The lost member's replacement is added before the lost one is removed, and has not started.</summary>
    AddsFirst,

    /// <summary>A member that works is removed.</summary>
    RemovesLive,

    /// <summary>A learner that had caught up, and is lost as well, is promoted.</summary>
    PromotesLost,
}
