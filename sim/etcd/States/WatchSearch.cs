using Grpc.Core;
using Vigil.Model;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;
using static Vigil.Sim.Etcd.AdapterFeatures;

namespace Vigil.Sim.Etcd;

/// <summary>Declares the actions of a <see cref="WatchSystem"/> within a user's bounds.</summary>
internal sealed class WatchSearch(WatchBounds bounds, ConformanceOptions options) : IConstant
{
    /// <summary>The situation that a search must reach.</summary>
    public const string Events = "a watch delivers events";

    private const int MaxCalls = 2;

    /// <summary>The features that the search can use.</summary>
    private const AdapterFeatures Searched =
        WatchFromNow | RangeDeletes | PrevKv | Transactions | FutureWatches | FreshWatches | ProgressRequests;

    private static readonly HashRules Rules = new(RuntimeRules.Exact)
    {
        ConstantTypes = [typeof(IMethod)],
        Values = MessageHashes.Values,
        WithoutIdentity = [typeof(WatchRequest), typeof(KeyValue)],
    };

    private static readonly KeyRange Keys = EdgeCaseKeys.RangeOf(0, Narrowing.AllKeys);

    private readonly NameSet _leftOut =
    [
        .. Guarantee.LeftOutOfStateSearch,
        "reads and most options of requests, because only a search of executions covers them",
    ];

    /// <summary>The user's properties.</summary>
    public IReadOnlyList<WatchProperty> Properties => options.Properties;

    /// <summary>Returns the search.</summary>
    /// <param name="create">Creates a store, and returns its services and the features that it declares.</param>
    public StateSearch Declare(Func<StateWorld, (Action<ServiceBinderBase> Bind, AdapterFeatures Features)> create)
    {
        var search = StateSearch.Of(world => Create(world, create(world)))
            .FairAction("deliver a response to watch", WatchesWith(watch => watch.Stream?.HasResponse == true), Deliver)
            .FairAction("resume watch", WatchesWith(watch => watch is { Stream: null, HasEnded: false }), Resume)
            .Action("send", Writes, (system, write) => system.SendAsync(write))
            .When(system => system.Calls < MaxCalls).AtMost(bounds.Writes)
            .Action("send", Compactions, (system, compact) => system.SendAsync(compact))
            .When(system => system is { Calls: < MaxCalls, IsCompacting: false }).AtMost(bounds.Compactions)
            .Action("start", Starts, (system, watch) => system.WatchAsync(watch)).AtMost(bounds.Watches)
            .Action("break the stream of watch", WatchesWith(watch => watch.Stream is not null), Break)
            .AtMost(bounds.Breaks)
            .Action("request progress for watch", WatchesWith(one => one.Stream is not null && one.IsCreated), Ask)
            .When(system => system.Features.HasFlag(ProgressRequests)).AtMost(bounds.ProgressRequests);
        search = bounds is { Writes: > 0, Watches: > 0 } ? search.Sometimes(Events) : search;
        return search.With(declared => declared with
        {
            Goals = [static system => system.FindOwed()],
            LeftOut = _leftOut,
            IsBuiltIn = true,
            Rules = Rules,
            Describe = Violations.Of,
            NeverRests = Violations.NeverRests,
        });

        static void Deliver(WatchSystem system, int watch) => system.Deliver(system.Watches[watch]);

        static Task Resume(WatchSystem system, int watch) => system.ServeAsync(system.Watches[watch]);

        static void Break(WatchSystem system, int watch) => WatchSystem.Break(system.Watches[watch]);

        static void Ask(WatchSystem system, int watch) =>
            system.Watches[watch].Stream?.Send(new() { ProgressRequest = new() });
    }

    /// <summary>Records what the search can't check.</summary>
    public void LeaveOut(string what) => _leftOut.Add(what);

    /// <summary>Applies the user's properties to the responses of a watch.</summary>
    public void CheckProperties(SearchedWatch watch)
    {
        var request = watch.Request.ToClient().ToRequest(watch.Request.StartRevision).CreateRequest;
        if (Properties.FirstOrDefault(one => !one.Holds(request, watch.Responses)) is { } violated)
        {
            throw new StateViolationException(
                new(violated.Name, Guarantee: "", "The property doesn't hold after the last response."));
        }
    }

    private static Func<WatchSystem, IEnumerable<int>> WatchesWith(Func<SearchedWatch, bool> condition) =>
        system => Enumerable.Range(0, system.Watches.Count).Where(index => condition(system.Watches[index]));

    private static IEnumerable<Request> Writes(WatchSystem system)
    {
        var put = new PutRequest(Keys.Key, system.NextValue);
        yield return put;
        yield return system.Features.HasFlag(Transactions)
            ? new TxnRequest { Success = [put, new PutRequest(EdgeCaseKeys.KeyOf(1), put.Value)] }
            : new PutRequest(EdgeCaseKeys.KeyOf(1), put.Value);
        if (system.Model.Revision > 1 || system.Calls > 0)
        {
            yield return new DeleteRangeRequest(system.Features.HasFlag(RangeDeletes) ? Keys : KeyRange.Of(Keys.Key));
        }
    }

    private static IEnumerable<Request> Compactions(WatchSystem system)
    {
        var model = system.Model;
        for (var revision = Math.Max(2, model.CompactRevision + 1); revision <= model.Revision; revision++)
        {
            yield return new CompactRequest(revision);
        }
    }

    private static IEnumerable<WatchRequest> Starts(WatchSystem system) =>
        from start in (long[])[0, 2, 3]
        where start == 0
            ? system.Features.HasFlag(WatchFromNow)
            : start <= system.Model.Revision + 1 || system.Features.HasFlag(FutureWatches)
        select new WatchRequest(Keys) { StartRevision = start, PrevKv = system.Features.HasFlag(PrevKv) };

    private WatchSystem Create(StateWorld world, (Action<ServiceBinderBase> Bind, AdapterFeatures Features) store)
    {
        var support = new Support(Searched).Without(options.Excluded | ~store.Features, "of an exclusion");
        _leftOut.AddRange(support.LeftOut);
        return new WatchSystem(world, this, store.Bind, support.Features);
    }
}
