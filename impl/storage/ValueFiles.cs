using Vigil.Core;
using Vigil.Seams;

namespace Vigil.Storage;

/// <summary>
/// The files of values in a member's directory, all open. A file is written once, belongs to the store when a saved
/// manifest names it, and is deleted when neither the latest manifest nor a reader needs it. Thread-safe.
/// </summary>
internal sealed class ValueFiles(IDisk disk, AtomicFileWriter atomicWriter) : IDisposable
{
    /// <summary>The calls of <see cref="TakeUnused"/> after which a file without readers is returned.</summary>
    public const int DeletionSteps = 3;

    /// <summary>Guards the fields below; no other lock is taken while it is held.</summary>
    private readonly object _gate = new();
    private readonly SortedDictionary<long, ValueFile> _files = [];

    /// <summary>The numbers of the files that are being written.</summary>
    private readonly List<long> _writing = [];
    private long _last;

    /// <summary>The files that were closed, and are not deleted yet.</summary>
    private int _closed;

    /// <summary>Completes when nothing is being written; null until <see cref="StopAsync"/>.</summary>
    private TaskCompletionSource? _stopped;

    /// <summary>Called from any thread when a file is damaged or can't be written; null for no callback.</summary>
    public Action<Exception>? OnFailure { get; set; }

    /// <summary>The highest number of a file so far.</summary>
    public long Last
    {
        get
        {
            lock (_gate)
            {
                return _last;
            }
        }
    }

    /// <summary>The disk whose reserve is restored when files are deleted; null for none.</summary>
    public DiskSpace? Space { get; init; }

    /// <summary>Whether files from <see cref="TakeUnused"/> are still on the disk.</summary>
    public bool IsDeleting => Volatile.Read(ref _closed) > 0;

    /// <summary>Whether a file up to a number is still on the disk, though the manifest does not name it.</summary>
    public bool HasUnused(Manifest latest, long last)
    {
        var named = latest.Segments.Select(static state => state.Segment.Number).ToHashSet();
        lock (_gate)
        {
            return _closed > 0 || _files.Keys.Concat(_writing).Any(number => number <= last && !named.Contains(number));
        }
    }

    /// <summary>Whether the manifest names every open file. It must not name a file twice.</summary>
    public bool AreAllNamed(Manifest latest)
    {
        lock (_gate)
        {
            return latest.Segments.Count(state => _files.ContainsKey(state.Segment.Number)) == _files.Count;
        }
    }

    /// <summary>The numbers of the files that the manifest does not name, and that are not retired yet.</summary>
    public HashSet<long> FindUnnamed(Manifest latest)
    {
        lock (_gate)
        {
            var files = _files.Values.Where(static file => file.Stage != DeletionStage.Retired)
                .Select(static file => file.Number);
            return [.. files.Except(latest.Segments.Select(static state => state.Segment.Number))];
        }
    }

    /// <summary>Opens the files that a start has found, in ascending order.</summary>
    public async ValueTask OpenAsync(IEnumerable<long> numbers)
    {
        foreach (var number in numbers)
        {
            await OpenAsync(_last = number);
        }
    }

    /// <summary>Gives the segments of a manifest that was read from the disk their files.</summary>
    /// <exception cref="StorageException">A file is missing, or has another length.</exception>
    public void Attach(Manifest manifest)
    {
        foreach (var (segment, _, _) in manifest.Segments.Where(static state => !state.Segment.IsInMemory))
        {
            var file = Find(segment.Number)
                ?? throw Refusals.Missing(disk, $"{FileNames.Values(segment.Number)} is missing");
            var written = segment.Bytes + ValueFile.SumBytes;
            segment.Attach(file.Length == written ? file : throw file.Damaged(
                Math.Min(file.Length, written), $"it has {file.Length} bytes, and was written with {written}"));
        }
    }

    /// <summary>Writes sealed segments to durable files, and releases their memory.</summary>
    /// <remarks>The caller holds a pin until a manifest that names them is the latest, or will never be.</remarks>
    /// <exception cref="IOException">The disk failed.</exception>
    /// <exception cref="OperationCanceledException">The member is stopping.</exception>
    public ValueTask FlushAsync(params IEnumerable<ValueSegment> segments) => FlushAsync(segments, reports: true);

