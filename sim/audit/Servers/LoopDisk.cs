using CliWrap;
using CliWrap.Buffered;

namespace Vigil.Sim.Audit;

/// <summary>
/// A member's own file system in an image file. Freezing it blocks all writes, as on a disk that hangs.
/// </summary>
/// <remarks>Requires root, <c>mkfs.ext4</c>, <c>mount</c> and <c>fsfreeze</c>.</remarks>
internal sealed class LoopDisk : IAsyncDisposable
{
    /// <summary>The size of the image, which is sparse and only uses the space that is written.</summary>
    private const long ImageBytes = 1L << 30;

    private readonly string _directory;
    private bool _isFrozen;

    /// <summary>
    /// The latest freezing or thawing. It runs on the pool, so that it also ends after its round was stopped.
    /// </summary>
    private Task _change = Task.CompletedTask;

    private LoopDisk(string directory)
    {
        _directory = directory;
    }

    /// <summary>Creates and mounts a file system.</summary>
    /// <exception cref="AuditException">It can't be created; the message says why.</exception>
    public static async Task<LoopDisk> MountAsync(string directory)
    {
        Directory.CreateDirectory(directory);
        var image = directory + ".img";
        await using (var file = File.Create(image))
        {
            file.SetLength(ImageBytes);
        }

        await RunAsync("mkfs.ext4", "-q", image);
        await RunAsync("mount", "-o", "loop", image, directory);
        return new LoopDisk(directory);
    }

    /// <summary>Blocks all writes until <see cref="ThawAsync"/>.</summary>
    public Task FreezeAsync()
    {
        _isFrozen = true;
        return ChangeAsync("-f");
    }

    /// <summary>Continues the blocked writes.</summary>
    public Task ThawAsync()
    {
        var wasFrozen = _isFrozen;
        _isFrozen = false;
        return wasFrozen ? ChangeAsync("-u") : Task.WhenAny(_change);
    }

    /// <summary>Thaws and unmounts the file system.</summary>
    public async ValueTask DisposeAsync()
    {
        await ThawAsync();
        await RunAsync("umount", "-l", _directory);
    }

    private Task ChangeAsync(string flag)
    {
        // Whoever began the earlier change is told if it fails.
        var earlier = Task.WhenAny(_change);
        return _change = Task.Run(async () =>
        {
            await earlier;
            await RunAsync("fsfreeze", flag, _directory);
        });
    }

    private static async Task RunAsync(string program, params string[] arguments)
    {
        try
        {
            var result = await new Command(program).WithArguments(arguments)
                .WithValidation(CommandResultValidation.None).ExecuteBufferedAsync();
            if (!result.IsSuccess)
            {
                throw new AuditException($"A disk that can be frozen can't be created. {program} reported: "
                    + $"{result.StandardError.Trim()}. Run as root where loop devices can be mounted, or omit "
                    + "FreezeDisk.");
            }
        }
        catch (System.ComponentModel.Win32Exception missing)
        {
            throw new AuditException($"A disk that can be frozen can't be created without {program}: install it, "
                + "or omit FreezeDisk.", missing);
        }
    }
}
