using System.Diagnostics.Metrics;
using System.Diagnostics.Tracing;
using System.Reflection;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// The static lists and events of .NET that hosts register with. A host that is killed never leaves them, and would
/// keep its whole execution in memory.
/// </summary>
/// <remarks>Created before an execution.</remarks>
internal sealed class Registrations
{
    private const BindingFlags Private = BindingFlags.Instance | BindingFlags.Static | BindingFlags.NonPublic;

    private static readonly FieldInfo[] Events =
        [.. new[] { typeof(AppContext), typeof(AppDomain), typeof(TaskScheduler) }.SelectMany(EventsOf)];

    private readonly object?[] _handlers =
        Array.ConvertAll(Events, static one => one.GetValue(AppDomain.CurrentDomain));

    private readonly List<MeterListener> _listeners = Listeners;

    private static List<MeterListener> Listeners => ListOf<MeterListener>("s_allStartedListeners");

    /// <summary>Removes what the execution has added.</summary>
    public void Restore()
    {
        foreach (var (field, handlers) in Events.Zip(_handlers))
        {
            field.SetValue(AppDomain.CurrentDomain, handlers);
        }

        Listeners.Except(_listeners).ToList().ForEach(static listener => listener.Dispose());

        // The meters of a host have its factory as their scope.
        ListOf<Meter>("s_allMeters").ForEach(static meter => (meter.Scope as IMeterFactory)?.Dispose());

        // Each host's logging waits for a token of this source, which makes a new one when it has none.
        foreach (var source in EventSource.GetSources().Where(static one => one.Name == "Microsoft-Extensions-Logging"))
        {
            ThreadPoolInternals.RequireField(source.GetType(), "_cancellationTokenSource").SetValue(source, null);
        }
    }

    private static List<T> ListOf<T>(string field) =>
        [.. ThreadPoolInternals.RequireField(typeof(T), field).GetValue(null).Items().OfType<T>()];

    private static FieldInfo[] EventsOf(Type type) => Array.FindAll(type.GetFields(Private), IsEvent) is [_, ..] events
        ? events
        : throw new MissingFieldException($"{type.FullName} has no field of the type {nameof(EventHandler)}.");

    private static bool IsEvent(FieldInfo field) =>
        field.FieldType.Name.Contains(nameof(EventHandler), StringComparison.Ordinal);
}
