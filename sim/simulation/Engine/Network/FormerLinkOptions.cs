using System.ComponentModel;

namespace Vigil.Sim.Network;

/// <summary>The options by the namespace that they had before.</summary>
[Obsolete("Use LinkOptions of the namespace Vigil.Sim.Engine.Network, which has the same members.")]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LinkOptions : Engine.Network.LinkOptions;
