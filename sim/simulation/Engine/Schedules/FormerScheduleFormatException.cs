using System.ComponentModel;

namespace Vigil.Sim.Failures;

/// <summary>
/// The exception by the namespace that it had before, for programs that catch it. Use
/// <see cref="Engine.Schedules.ScheduleFormatException"/>.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public class ScheduleFormatException(string message) : Exception(message);
