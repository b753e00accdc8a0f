namespace Vigil.Tests.Impl.Storage.Disk;

/// <summary>A file system in an image file, mounted for as long as this process lives.</summary>
internal sealed class MountedImage
{
    private const long ImageBytes = 32 << 20;

    private readonly string _image;

    private MountedImage(string image)
    {
        _image = image;
        Path = Directory.CreateDirectory($"{image}.mount").FullName;
        DiskProcess.Run("mount", "-o", "loop", image, Path);
    }

    /// <summary>The mount point.</summary>
    public string Path { get; }

    /// <summary>Creates an empty file system.</summary>
    public static MountedImage Create(string folder)
    {
        var image = System.IO.Path.Combine(folder, "image");
        using (var file = File.Create(image))
        {
            file.SetLength(ImageBytes);
        }

        DiskProcess.Run("mkfs.ext4", "-q", image);
        return new MountedImage(image);
    }

    /// <summary>
    /// Mounts what the device has at this moment, as after a power failure: nothing that is only in memory.
    /// </summary>
    public MountedImage Crash()
    {
        File.Copy(_image, $"{_image}.crashed");
        return new MountedImage($"{_image}.crashed");
    }
}
