using Vigil.Sim.Harness.Reports;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Replay;

/// <summary>Schedule files of released builds have the former names of some properties.</summary>
public sealed class FormerNameTests
{
    [Theory]
    [InlineData("GiveUpWatch.Client", "Documented", "ClientContract")]
    [InlineData("SurviveReadError.Requests", "Documented", "MatchesModel")]
    [InlineData("LeaveLease.Recipes", "Held", "RecipeContract")]
    [InlineData("ShareNever", "Shares", "WatchesShared")]
    [InlineData("TrustReplay", "Proven", "PeersAuthenticated")]
    [InlineData("VoteTwice", "Thrift", "NoRedundantMessages")]
    public void A_former_name_is_read_as_the_current_name(string file, string former, string current)
    {
        var folder = Path.Combine(Repository.Root, "sim", "mutants", "schedules");
        var stored = Schedule.Read(File.ReadAllText(Directory.GetFiles(folder, $"{file}.*json")[0]));

        var text = (stored with { Law = former }).Write();

        Assert.Equal(current, Schedule.Read(text).Law);
    }
}
