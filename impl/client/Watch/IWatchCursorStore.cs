namespace Vigil.Client;

/// <summary>Defines methods that save and load the positions of watches by name.</summary>
/// <remarks>
/// Only one watch at a time may use a given name. Store the text of <see cref="WatchPosition.ToString"/>, and read it
/// with <see cref="WatchPosition.Parse"/>.
/// </remarks>
public interface IWatchCursorStore
{
    /// <summary>Loads the position that is saved under a name.</summary>
    /// <returns>The position, or <see langword="null"/> if no position is saved under the name.</returns>
    /// <exception cref="InvalidDataException">The saved position is corrupt.</exception>
    ValueTask<WatchPosition?> LoadAsync(string name, CancellationToken cancellationToken);

    /// <summary>Saves a position durably. After the operation completes, the position survives a crash.</summary>
    ValueTask SaveAsync(string name, WatchPosition position, CancellationToken cancellationToken);
}
