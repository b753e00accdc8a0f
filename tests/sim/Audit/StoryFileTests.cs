using Vigil.Sim.Audit;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Audit;

/// <summary>Stories survive a round trip through files, and errors say what is wrong with an invalid one.</summary>
public sealed class StoryFileTests
{
    [Fact]
    public void Generated_stories_survive_a_round_trip()
    {
        for (var round = 0; round < 200; round++)
        {
            var text = StoryFile.Write(AuditPlanGenerator.Draw(7, round, 0, Focus.Any, 3, isOurs: true));
            Assert.Equal(text, StoryFile.Write(StoryFile.Parse(text, "x")));
        }
    }

    [Fact]
    public void A_soak_test_kills_and_pauses_in_every_way_and_survives_a_round_trip()
    {
        var text = StoryFile.Write(AuditPlanGenerator.Draw(7, 0, 0, Focus.Soak, 0, isOurs: true));
        var story = StoryFile.Parse(text, "x");
        Assert.True(story.IsSoak);
        Assert.Equal(
            [AuditFaultKind.Kill, AuditFaultKind.KillAll, AuditFaultKind.KillTwice, AuditFaultKind.Pause],
            story.Faults.Select(fault => fault.Kind).Distinct().Order());
        Assert.Throws<AuditException>(() => AuditPlanGenerator.Draw(7, 0, 3, Focus.Soak, 0, isOurs: false));
    }

    [Fact]
    public void A_seed_determines_the_story() => Assert.Equal(
        StoryFile.Write(AuditPlanGenerator.Draw(3, 5, 0, Focus.Any, 3, isOurs: true)),
        StoryFile.Write(AuditPlanGenerator.Draw(3, 5, 0, Focus.Any, 3, isOurs: true)));

    [Fact]
    public void Members_that_the_audit_did_not_start_are_never_killed_or_paused() => Assert.All(
        Enumerable.Range(0, 200).SelectMany(
            round => AuditPlanGenerator.Draw(1, round, 3, Focus.Members, 3, isOurs: false).Faults),
        fault => Assert.DoesNotContain(
            fault.Kind, new[] { AuditFaultKind.Kill, AuditFaultKind.Pause, AuditFaultKind.Replace }));

    [Theory]
    [InlineData("[]", "is not an audit script")]
    [InlineData("""{"kind":"vigil-schedule","format":1,"story":null}""", "does not contain \"kind\"")]
    [InlineData("""{"kind":"vigil-audit-story","format":9,"story":null}""", "reads 1")]
    [InlineData("""{"kind":"vigil-audit-story","format":1,"story":null}""", "has no \"story\"")]
    [InlineData("""{"kind":"vigil-audit-story","format":1,"story":{"members":0}}""", "from 1 to 9")]
    [InlineData("""{"kind":"vigil-audit-story","format":1,"story":{"members":1,"clients":[]}}""", "no clients")]
    [InlineData("""{"kind":"vigil-audit-story","format":1,"story":{"members":1,"wishes":[]}}""", "wishes")]
    [InlineData(
        """
        {"kind":"vigil-audit-story","format":1,"story":{"members":1,"clients":[{"steps":[]}],
        "faults":[{"kind":"Kill","member":4}]}}
        """,
        "does not exist, or a negative time")]
    [InlineData(
        """
        {"kind":"vigil-audit-story","format":1,"story":{"members":1,"clients":[{"steps":[{"times":2}]}],"faults":[]}}
        """,
        "a step has no")]
    [InlineData(
        """
        {"kind":"vigil-audit-story","format":1,"story":{"members":1,"clients":[{"first":1,"steps":[]}],"faults":[]}}
        """,
        "first member does not exist")]
    [InlineData(
        """
        {"kind":"vigil-audit-story","format":1,"story":{"members":1,"clients":[{"steps":[]}],
        "faults":[{"kind":"Kill","member":-3}]}}
        """,
        "\"printed\"")]
    [InlineData(
        """
        {"kind":"vigil-audit-story","format":1,"story":{"members":1,"clients":[{"steps":[]}],
        "faults":[{"kind":"Kill","client":0,"step":2,"untilStep":2}]}}
        """,
        "\"untilStep\"")]
    public void An_invalid_story_is_refused_with_the_reason(string text, string reason)
    {
        var refused = Assert.Throws<AuditException>(() => StoryFile.Parse(text, "here.json"));
        Assert.StartsWith("here.json", refused.Message, StringComparison.Ordinal);
        Assert.Contains(reason, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_missing_story_file_is_named() => Assert.Contains(
        "nowhere.json", Assert.Throws<AuditException>(() => StoryFile.Read("nowhere.json")).Message,
        StringComparison.Ordinal);

    [Fact]
    public void Every_story_in_the_docs_can_be_read()
    {
        var kept = Directory.GetFiles(Path.Combine(Repository.Root, "docs/audit"), "*.story.json");
        Assert.True(kept.Length >= 8, $"{kept.Length} stories are kept.");
        Assert.All(kept, path => Assert.NotEmpty(StoryFile.Read(path).Law));
    }
}
