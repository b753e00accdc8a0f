using FsCheck;
using FsCheck.Fluent;
using Vigil.Sim.Harness;
using static Vigil.Properties.Support.Combinators;

namespace Vigil.Properties.Support;

/// <summary>Crosses the short cases of a property with the other features of the store.</summary>
internal static class Variations
{
    /// <summary>Coyote's steps are expensive, so the default tests leave longer bursts to Vigil's scheduler.</summary>
    private const int ShortBurst = 70;

    /// <summary>Adds <see cref="WithFeatures"/>, and runs the cases on one server in memory or on a disk.</summary>
    /// <inheritdoc cref="WithFeatures"/>
    public static Gen<Case> WithVariations(this Gen<Case> cases, int maxBurst = ShortBurst) =>
        cases.WithFeatures(maxBurst).InMemoryOrOnDisk();

    /// <summary>Gives some cases all options, a rare sequence, a burst, preemption, or raw gRPC watches.</summary>
    /// <param name="cases">The short cases.</param>
    /// <param name="maxBurst">The most writes that a burst can have.</param>
    public static Gen<Case> WithFeatures(this Gen<Case> cases, int maxBurst = ShortBurst) =>
        cases.Select(test => test.Workload)
            .InPercent(55, plain => Drawn(random => WorkloadGenerator.WithAllOptions(random.Choices, plain)))
            .InPercent(15, WithRareSequence)
            .InPercent(6, plain => Drawn(random => Bursts.AddTo(plain, random, maxBurst)))
            .InPercent(40, plain => Gen.Constant(plain with { World = plain.World with { Preempts = true } }))
            .InPercent(33, plain => Gen.Constant(plain.Select(StreamStep.WithoutLibrary)))
            .Select(workload => new Case(workload));

    /// <summary>Appends steps that independent draws seldom put in this order.</summary>
    private static Gen<Workload> WithRareSequence(Workload plain) =>
        from steps in Gen.OneOf(Steps.LeaseLife, Steps.TwiceInOneRevision)
        select plain with { Clients = [new([.. plain.Clients[0].Steps, .. steps]), .. plain.Clients.Skip(1)] };

    private static Gen<Workload> InPercent(this Gen<Workload> all, int percent, Func<Workload, Gen<Workload>> vary) =>
        Gen.Frequency((percent, all.SelectMany(vary)), (100 - percent, all));
}
