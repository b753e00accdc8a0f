using Vigil.Raft;
using Vigil.Seams;
using Vigil.Sim.Harness;
using Vigil.Storage;

namespace Vigil.Sim.Suites;

/// <summary>What <see cref="LogDump"/> lists for a directory, which must match what a start would recover.</summary>
internal sealed class LogListing
{
    private readonly List<LogFrame> _frames = [];
    private IReadOnlyList<string> _names = [];

    /// <summary>Reads the directory without modifying it.</summary>
    public static async ValueTask<LogListing> ReadAsync(IDisk disk)
    {
        var listing = new LogListing();
        await LogDump.ReadAsync(disk, listing._frames.Add);
        listing._names = await disk.ListAsync();
        listing.CheckDamage();
        return listing;
    }

    /// <summary>Whether the listing reports damaged or missing files.</summary>
    public bool ShowsDamage => _frames.Exists(frame => frame.Kind == LogFrameKind.Damage);

    /// <summary>Checks that damage has a reason, and that files reported missing are.</summary>
    private void CheckDamage()
    {
        foreach (var frame in _frames.Where(frame => frame.Kind == LogFrameKind.Damage))
        {
            if (string.IsNullOrEmpty(frame.Text))
            {
                throw new BrokenException($"{frame.File} is listed as damaged, without a reason");
            }

            if (frame.Text == "it is missing" && _names.Contains(frame.File))
            {
                throw new BrokenException($"{frame.File} is listed as missing, but exists");
            }
        }
    }

    /// <summary>The difference between the listing and the recovered state; null when there is none.</summary>
    /// <param name="found">The recovered state.</param>
    /// <param name="isDamaged">Whether there was ever any damage. If not, none may be reported.</param>
    public string? Difference(Recovered found, bool isDamaged)
    {
        var hard = default(HardState);
        var log = new List<(long Index, long Term, long Bytes)>();
        long? unfinished = null;
        var hasDamage = false;
        foreach (var frame in _frames)
        {
            switch (frame.Kind)
            {
                case LogFrameKind.Segment:
                    (hard, unfinished) = (frame.HardState ?? hard, null);
                    if (frame.Text.EndsWith("the log begins here", StringComparison.Ordinal))
                    {
                        log.Clear();
                        hasDamage = false;
                    }

                    break;
                case LogFrameKind.HardState when unfinished is null:
                    hard = frame.HardState ?? hard;
                    break;
                case LogFrameKind.Entry when unfinished is null:
                    log.RemoveAll(entry => entry.Index >= frame.Index);
                    log.Add((frame.Index, frame.Term, frame.Bytes));
                    break;
                case LogFrameKind.Unfinished:
                    unfinished ??= frame.Bytes;
                    break;
                case LogFrameKind.Damage:
                    hasDamage = true;
                    break;
            }
        }

        return hard != found.HardState ? $"{found.HardState} is recovered, but {hard} is listed"
            : !log.SequenceEqual(found.Entries.Select(entry => (entry.Index, entry.Term, (long)entry.Data.Length)))
                ? "the recovered entries differ from the listed entries"
            : unfinished is null != (found.CutBytes == 0) || unfinished > found.CutBytes
                ? $"{found.CutBytes} bytes are truncated, but {unfinished} are listed as unfinished"
            : hasDamage && !isDamaged ? "intact data is listed as damaged"
            : _frames.Exists(frame => frame.Kind != LogFrameKind.Damage && !_names.Contains(frame.File))
                ? "a listed file does not exist"
            : _frames.Zip(_frames.Skip(1)).Any(pair => pair.First.Kind == LogFrameKind.Unfinished
                && pair.First.File == pair.Second.File && pair.First.Offset + pair.First.Bytes > pair.Second.Offset)
                ? "data that is listed as unfinished overlaps a readable batch"
            : found.Snapshot is { } snapshot && !_frames.Exists(frame => frame is { Kind: LogFrameKind.Snapshot }
                && (frame.Index, frame.Term, frame.Bytes) == (snapshot.Index, snapshot.Term, snapshot.Data.Length))
                ? $"{snapshot} is recovered but not listed"
            : null;
    }
}
