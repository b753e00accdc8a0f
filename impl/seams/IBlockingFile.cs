namespace Vigil.Seams;

/// <summary>An <see cref="IDiskFile"/> whose sync occupies a thread, which can be the caller's own.</summary>
internal interface IBlockingFile
{
    /// <summary>Syncs like <see cref="IDiskFile.SyncAsync"/>, for a caller that has nothing to do meanwhile.</summary>
    ValueTask SyncInPlaceAsync();
}
