using Vigil.Core;
using Vigil.Seams;

namespace Vigil.Storage;

/// <summary>An open file with the content of a <see cref="ValueSegment"/>, and then the checksum of that.</summary>
/// <remarks>
/// Values and the index are checked when they are read; the last checksum is for <see cref="LogDump"/>. Every failure
/// is a <see cref="StorageException"/>.
/// </remarks>
internal sealed class ValueFile(IDisk disk, IDiskFile file, long number, Action<Exception> onFailure)
    : IValueFile, IDisposable
{
    public const int SumBytes = 4;

    private volatile bool _isClosed;

    public long Number => number;

    public string Name => FileNames.Values(number);

    public long Length { get; } = file.Length;

    /// <summary>How far the file is on its way to deletion.</summary>
    public DeletionStage Stage { get; set; }

    /// <summary>The pins with lower numbers must be released before the file leaves its stage.</summary>
    public long PinnedBelow { get; set; }

    public void Read(long offset, Span<byte> buffer)
    {
        try
        {
            ObjectDisposedException.ThrowIf(_isClosed, this);
            if (file.Read(offset, buffer) is var read && read < buffer.Length)
            {
                throw Damaged(offset + read, "unexpected end of file");
            }
        }
        catch (IOException e)
        {
            throw Damaged(offset, e.Message.TrimEnd('.'));
        }
        catch (ObjectDisposedException e)
        {
            throw new StorageException($"{disk.Name}: {Name} is closed.", e);
        }
    }

    public Exception Damaged(long offset, string trouble, Bytes? key = null)
    {
        var damage = key is { } known
            ? Refusals.DamagedValue(disk, Name, offset, trouble, known.ToEscapedString())
            : Refusals.Damaged(disk, Name, offset, trouble);
        onFailure(damage);
        return damage;
    }

    public void Dispose()
    {
        _isClosed = true;
        file.Dispose();
    }
}
