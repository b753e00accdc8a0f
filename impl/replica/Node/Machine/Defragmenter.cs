using Vigil.Raft;
using Vigil.Storage;

namespace Vigil.Server.Node.Machine;

/// <summary>Removes all compacted values from this member's disk. Used by the node's loop only.</summary>
/// <remarks>
/// It has every segment with garbage compacted, and begins a new file of the log. A snapshot beyond both makes the old
/// files unused. Requests that arrive meanwhile wait for the next round.
/// </remarks>
internal sealed class Defragmenter(RaftNode raft, ReplicatedState machine, LogStore storage, SnapshotSaver snapshots)
{
    private readonly List<DefragmentCall> _waiting = [];
    private readonly List<DefragmentCall> _served = [];
    private Stage _stage;

    /// <summary>The last entry that may be in the old files of the log.</summary>
    private long _cut;

    /// <summary>The last file of values that may have garbage.</summary>
    private long _lastFile;

    private enum Stage
    {
        Idle,
        Compacting,
        Saving,
        Deleting,
    }

    /// <summary>Whether <see cref="AdvanceAsync"/> has something to do.</summary>
    public bool IsActive => _stage != Stage.Idle || _waiting.Count > 0;

    public void Add(DefragmentCall call)
    {
        _waiting.RemoveAll(static earlier => earlier.Task.IsCompleted);
        _waiting.Add(call);
    }

    /// <summary>Takes the next step, if the one before has ended.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public async ValueTask AdvanceAsync()
    {
        switch (_stage)
        {
            // A new leader may have replaced entries before the cut with fewer.
            case Stage.Idle:
            case Stage.Compacting when raft.Log.Last < _cut:
                _served.AddRange(_waiting);
                _waiting.Clear();
                machine.Store.Segments.MarkGarbage();
                await storage.CutAsync();
                (_stage, _cut) = (snapshots.Latest is null ? Stage.Deleting : Stage.Compacting, raft.Log.Last);
                break;
            case Stage.Compacting when machine.Applied >= _cut && !machine.Store.Segments.HasMarked:
                if (!snapshots.IsSaving)
                {
                    snapshots.SaveAndCut();
                    _stage = Stage.Saving;
                }

                break;
            case Stage.Saving when snapshots is { CutsLog: false, IsSaving: false }:
                (_stage, _lastFile) = (Stage.Deleting, storage.Values.Last);
                break;
            case Stage.Deleting when !storage.Values.HasUnused(snapshots.Manifest, _lastFile):
                _served.ForEach(static call => call.TrySetResult(true));
                _served.Clear();
                _stage = Stage.Idle;
                break;
            default:
                break;
        }
    }
}
