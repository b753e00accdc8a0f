using System.Globalization;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>A kind of call before which a fault can begin: what one machine does to one peer, file or table.</summary>
/// <param name="Disturbance">The number of the call of <c>Disturb</c>, from 1.</param>
/// <param name="Hash">Identifies the machine, the operation and its object.</param>
internal readonly record struct CallSite(int Disturbance, ulong Hash);

/// <summary>One call of a fault-free execution.</summary>
/// <param name="Site">The kind of the call.</param>
/// <param name="Occurrence">The number of the call among the calls of its site, from 1.</param>
internal sealed record InjectionPoint(CallSite Site, int Occurrence)
{
    private const string Prefix = "fault.point.";

    /// <summary>The choice that stores this point in a schedule.</summary>
    public Choice ToChoice() => new(
        ChoiceKind.Fault,
        string.Create(CultureInfo.InvariantCulture, $"{Prefix}{Site.Disturbance}.{Site.Hash}.{Occurrence}"),
        Bound: 2,
        Value: 1);

    /// <summary>Finds the point at which an execution aimed its fault; null for none.</summary>
    public static InjectionPoint? In(IEnumerable<string> choiceSites) =>
        choiceSites.FirstOrDefault(static site => site.StartsWith(Prefix, StringComparison.Ordinal))?.Split('.')
            is [_, _, var disturbance, var hash, var occurrence]
        && int.TryParse(disturbance, CultureInfo.InvariantCulture, out var number)
        && ulong.TryParse(hash, CultureInfo.InvariantCulture, out var site)
        && int.TryParse(occurrence, CultureInfo.InvariantCulture, out var count)
            ? new InjectionPoint(new CallSite(number, site), count)
            : null;
}
