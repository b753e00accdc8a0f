using System.Text.Json;
using Vigil.Sim.Engine.Schedules;
using Vigil.Sim.World.Workloads;

namespace Vigil.Sim.World.Failures;

/// <summary>Serializes schedules as human-readable JSON that later builds can still interpret.</summary>
internal static class ScheduleFile
{
    private const string Kind = "vigil-schedule";
    private const int Format = 2;

    /// <summary>Writes a schedule.</summary>
    public static string Write(Schedule schedule)
    {
        var (sites, choices) = ChoiceTable.Write(schedule.Choices);
        var document = new Document(
            Kind,
            Format,
            schedule.Law,
            schedule.Mutant,
            schedule.Strategy,
            $"0x{schedule.Seed:x}",
            $"0x{schedule.Hash:x16}",
            schedule.Workload,
            sites,
            choices)
        {
            Build = schedule.Build,
            Events = schedule.Order.Labels,
            Order = RunLengths.Write(schedule.Order.Steps),
        };
        return JsonSerializer.Serialize(document, ScheduleJson.Options) + "\n";
    }

    /// <summary>Reads a schedule.</summary>
    /// <exception cref="ScheduleFormatException">
    /// The text is not a schedule, or its format is not supported by this build.
    /// </exception>
    public static Schedule Read(string text)
    {
        var document = ScheduleJson.Read<Document>(text, Kind, Format);
        if (document.Workload.Clients.Count == 0)
        {
            throw new ScheduleFormatException("Its workload has no clients.");
        }

        return new Schedule
        {
            Workload = document.Workload,
            Choices = ChoiceTable.Read(document.Sites, document.Choices),
            Mutant = document.Mutant,
            Hash = ChoiceTable.ReadNumber(document.Hash, "hash"),
            Law = document.Law,
            Seed = ChoiceTable.ReadNumber(document.Seed, "seed"),
            Strategy = document.Strategy,
            Build = document.Build,
            Order = ChoiceTable.ReadOrder(document.Events, document.Order),
        };
    }

    private sealed record Document(
        string Kind,
        int Format,
        string Law,
        string Mutant,
        string Strategy,
        string Seed,
        string Hash,
        Workload Workload,
        List<string> Sites,
        string Choices)
    {
        public string Build { get; init; } = "";

        public IReadOnlyList<string> Events { get; init; } = [];

        public string Order { get; init; } = "";
    }
}
