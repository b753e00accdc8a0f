namespace Vigil.Sim.Engine.Schedules;

/// <summary>
/// The exception that is thrown when this build cannot read a schedule file. The message gives the reason.
/// </summary>
public sealed class ScheduleFormatException(string message) : Exception(message);
