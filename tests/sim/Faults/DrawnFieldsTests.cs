using System.Collections;
using System.Reflection;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Xunit;

namespace Vigil.Tests.Sim.Faults;

/// <summary>What a workload can say, some drawn workload does say.</summary>
[Trait("Category", "Slow")]
public sealed class DrawnFieldsTests
{
    /// <summary>Exhaustive searches, measurements and the embedded suite set these fields themselves.</summary>
    private static readonly string[] NotForSweeps =
    [
        $"{nameof(WorldOptions)}.{nameof(WorldOptions.FreezesWhenQuiet)}",
        $"{nameof(WorldOptions)}.{nameof(WorldOptions.HasShortTicks)}",
        $"{nameof(WorldOptions)}.{nameof(WorldOptions.Embedding)}",
        $"{nameof(WorldOptions)}.{nameof(WorldOptions.IsStandalone)}",

        // The three properties draw these, and require each pair of their features.
        $"{nameof(WorldOptions)}.{nameof(WorldOptions.TokenTtlMs)}",
        $"{nameof(WorldOptions)}.{nameof(WorldOptions.OverlappingSteps)}",
        $"{nameof(WorldOptions)}.{nameof(WorldOptions.Etcd)}",
    ];

    [Fact]
    public void Every_field_of_every_step_and_option_is_drawn_with_two_values()
    {
        var values = new Dictionary<string, HashSet<string>>();
        WorkloadProfile[] scopes = [new(), WorkloadProfiles.Clusters, WorkloadProfiles.Clusters.Slowly()];
        for (var seed = 1UL; seed <= 600; seed++)
        {
            Visit(scopes[seed % 3].Draw(new ChoiceStream(new RandomWalk(seed))));
            Visit(Guarantee.All[(int)seed % Guarantee.All.Count].Draw(new ChoiceStream(new RandomWalk(seed))));
        }

        var types = typeof(ScriptStep).Assembly.GetTypes().Where(static type => type.IsSubclassOf(typeof(ScriptStep)))
            .Concat([typeof(WorldOptions), typeof(FaultStep), typeof(Point), typeof(ComparedRange)]);
        var fixedFields = types.SelectMany(static type => type.GetProperties().Select(NameOf))
            .Where(name => values.GetValueOrDefault(name) is not { Count: > 1 });
        Assert.Equal(NotForSweeps, fixedFields);

        // The three properties draw restores, and require them beside each other feature.
        var drawnKinds = values[$"{nameof(FaultStep)}.{nameof(FaultStep.Kind)}"];
        Assert.Equal([nameof(FaultKind.Restore)], Enum.GetNames<FaultKind>().Except(drawnKinds));

        void Visit(object? value)
        {
            foreach (var item in value as IEnumerable ?? Array.Empty<object>())
            {
                Visit(item);
            }

            var isRecord = value?.GetType() is { IsClass: true, IsArray: false } type
                && type.Assembly == typeof(Workload).Assembly && value is not IEnumerable;
            foreach (var property in isRecord ? value!.GetType().GetProperties() : [])
            {
                var its = property.GetValue(value);
                values.TryAdd(NameOf(property), []);
                values[NameOf(property)].Add(its is IEnumerable list ? $"{list.Cast<object>().Count()}" : $"{its}");
                Visit(its);
            }
        }
    }

    private static string NameOf(PropertyInfo property) => $"{property.DeclaringType!.Name}.{property.Name}";
}
