using Vigil.Core;
using Vigil.Model;
using Vigil.Sim.Harness;
using static Vigil.Sim.Harness.Violations;

namespace Vigil.Sim.ModelChecker;

/// <summary>The real store and the reference model, which get the same writes and compactions.</summary>
internal sealed class ModeledStore
{
    /// <summary>A step that takes the store's lock this often is in an endless loop.</summary>
    private const int MaxLocksPerStep = 10_000;

    private int _locksInStep;

    /// <summary>Creates an empty store.</summary>
    /// <param name="options">The limits of the store.</param>
    /// <param name="empty">The root of the histories of the search.</param>
    public ModeledStore(StoreOptions options, ModelHistory empty)
    {
        Model = new ModelTimeline { History = empty };
        Real = new WatchableStore(options);
        Real.Lock.OnReleased = OnLockReleased;
    }

    /// <summary>The real store.</summary>
    public WatchableStore Real { get; }

    /// <summary>The writes and the compactions so far.</summary>
    public ModelTimeline Model { get; }

    /// <summary>A write that runs at the next release of the store's lock, as if on another thread.</summary>
    public WriteKind? PreemptingWrite { get; set; }

    /// <summary>Makes a write that changes a key.</summary>
    public void Write(WriteKind kind) => Model.History = Model.History.Write(kind, Real);

    /// <summary>Compacts at a revision that can be compacted.</summary>
    public void Compact(int revision)
    {
        Require(Real.Compact(revision).IsOk, Law.CompactionError, "The store rejects a valid compaction.");
        Model.Compact(revision);
    }

    /// <summary>Skips to a revision, as after a restore.</summary>
    public void Skip(long epoch, int first)
    {
        Real.BeginEpoch(epoch, first);
        Model.History = Model.History.SkipTo(first);
    }

    /// <summary>Creates a store that has the writes and the epochs up to a revision, and no compaction.</summary>
    public ModeledStore CopyAt(int revision)
    {
        var steps = Model.History.Lineage.Reverse().TakeWhile(step => step.Revision <= revision).ToList();
        var copy = new ModeledStore(Real.Options, steps[0]);
        foreach (var step in steps.Skip(1))
        {
            var epoch = Real.Timeline.Epochs.FirstOrDefault(epoch => epoch.First == step.Revision);
            if (epoch.Skips)
            {
                copy.Skip(epoch.Id, step.Revision);
                continue;
            }

            if (epoch != default)
            {
                copy.Real.BeginEpoch(epoch.Id);
            }

            copy.Write(step.Writes[^1].Kind);
        }

        return copy;
    }

    /// <summary>Replaces the content with a snapshot from a member that is ahead.</summary>
    public void Install(ModelHistory history, int compacted)
    {
        Model.History = history;
        Model.Compact(compacted);
        var leader = new WatchableStore(Real.Options);
        foreach (var (_, command) in history.Writes)
        {
            leader.Apply(command);
        }

        leader.Compact(compacted);
        Real.Install(Real.Build(SnapshotImport.Of(leader.ReadSnapshot().Value, Real.Scale)));
    }

    /// <summary>Checks the store's own statistics at the end of a step.</summary>
    /// <returns>The situations that the store's watchers have been in. They are not part of the state.</returns>
    public Situations EndStep()
    {
        var stats = Real.ReadStats();
        _locksInStep = 0;
        Require(stats.StarvedTotal == 0, Law.NotStarved, "A watch that reads history keeps another watch waiting.");
        Require(
            stats.BufferedBytes >= 0 && stats.BufferedBytesPeak <= Real.Options.BuffersBytesMax,
            Law.MemoryBounded,
            "The size of the buffered events is outside its limits.");
        return (stats.BlockedTotal > 0 ? Situations.FullBuffer : Situations.None)
            | (stats.CaughtUpTotal > 0 ? Situations.CatchUp : Situations.None)
            | (stats.GivenUpTotal > 0 ? Situations.Eviction : Situations.None);
    }

    /// <summary>Reads all keys at every revision, and compares the results with the model.</summary>
    public void CheckReads()
    {
        for (var revision = 0; revision <= Model.Revision; revision++)
        {
            var read = Real.Range(new RangeOp(Core.KeyRange.All) { Revision = revision });
            var expectedError = revision > 0 && revision < Model.Compacted ? StoreError.Compacted : StoreError.None;
            if (read.Error != expectedError)
            {
                throw Violated(
                    Law.CompactionError, $"A read at {revision} has the error {read.Error}, not {expectedError}.");
            }

            var pairs = read.IsOk ? read.Value.Kvs.Select(WatchMapping.ToModel).ToList() : null;
            if (pairs is not null && Difference.Of("Kvs", Model.History.ReadAll(revision), pairs) is { } wrong)
            {
                throw Violated(Law.LinearizableRevisions, $"In a read at {revision}, {wrong}.");
            }
        }
    }

    private void OnLockReleased()
    {
        Require(++_locksInStep != MaxLocksPerStep, Law.Convergence, "A call of the store never returns.");
        if (PreemptingWrite is { } kind)
        {
            PreemptingWrite = null;
            Write(kind);
        }
    }
}
