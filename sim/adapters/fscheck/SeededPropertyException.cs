namespace Vigil.Sim.FsCheck;

/// <summary>Passes the report of a failed property to xunit.</summary>
internal sealed class SeededPropertyException(string report) : Exception(report);
