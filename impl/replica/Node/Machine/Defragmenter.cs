using Vigil.Raft;
using Vigil.Storage;

namespace Vigil.Replica;

/// <summary>Removes all compacted values from this member's disk. Used by the node's loop only.</summary>
/// <remarks>
/// It has every segment with garbage compacted, and begins a new file of the log. A snapshot beyond both makes the old
/// files unused. Requests that arrive meanwhile wait for the next round.
/// </remarks>
internal sealed class Defragmenter(
    RaftNode raft, ReplicatedState machine, LogStore storage, SnapshotSaver snapshots, Action wakeLoop)
{
    private readonly List<DefragmentCall> _waiting = [];
    private readonly List<DefragmentCall> _served = [];
    private Stage _stage;

    /// <summary>The last entry that may be in the old files of the log.</summary>
    private long _cut;

    /// <summary>The last file of values that may have garbage.</summary>
    private long _lastFile;

    /// <summary>Whether a request of this round needs all garbage removed.</summary>
    private bool _isThorough;

    /// <summary>Whether the disk had space for all work of this round.</summary>
    private bool _hasFit;

    private enum Stage
    {
        Idle,
        Compacting,
        Saving,
        Deleting,
    }

    /// <summary>Whether <see cref="AdvanceAsync"/> has something to do.</summary>
    public bool IsActive => _stage != Stage.Idle || _waiting.Count > 0;

    private bool IsDeleted =>
        _isThorough ? !storage.Values.HasUnused(snapshots.Manifest, _lastFile) : !storage.Values.IsDeleting;

    public void Add(DefragmentCall call)
    {
        _waiting.RemoveAll(static earlier => earlier.Task.IsCompleted);
        _waiting.Add(call);
    }

    /// <summary>Takes the next step, if the one before has ended.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public async ValueTask AdvanceAsync()
    {
        var before = _stage;
        switch (_stage)
        {
            // The room can't be measured while a snapshot is half written, or while unused files take some of it.
            case Stage.Idle when storage.Space is not null && (snapshots.IsSaving || BeginDeletion()):
                break;

            // A new leader may have replaced entries before the cut with fewer.
            case Stage.Idle:
            case Stage.Compacting when raft.Log.Last < _cut:
                if (TryBeginRound())
                {
                    await storage.CutAsync();
                    (_stage, _cut) = (snapshots.Latest is null ? Stage.Deleting : Stage.Compacting, raft.Log.Last);
                }

                break;
            case Stage.Compacting when machine.Applied >= _cut && !snapshots.IsSaving:
                _hasFit = !machine.Store.Segments.HasMarked;
                if (_hasFit || snapshots.IsOutOfSpace)
                {
                    snapshots.SaveAndCut();
                    _stage = Stage.Saving;
                }

                break;
            case Stage.Saving when snapshots is { CutsLog: false, IsSaving: false }:
                (_stage, _lastFile) = (Stage.Deleting, storage.Values.Last);
                break;
            case Stage.Saving when snapshots.IsOutOfSpace:
                (_stage, _hasFit, _isThorough) = (Stage.Deleting, false, false);
                break;
            case Stage.Deleting when IsDeleted:
                _served.ForEach(call => call.TrySetResult(_hasFit));
                _served.Clear();
                _stage = Stage.Idle;
                break;
            default:
                break;
        }

        // A write, an open or a close may be waiting for the space.
        if (_stage != before && storage.Space is not null)
        {
            wakeLoop();
        }
    }

    /// <summary>Starts to delete the unused files, and returns whether any are being deleted.</summary>
    private bool BeginDeletion()
    {
        snapshots.DeleteUnpinned();
        return storage.Values.IsDeleting;
    }

    /// <summary>Takes the waiting requests, and returns whether their round needs a snapshot.</summary>
    private bool TryBeginRound()
    {
        _served.AddRange(_waiting);
        _waiting.Clear();
        _isThorough = _served.Exists(static call => call.ToleratedLogBytes is null);
        _hasFit = snapshots.RoomBytes >= 0;
        var isNeeded = _isThorough || machine.Store.Segments.Backlog.HasGarbage || snapshots.HasDroppedFiles
            || storage.LogBytes > _served.Min(static call => call.ToleratedLogBytes);
        if (!isNeeded || !_hasFit)
        {
            snapshots.DeleteUnpinned();
            (_stage, _isThorough) = (Stage.Deleting, false);
            return false;
        }

        machine.Store.Segments.MarkGarbage(onlyWasteful: !_isThorough);
        return true;
    }
}
