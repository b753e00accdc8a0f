using FsCheck;
using FsCheck.Fluent;
using Vigil.Sim.Harness;
using Vigil.Sim.Suites;
using Vigil.Tests.Support;

namespace Vigil.Properties.Support;

/// <summary>Tells FsCheck how to shrink a <see cref="Case"/>.</summary>
/// <remarks>
/// The oracle's checks hold for any case, so the simulator's shrinker takes over their failures. A property's own check
/// may hold only for the cases of its generator, and may refer to the case. FsCheck shrinks those failures.
/// </remarks>
internal static class CaseShrinking
{
    private const int SamplesOfEachSize = 100;

    /// <summary>The cases of a generator, which shrink by losing steps, faults, options and settings.</summary>
    /// <remarks>
    /// A smaller case gains only values that the generator produces, and keeps those that it always produces.
    /// </remarks>
    /// <param name="cases">The generator.</param>
    /// <param name="keeps">What else a smaller case must satisfy, such as an order of steps; null for nothing.</param>
    public static Arbitrary<Case> WithShrinking(this Gen<Case> cases, Func<Case, bool>? keeps = null)
    {
        var property = PropertyRun.Current;
        var samples = new Lazy<List<HashSet<string>>>(() =>
        [
            .. from size in (int[])[1, 10, 100]
               from test in cases.Sample(SamplesOfEachSize, new Rnd(1), size)
               select ValuesOf(test.Workload),
        ]);
        return Arb.From(property.Recorded?.Workload is { } recorded ? Gen.Constant(new Case(recorded)) : cases, Shrink);

        IEnumerable<Case> Shrink(Case larger)
        {
            var values = new Lazy<HashSet<string>>(() => ValuesOf(larger.Workload));
            var limit = SuiteCatalog.For(larger.Workload).ShrinkExecutions;
            var smaller = WorkloadShrinks.Of(larger.Workload).TakeWhile(_ => property.Shrinks
                && property.SmallestRun is not { Setup.OwnChecks: null } && property.ShrinkExecutions < limit);
            return smaller.Where(IsLikeSamples).Select(workload => new Case(workload)).Where(keeps ?? (_ => true));

            bool IsLikeSamples(Workload workload)
            {
                var (before, after) = (values.Value, ValuesOf(workload));
                return after.Except(before).All(gained => samples.Value.Exists(sample => sample.Contains(gained)))
                    && before.Except(after).All(lost => samples.Value.Exists(sample => !sample.Contains(lost)));
            }
        }
    }

    /// <summary>The values of the settings, steps and faults, each as a text such as <c>PutStep.Key = 2</c>.</summary>
    private static HashSet<string> ValuesOf(Workload workload) =>
    [
        $"Clients = {workload.Clients.Count}",
        .. from part in (object[])[workload.World, .. workload.Clients.SelectMany(one => one.Steps), .. workload.Faults]
           from member in part.GetType().GetProperties()
           where member.CanWrite
           select $"{part.GetType().Name}.{member.Name} = {CSharpLiteral.Write(member.GetValue(part), indent: 0)}",
    ];
}
