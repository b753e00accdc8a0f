using FsCheck;
using FsCheck.Fluent;
using Vigil.Sim.Harness;

namespace Vigil.Properties.Support;

/// <summary>Generates single faults. Each starts some steps after the previous one, and lasts up to 40 s.</summary>
internal static class Faults
{
    /// <summary>The candidate victims. A <see cref="Case"/> spreads them evenly over up to three clients.</summary>
    private const int Victims = 6;

    private static readonly FaultOptions Timing = WorkloadProfiles.GapFreeWatches.Faults;

    /// <inheritdoc cref="FaultKind.Reset"/>
    public static Gen<FaultStep> Disconnect { get; } = Of(FaultKind.Reset, Timing);

    /// <inheritdoc cref="FaultKind.Partition"/>
    public static Gen<FaultStep> Partition { get; } = Of(FaultKind.Partition, Timing);

    /// <inheritdoc cref="FaultKind.BlockResponses"/>
    public static Gen<FaultStep> LostResponses { get; } = Of(FaultKind.BlockResponses, Timing);

    /// <inheritdoc cref="FaultKind.Pause"/>
    public static Gen<FaultStep> Pause { get; } = Of(FaultKind.Pause, Timing);

    /// <inheritdoc cref="FaultKind.Restart"/>
    public static Gen<FaultStep> Restart { get; } = Of(FaultKind.Restart, Timing);

    /// <inheritdoc cref="FaultKind.SilentRestart"/>
    public static Gen<FaultStep> SilentRestart { get; } = Of(FaultKind.SilentRestart, Timing);

    /// <summary>Makes faults brief, and leaves a watch the time to resume before each.</summary>
    public static Gen<FaultStep> Briefly(this Gen<FaultStep> faults) =>
        faults.SelectMany(static fault => Of(fault.Kind, WorkloadProfiles.Reconnects.Faults));

    private static Gen<FaultStep> Of(FaultKind kind, FaultOptions timing) =>
        Combinators.Drawn(random => timing.DrawOne(random, kind, Victims, members: 0));
}
