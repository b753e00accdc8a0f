namespace Vigil.Sim.Engine;

/// <summary>An object that a number describes. Only that number is hashed.</summary>
internal interface IInterned
{
    /// <summary>Distinguishes the object from the other objects of its type in the same search.</summary>
    long Number { get; }
}

/// <summary>An object that is the same in all states of a search, and therefore isn't hashed.</summary>
internal interface IConstant;