    /// <summary>Flushes segments, and chooses whether a failure is also reported to <see cref="OnFailure"/>.</summary>
    public async ValueTask FlushAsync(IEnumerable<ValueSegment> segments, bool reports)
    {
        foreach (var segment in segments)
        {
            var number = BeginWrite();
            try
            {
                await atomicWriter.WriteAsync(FileNames.Values(number), Checksum.Append(segment.Parts));
                segment.Attach(await OpenAsync(number));
            }
            catch (IOException e) when (reports)
            {
                OnFailure?.Invoke(e);
                throw;
            }
            finally
            {
                EndWrite(number);
            }
        }
    }

    /// <summary>Closes the files that nobody needs any more, and returns their names for deletion.</summary>
    /// <param name="latest">The latest manifest, which is durable.</param>
    /// <param name="pins">The pins of readers, and of those who flush.</param>
    /// <remarks>Each call moves a file on by at most one <see cref="DeletionStage"/>.</remarks>
    public IReadOnlyList<string> TakeUnused(Manifest latest, ReadPins pins)
    {
        var (oldest, next) = pins.Numbers;
        var named = latest.Segments.Select(static state => state.Segment.Number).ToHashSet();
        var (kept, unused, obsolete) = (pins.FindKeptFiles(), new List<ValueFile>(), new HashSet<long>());
        lock (_gate)
        {
            foreach (var file in _files.Values.Where(file => !named.Contains(file.Number)))
            {
                var isPinned = oldest < file.PinnedBelow;
                switch (file.Stage)
                {
                    case DeletionStage.InUse:
                        (file.Stage, file.PinnedBelow) = (DeletionStage.Unnamed, next);
                        break;
                    case DeletionStage.Unnamed when !isPinned:
                        (file.Stage, file.PinnedBelow) = (DeletionStage.Retired, next);
                        break;
                    case DeletionStage.Unnamed or DeletionStage.Retired when kept.Contains(file.Number):
                        obsolete.Add(file.Number);
                        break;
                    case DeletionStage.Retired when !isPinned:
                        unused.Add(file);
                        break;
                }
            }

            unused.ForEach(file => _files.Remove(file.Number));
            _closed += unused.Count;
        }

        pins.ReportObsolete(obsolete);
        unused.ForEach(static file => file.Dispose());
        return [.. unused.Select(static file => file.Name)];
    }

    /// <summary>Deletes files. If a crash brings some of them back, they are found unused again.</summary>
    /// <remarks>A failure is reported to <see cref="OnFailure"/>.</remarks>
    public async Task DeleteAsync(IEnumerable<string> names)
    {
        try
        {
            foreach (var name in names)
            {
                await disk.DeleteAsync(name);
                lock (_gate)
                {
                    _closed--;
                }
            }

            await (Space?.RestoreAsync() ?? ValueTask.CompletedTask);
        }
        catch (IOException e) when (OnFailure is { } report)
        {
            report(e);
        }
    }

    /// <summary>Refuses further flushes, and completes when those under way have ended.</summary>
    public Task StopAsync()
    {
        lock (_gate)
        {
            _stopped ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return _writing.Count == 0 ? Task.CompletedTask : _stopped.Task;
        }
    }

    /// <summary>Closes the files; reading them fails from now on.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            foreach (var file in _files.Values)
            {
                file.Dispose();
            }
        }
    }

    private ValueFile? Find(long number)
    {
        lock (_gate)
        {
            return _files.GetValueOrDefault(number);
        }
    }

    private async ValueTask<ValueFile> OpenAsync(long number)
    {
        var opened = await disk.OpenAsync(FileNames.Values(number), create: false);
        var file = new ValueFile(disk, opened, number, failure => OnFailure?.Invoke(failure));
        lock (_gate)
        {
            _files.Add(number, file);
        }

        return file;
    }

    private long BeginWrite()
    {
        lock (_gate)
        {
            var number = _stopped is null
                ? ++_last
                : throw new OperationCanceledException($"{disk.Name} is being closed.");
            _writing.Add(number);
            return number;
        }
    }

    private void EndWrite(long number)
    {
        TaskCompletionSource? stopped;
        lock (_gate)
        {
            _writing.Remove(number);
            stopped = _writing.Count == 0 ? _stopped : null;
        }

        stopped?.TrySetResult();
    }
}
