namespace Vigil.Sim.RaceFinder;

/// <summary>What an operation touches besides fields and what the hooks see.</summary>
internal enum Outside
{
    /// <summary>Nothing that threads share.</summary>
    Nothing,

    /// <summary>The state that .NET keeps of tasks, semaphores and cancellations, which counts as one object.</summary>
    Tasks,

    /// <summary>Anything, until the operation ends.</summary>
    Anything,

    /// <summary>Anything, and what it leaves behind may touch anything later.</summary>
    AnythingFromNowOn,
}
