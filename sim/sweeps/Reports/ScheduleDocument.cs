using System.Collections;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Vigil.Sim.Engine;
using Vigil.Sim.Engine.Schedules;
using Vigil.Sim.Harness;
using Vigil.Sim.Suites;

namespace Vigil.Sim.Sweeps;

/// <summary>Converts between a <see cref="Schedule"/> and its file.</summary>
internal static class ScheduleDocument
{
    /// <summary>The first format that describes all suites in the same way.</summary>
    private const int FormatWithSuites = 4;

    /// <summary>Before format 4, only a property's own check saved a schedule without a law.</summary>
    private const string UnknownProperty = "dotnet test properties";

    private static readonly JsonSerializerOptions WithoutDefaults = new(ScheduleFile.Options)
    {
        TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { OmitDefaults } },
    };

    /// <summary>Returns the text of the file, in the latest format.</summary>
    public static string Write(Schedule schedule)
    {
        var setup = new StoredSetup(schedule.Mutant)
        {
            Suite = schedule.Suite.Name,
            Scope = schedule.Scope,
            Members = schedule.Members,
            HasOptionalOperations = schedule.HasOptionalOperations,
            Test = schedule.Test,
            Workload = schedule.Workload,
            Build = schedule.Build,
        };
        var node = JsonSerializer.SerializeToNode(setup, WithoutDefaults);
        return ScheduleFile.Write(new RecordedExecution<JsonNode?>(
            schedule.Law, schedule.Strategy, schedule.Seed, schedule.Hash, node, schedule.Choices, schedule.Order)
        {
            IsCompact = schedule.IsCompact,
        });
    }

    /// <inheritdoc cref="Schedule.Read"/>
    public static Schedule Read(string text)
    {
        if (!ScheduleFile.IsOfSuite(text))
        {
            throw new ScheduleFormatException(
                "The file has no workload and no suite, so it is not from Vigil's own simulation.");
        }

        var recorded = ScheduleFile.Read<StoredSetup>(text);
        var setup = recorded.Setup;
        var suite = ReadSuite(setup);

        // If this build has no law with the recorded name, a replay must not call the failure gone.
        var isKnown = recorded.Message.Length == 0 || setup.Test.Length > 0 || suite.Laws.Contains(recorded.Message);
        var schedule = new Schedule
        {
            Suite = suite,
            Scope = setup.Scope,
            Members = setup.Members,
            Workload = setup.Workload,
            HasOptionalOperations = setup.HasOptionalOperations,
            Test = setup.Test,
            Mutant = setup.Mutant,
            Build = setup.Build,
            Choices = recorded.Choices,
            IsCompact = recorded.IsCompact,
            Hash = recorded.Hash,
            Law = isKnown ? recorded.Message : Schedule.AnyLaw,
            Seed = recorded.Seed,
            Strategy = recorded.Strategy,
            Order = recorded.Order,
        };
        return recorded.Format < FormatWithSuites ? Upgrade(schedule, setup) : schedule;
    }

    private static Suite ReadSuite(StoredSetup setup)
    {
        if (setup.Workload is { } workload)
        {
            return workload.Clients.Count > 0
                ? SuiteCatalog.Find(setup.Suite) as WorkloadSuite ?? SuiteCatalog.For(workload)
                : throw new ScheduleFormatException("The file's workload has no clients.");
        }

        var name = setup.Search ?? setup.Suite;
        var suite = name == SuiteCatalog.States.Name
            ? SuiteCatalog.States
            : SuiteCatalog.Find(name) ?? throw new ScheduleFormatException($"This build has no suite '{name}'.");
        if (setup.Scope.Length > 0 && !suite.HasScope(setup.Scope))
        {
            throw new ScheduleFormatException($"The suite {suite} has no scope '{setup.Scope}'.");
        }

        return suite.RejectMembers(setup.Members) is { } reason
            ? throw new ScheduleFormatException($"The file's members are invalid: {reason}")
            : suite;
    }

    /// <summary>Supplies what earlier formats did not record: the scope, the law of a test, and the property.</summary>
    private static Schedule Upgrade(Schedule schedule, StoredSetup setup)
    {
        var mutant = setup.Search is null ? null : DeliberateBugs.CaseOf(setup.Mutant, schedule.Suite);
        return schedule with
        {
            Scope = mutant?.Scope ?? "",
            Law = schedule.Suite is TestSuite ? Schedule.AnyLaw : schedule.Law,
            Test = schedule.Law.Length == 0 ? UnknownProperty : "",
        };
    }

    /// <summary>Omits computed properties, and optional properties that have their default values.</summary>
    private static void OmitDefaults(JsonTypeInfo type)
    {
        foreach (var property in type.Properties)
        {
            if (property is { AssociatedParameter: null, IsRequired: false, Get: { } get })
            {
                property.ShouldSerialize = (owner, value) =>
                    property.Set is not null && !AreEqual(value, get(RecordDefaults.Of(owner).Plain));
            }
        }

        static bool AreEqual(object? value, object? defaultValue) => Equals(value, defaultValue)
            || (value is ICollection { Count: 0 } && defaultValue is ICollection { Count: 0 });
    }

    /// <summary>The mutant is first, because the tool looks for it there before it loads a build.</summary>
    private sealed record StoredSetup(string Mutant)
    {
        public string Suite { get; init; } = "";

        /// <summary>The suite in format 3, in files of <c>mutants --keep</c>.</summary>
        public string? Search { get; init; }

        public string Scope { get; init; } = "";

        public IReadOnlyList<int> Members { get; init; } = [];

        public bool HasOptionalOperations { get; init; }

        public string Test { get; init; } = "";

        public Workload? Workload { get; init; }

        public string Build { get; init; } = "";
    }
}
