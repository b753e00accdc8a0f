using System.ComponentModel;

namespace Vigil.Sim.Network;

/// <summary>
/// Keeps code that uses this namespace compiling. Use <c>Vigil.Sim.Engine.Network.LinkOptions</c> instead.
/// </summary>
[Obsolete("Use LinkOptions of the namespace Vigil.Sim.Engine.Network, which has the same members.")]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LinkOptions : Engine.Network.LinkOptions;
