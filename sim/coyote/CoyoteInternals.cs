using System.Reflection;
using Microsoft.Coyote;
using Microsoft.Coyote.Runtime;

namespace Vigil.Sim.Coyote;

/// <summary>The settings for which Coyote 1.7.11 has no public member.</summary>
internal static class CoyoteInternals
{
    private static readonly FieldInfo ImplicitHashing =
        Field(nameof(Configuration), "IsImplicitProgramStateHashingEnabled");

    private static readonly FieldInfo ExecutingOperation = Field("Runtime.CoyoteRuntime", "ExecutingOperation");
    private static readonly FieldInfo SyncEvent = Field("Runtime.ControlledOperation", "SyncEvent");

    /// <summary>Turns off Coyote's own state for Q-learning.</summary>
    /// <remarks>It includes hash codes of strings, so a seed would not repeat its search in another process.</remarks>
    public static void DisableImplicitStateHashing(Configuration configuration) =>
        ImplicitHashing.SetValue(configuration, false);

    /// <summary>Makes the calling operation sleep at once when it is paused.</summary>
    /// <remarks>
    /// By default it spins and yields first, and each yield on a busy machine gives a whole time slice away. The event
    /// can be replaced here, since only the operation that runs sets the events of others.
    /// </remarks>
    public static void WaitWithoutSpinning() =>
        SyncEvent.SetValue(ExecutingOperation.GetValue(null), new ManualResetEventSlim(false, spinCount: 0));

    private static FieldInfo Field(string type, string name) =>
        typeof(Operation).Assembly.GetType($"Microsoft.Coyote.{type}")
            ?.GetField(name, BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static)
        ?? throw new MissingFieldException($"This version of Coyote has no field {type}.{name}. Use Coyote 1.7.11.");
}
