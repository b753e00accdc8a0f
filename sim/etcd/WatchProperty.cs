using Vigil.Api;

namespace Vigil.Sim.Etcd;

/// <summary>Represents your own property of a watch, for searches of executions and for searches of states.</summary>
/// <param name="Name">The name that reports show.</param>
/// <param name="Holds">
/// Returns whether the property holds for the first request of a watch and for its responses so far. The responses are
/// those with events or progress, across reconnects. The check calls this function after each of them.
/// </param>
public sealed record WatchProperty(string Name, Func<WatchCreateRequest, IReadOnlyList<WatchResponse>, bool> Holds);
