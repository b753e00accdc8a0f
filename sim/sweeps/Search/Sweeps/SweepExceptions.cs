namespace Vigil.Sim.Sweeps;

/// <summary>A file is not a sweep file that this build can read. The message says why.</summary>
internal sealed class SweepFormatException(string message) : Exception(message);

/// <summary>The parts do not make up a sweep. The message says why.</summary>
internal sealed class SweepMergeException(string message) : Exception(message);
