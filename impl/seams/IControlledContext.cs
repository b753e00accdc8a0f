namespace Vigil.Seams;

/// <summary>Marks the synchronization context of a simulation or an audit, which code must not leave.</summary>
internal interface IControlledContext
{
}
