namespace Vigil.Sim.Engine;

/// <summary>Identifies one direction of the network by process names.</summary>
/// <param name="From">The sender.</param>
/// <param name="To">The receiver.</param>
internal readonly record struct Route(string From, string To)
{
    /// <summary>Returns the routes from a process to each of the others.</summary>
    public static Route[] Outbound(string process, params IEnumerable<string> others) =>
        [.. others.Select(other => new Route(process, other))];

    /// <summary>Returns the routes to a process from each of the others.</summary>
    public static Route[] Inbound(string process, params IEnumerable<string> others) =>
        [.. others.Select(other => new Route(other, process))];

    /// <summary>Returns both directions between a process and each of the others.</summary>
    public static Route[] Between(string process, params IEnumerable<string> others) =>
        [.. others.SelectMany(other => new Route[] { new(process, other), new(other, process) })];
}
