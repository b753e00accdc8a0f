using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>The situations that the main guarantees are about. A test that never reaches them proves nothing.</summary>
internal static class HistorySituations
{
    /// <summary>The term before the first election.</summary>
    private const ulong InitialTerm = 1;

    extension(ExecutionHistory history)
    {
        /// <summary>Whether a watch delivered events after a reconnect.</summary>
        public bool HasResumedWatch => history.Watches.Any(static watch =>
            watch.Items.SkipWhile(static item => item is not WatchReconnected).OfType<WatchEvents>().Any());

        /// <summary>Whether a watch received responses in more than one Raft term after the first election.</summary>
        public bool HasWatchAcrossTerms => history.Watches.Any(static watch =>
            watch.Sources.Select(static one => one.Term).Distinct().Count(static term => term > InitialTerm) > 1);

        /// <summary>Whether a watch received responses from more than one member.</summary>
        public bool HasWatchAcrossMembers =>
            history.Watches.Any(static watch => watch.Sources.DistinctBy(static one => one.Member).Count() > 1);

        /// <summary>Whether a watch ended with the compaction error.</summary>
        public bool HasCompactedWatch => history.Watches.Any(static watch => watch.Items is [.., WatchCompacted]);

        /// <summary>Whether a client's read got the compaction error.</summary>
        public bool HasCompactedRead => history.Operations.Any(static call =>
            call is { IsOfClient: true, Request: RangeRequest, Outcome.Error: ModelError.Compacted });

        /// <summary>Whether a client's call got no response.</summary>
        public bool HasLostResponse =>
            history.Operations.Any(static call => call is { IsOfClient: true, Outcome.IsUnknown: true });

        /// <summary>Whether a put began before the previous put had ended, and both succeeded.</summary>
        public bool HasOverlappingPuts
        {
            get
            {
                var puts = history.Operations.Where(static call => call is { Request: PutRequest, Outcome.IsOk: true });
                return puts.Zip(puts.Skip(1)).Any(static pair => pair.Second.Invoked < pair.First.Returned);
            }
        }
    }
}
