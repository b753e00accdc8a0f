using Vigil.Seams;

namespace Vigil.Storage;

/// <summary>Creates files atomically: writes them under a temporary name, syncs them, and renames them.</summary>
internal sealed class AtomicFileWriter(IDisk disk, StorageOptions options)
{
    private int _number;

    /// <summary>Writes a file. When this returns, the file and its name are durable.</summary>
    /// <param name="name">The file's name.</param>
    /// <param name="parts">The file's content; each part is consumed before the next one is requested.</param>
    /// <exception cref="IOException">The disk failed. Either the old file or the complete new one exists.</exception>
    public async ValueTask WriteAsync(string name, params IEnumerable<ReadOnlyMemory<byte>> parts)
    {
        var temporary = FileNames.Temporary(name, Interlocked.Increment(ref _number));
        try
        {
            using var file = await disk.OpenAsync(temporary, create: true);
            var (offset, synced) = (0L, 0L);
            foreach (var part in parts)
            {
                await file.WriteAsync(offset, part);
                offset += part.Length;
                if (offset - synced >= options.Scale.SyncEvery)
                {
                    await SyncAsync(file);
                    synced = offset;
                }
            }

            await SyncAsync(file);
        }
        catch (IOException e) when (options.Survives(e))
        {
            await disk.DeleteAsync(temporary);
            throw;
        }

        await disk.RenameAsync(temporary, name);
        await SyncNamesAsync();
    }

    /// <summary>
    /// Must precede the rename: if a name becomes durable before its content, the file may contain anything after a
    /// crash.
    /// </summary>
    private ValueTask SyncAsync(IDiskFile file) => file.SyncAsync();

    /// <summary>Makes all previous creations, renamings and deletions durable.</summary>
    public ValueTask SyncNamesAsync() => disk.SyncAsync();
}
