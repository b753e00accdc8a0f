namespace Vigil.Seams;

/// <summary>Marks the synchronization context of a simulation or an audit, which code must not leave.</summary>
internal interface IControlledContext
{
    /// <summary>The seams of the code that runs in this context; null if that code uses the real ones.</summary>
    IProcessSeams? Seams => null;
}
