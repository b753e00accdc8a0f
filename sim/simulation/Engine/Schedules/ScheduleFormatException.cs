namespace Vigil.Sim.Engine.Schedules;

/// <summary>Thrown when this build can't read a schedule file. The message says why.</summary>
public sealed class ScheduleFormatException(string message) : Failures.ScheduleFormatException(message);
