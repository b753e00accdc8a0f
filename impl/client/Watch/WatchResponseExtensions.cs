using Vigil.Api;

namespace Vigil.Client;

/// <summary>Provides the properties that <see cref="VigilClient"/> adds to a <see cref="WatchResponse"/>.</summary>
public static class WatchResponseExtensions
{
    extension(WatchResponse response)
    {
        /// <summary>Gets the position from which a watch continues after this response.</summary>
        /// <remarks>To continue there, pass it as <see cref="ClientWatchOptions.StartPosition"/>.</remarks>
        /// <exception cref="InvalidOperationException">No watch of a client has delivered the response.</exception>
        public WatchPosition Position => response.ClientPosition as WatchPosition
            ?? throw new InvalidOperationException("Only a response that VigilClient has delivered has a position.");
    }
}
