using Vigil.Properties.Support;
using Vigil.Sim.Suites;
using Xunit;

namespace Vigil.Properties.Locks;

/// <summary>The services that the sweeps don't call keep their guarantees whatever fails.</summary>
public sealed class ServiceProperties
{
    [Fact]
    [Trait("Category", "Slow")]
    public void A_lock_never_has_two_owners_at_once() =>
        SuiteCatalog.Locks.Check(150).MustReach(Ownership.Owned, perExecution: 2);

    [Fact]
    [Trait("Category", "Long")]
    public void A_lock_never_has_two_owners_in_a_long_search() =>
        SuiteCatalog.Locks.Check(1000).MustReach(Ownership.Owned, perExecution: 2);

    [Fact]
    [Trait("Category", "Slow")]
    public void A_streamed_range_is_the_range_at_one_revision() => SuiteCatalog.RangeStreams
        .Check(100).MustReach(RangeStreamTest.SeveralParts, perExecution: 2);

    [Fact]
    [Trait("Category", "Long")]
    public void Members_agree_on_all_that_operators_change() =>
        SuiteCatalog.Operators.Check(60).MustReach(OperatorTest.Changed, perExecution: 5);

    [Fact]
    [Trait("Category", "Long")]
    public void Members_agree_on_all_that_operators_change_in_a_long_search() =>
        SuiteCatalog.Operators.Check(200).MustReach(OperatorTest.Changed, perExecution: 5);
}
