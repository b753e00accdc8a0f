using Vigil.Sim.Engine;

namespace Vigil.Sim.ModelChecker;

/// <summary>The bounds of a state search. The search takes all actions within the bounds in every order.</summary>
internal interface IStateScope
{
    /// <summary>The name in commands and schedule files.</summary>
    string Name { get; }

    /// <summary>The bounds in words.</summary>
    string Bounds { get; }

    /// <summary>Creates the state space, without any visited state.</summary>
    StateSpace CreateSpace();
}
