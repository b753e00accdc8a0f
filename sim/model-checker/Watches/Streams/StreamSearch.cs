using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.ModelChecker;

/// <summary>Declares the actions of a <see cref="StreamSystem"/> within the bounds of a scope.</summary>
internal sealed class StreamSearch(StreamScope scope)
{
    /// <summary>Returns the search. The system itself checks each response, and what is owed at rest.</summary>
    public StateSearch Declare()
    {
        var empty = new ModelHistory();
        var search = StateSearch.Of(world => new StreamSystem(world, scope, empty))
            .FairAction("read", system => system.Read()).When(system => system.CanRead)
            .Action("write", Writes, (system, kind) => system.Write(kind))
            .Action("read, and preempt the next wait by", Preemptions, (system, kind) => system.Read(preemption: kind))
                .When(system => system.CanRead)
            .Action("read without memory for a response", system => system.Read(hasMemory: false))
                .When(system => system.CanRead).AtMost(scope.MemoryShortages)
            .Action("compact at revision", system => system.Model.Compactable, (system, at) => system.Compact(at))
                .AtMost(scope.Compactions)
            .Action("cancel watch", system => system.WatchIds, (system, id) => system.Cancel(id))
                .AtMost(scope.Cancellations)
            .Action("install", Snapshots, (system, snapshot) => system.Install(snapshot.History, snapshot.Compacted))
                .AtMost(scope.Snapshots)
            .Action("create a watch that", Creations, (system, one) => system.Create(one.Request, one.Preemption))
                .AtMost(scope.Watches)
            .Action("free the compacted history", system => system.Scrub())
                .When(system => system.Model.Compacted > 0).AtMost(scope.Scrubs)
            .Action("request progress", system => system.RequestProgress()).AtMost(scope.ProgressRequests)
            .Action("let the interval of progress notifications pass", system => system.Tick()).AtMost(scope.Ticks)
            .AtRest("the reader waits", system => !system.CanRead);
        return scope.Required.Names().Aggregate(search, static (all, name) => all.Sometimes(name))
            .With(static declared => declared with
            {
                Invariants = [static system => system.CheckReadsAndClose()],
                LeftOut = Guarantee.LeftOutOfStateSearch,
                IsBuiltIn = true,
                Rules = IgnoredFields.Rules,
                Describe = Violations.Of,
                NeverRests = Violations.NeverRests,
            });
    }

    private WriteKind[] Writes(StreamSystem system) =>
        Array.FindAll(scope.WriteKinds, kind => scope.CanWrite(system.Model.History, kind));

    private WriteKind[] Preemptions(StreamSystem system) => scope.HasPreemptions ? Writes(system) : [];

    private IEnumerable<Snapshot> Snapshots(StreamSystem system) =>
        from kind in Writes(system)
        from puts in Enumerable.Range(0, scope.Writes - system.Model.History.Writes.Length)
        let ahead = Enumerable.Repeat(WriteKind.PutA, puts).Append(kind)
            .Aggregate(system.Model.History, static (earlier, next) => earlier.After(next))
        from compacted in new[] { system.Model.Compacted, system.Model.History.Revision + puts + 1 }
        select new Snapshot(ahead, compacted);

    private IEnumerable<Creation> Creations(StreamSystem system) =>
        from shape in scope.Shapes
        from start in scope.Starts
        from write in Preemptions(system).Cast<WriteKind?>().Prepend(null)
        select new Creation(shape with { StartRevision = start }, write);

    private sealed record Snapshot(ModelHistory History, int Compacted)
    {
        public override string ToString() =>
            $"a snapshot that is compacted at {Compacted}, and ends with {History.DescribeLastWrite()}";
    }

    private sealed record Creation(Model.WatchRequest Request, WriteKind? Preemption)
    {
        public override string ToString() =>
            Request.Describe() + (Preemption is null ? "" : $", and preempt the creation by {Preemption}");
    }
}
