using Vigil.Sim.Etcd;
using Vigil.Sim.Testing;
using Xunit;
using static Vigil.Sim.Etcd.AdapterFeatures;

namespace Vigil.Samples.Store;

public sealed class MyStoreTests
{
    private static readonly ConformanceOptions Options = new()
    {
        Excluded = Limits | Sorting | KeysOnly | RevisionFilters | IgnoreValue | SharedStreams | ProgressRequests,
    };

    [Fact]
    public void My_store_conforms() =>
        Simulation.Check(world => EtcdProperties.CheckServicesAsync(world, new MyStore().Bind, Options));

    [Fact]
    public void My_watch_is_right_in_every_state() =>
        EtcdProperties.StatesOfServices(_ => new MyStore().Bind, options: Options).Check();
}
