using System.ComponentModel;

namespace Vigil.Sim.Failures;

/// <summary>
/// Keeps code that catches the exception by this namespace working. Use
/// <see cref="Engine.Schedules.ScheduleFormatException"/> instead.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public class ScheduleFormatException(string message) : Exception(message);
