using System.Text.RegularExpressions;
using Google.Protobuf;
using Vigil.Sim.Engine;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Mutants;

/// <summary>The contents of explanation pages, and the command that writes them.</summary>
[Trait("Category", "Slow")]
public sealed class PageTests
{
    private const int MaxPage = 2 * 1024 * 1024;

    private static readonly Lazy<Schedule> Duplicate =
        new(() => Explained.Find("ResumeFromLastDelivered", "Resumable"));

    [Theory]
    [InlineData("ResumeFromLastDelivered")]
    [InlineData("ApplyTwice")]
    [InlineData("ForgetRights.Auth")]
    [InlineData("SkipUpToDate.Raft")]
    [InlineData("IgnoreEpoch.Histories")]
    [InlineData("ShareBatch.Store")]
    public void Recording_an_execution_does_not_change_it(string bug)
    {
        var (plain, recorded) = (Explained.Stored(bug).Run(), Explained.Stored(bug).Run(keepsTrace: true));
        Assert.Equal(plain.Hash, recorded.Hash);
        Assert.Equal(plain.Findings, recorded.Findings);
    }

    [Fact]
    public void A_correct_path_of_each_scope_has_a_page_without_marks() => AssertUnmarkedPaths(pathsPerScope: 1);

    [Fact]
    [Trait("Category", "Long")]
    public void Many_correct_paths_of_each_scope_have_pages_without_marks() => AssertUnmarkedPaths(pathsPerScope: 100);

    [Fact]
    public void The_page_of_a_cluster_with_users_has_the_state_of_each_member()
    {
        var states = Explained.Of(Explained.Stored("ForgetRights.Auth")).Nodes.Changes.Select(change => change.State);
        Assert.Contains(states, state => state.Role == "leader");
        Assert.Contains(states, state => state.Auth.StartsWith("auth on", StringComparison.Ordinal));
    }

    [Fact]
    public void A_state_that_lags_behind_its_step_is_noticed()
    {
        var explained = Explained.Of(Explained.Stored("ApplyTwice"));
        var late = explained.Nodes.Changes.Select(change => change with { Moment = change.Moment + 1 });
        var lateWrites = explained.Store.Revisions.Select(write => write with { Moment = int.MaxValue });
        var (nodes, store) = (new NodePanels([.. late]), explained.Store with { Revisions = [.. lateWrites] });

        StateBesideSteps.Check(explained.Data);
        Assert.All<IPanels[]>(
            [[nodes, explained.Store], [explained.Nodes, store]],
            panels => Assert.NotNull(
                Record.Exception(() => StateBesideSteps.Check(explained.Data with { Panels = panels }))));
    }

    [Fact]
    public void The_page_of_a_restore_has_the_fault_the_keys_and_the_positions()
    {
        var page = Explained.WithCheckedSteps(Explained.Stored("IgnoreEpoch.Histories")).Data;
        var rows = Assert.Single(page.Panels.OfType<RowPanels>()).Changes.Select(change => change.Row.Name).ToList();
        Assert.All(
            ["^revision$", "^key ", "^watcher ", "^saved position$"],
            name => Assert.Contains(rows, row => Regex.IsMatch(row, name)));
        Assert.Contains(page.Moments, one => one.Kind == MomentKind.Fault && one.Text.Contains("the operator"));
    }

    [Theory]
    [InlineData(false, 1, "get k", "got 1 pair, ok at 2")]
    [InlineData(true, 0, "count k", "got the count 1, ok at 2")]
    public void The_label_of_a_read_says_what_it_asked_for(bool countOnly, int pairs, string request, string response)
    {
        var read = new Api.RangeRequest { Key = ByteString.CopyFromUtf8("k"), CountOnly = countOnly };
        var found = new Api.RangeResponse { Header = new() { Revision = 2 }, Count = 1 };
        found.Kvs.AddRange(Enumerable.Repeat(new Api.KeyValue(), pairs));
        Assert.Equal((request, response), (LabelOf(read), LabelOf(found)));

        string LabelOf(IMessage message) =>
            MessageText.Read("/etcdserverpb.KV/Range", message == read, message.ToByteArray(), "Range").Text;
    }

    [Fact]
    public void The_page_of_a_schedule_is_deterministic() =>
        Assert.Equal(Explained.Of(Duplicate.Value).Page, Explained.Of(Duplicate.Value).Page);

    [Fact]
    public void A_written_page_is_recognized() => Assert.True(PageWriter.IsPage(Explained.Of(Duplicate.Value).Page));

    [Fact]
    public void Pages_of_unshrunk_executions_are_below_two_megabytes()
    {
        var pages = Enumerable.Range(1, 20)
            .Select(seed => new Setup(SuiteCatalog.Server).Run(new RandomWalk((ulong)seed)))
            .Select(report => Explained.Of(Schedule.Of(report, 1, nameof(Strategy.Random))).Page);
        Assert.All(pages, page => Assert.InRange(page.Length, 1, MaxPage));
    }

    [Theory]
    [InlineData("</script><script>alert(1)</script>")]
    [InlineData("<!--")]
    [InlineData("\u2028\u2029 & ' \" \\")]
    public void Text_is_escaped_inside_the_page_script(string text)
    {
        var data = Explained.Of(Duplicate.Value).Data;
        var page = PageWriter.Write(data with { Command = text });
        Assert.Equal(2, page.Split("</script>").Length - 1);
        Assert.Single(page.Split("<!--").Skip(1));
    }

    [Fact]
    public void The_event_that_breaks_the_law_is_marked()
    {
        var explained = Explained.Of(Duplicate.Value);
        var marked = explained.Store.Watches.SelectMany(watch => watch.Delivered).Where(item => item.IsBroken);
        Assert.Equal("duplicate", Assert.Single(marked).Mark);
        Assert.True(explained.Data.Moments[explained.Data.Target].IsBroken);
    }

    [Fact]
    public void The_causal_past_includes_the_sending_of_each_received_message()
    {
        var moments = Explained.Of(Duplicate.Value).Data.Moments;
        var came = moments.Where(m => m.IsCausal && m.Kind == MomentKind.Arrive).Select(m => m.Message).ToArray();
        Assert.NotEmpty(came);
        Assert.All(came, message =>
            Assert.True(moments.Single(m => m.Kind == MomentKind.Send && m.Message == message).IsCausal));
        Assert.DoesNotContain(moments.Skip(moments.Count - 1), moment => moment.IsCausal);
    }

    [Fact]
    public void The_ranking_of_causes_is_deterministic_and_ends_with_certainty()
    {
        var first = Explanation.RankCauses(Duplicate.Value);
        var second = Explanation.RankCauses(Duplicate.Value);
        Assert.Equal(first.Points, second.Points);
        Assert.Equal((first.From, first.To), (second.From, second.To));
        Assert.Equal(Duplicate.Value.Choices.Count, first.Points[^1].Choices);
        Assert.Equal(1, first.Points[^1].Share);
        Assert.Equal(1, first.To.Choices - first.From.Choices);
        Assert.Equal(first.IsDecisive, second.IsDecisive);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void The_explain_command_writes_the_page_next_to_the_schedule()
    {
        using var file = TemporaryFile.With(Duplicate.Value.Write(), ".schedule.json");
        var page = Path.ChangeExtension(file.Path, ".html");
        try
        {
            var (exitCode, output, _) = SimProcessRun.Run("explain", file.Path);
            Assert.Equal(1, exitCode);
            Assert.Contains("BROKEN    Resumable", output, StringComparison.Ordinal);
            Assert.Contains("cause     Resumable is violated in ", output, StringComparison.Ordinal);
            Assert.True(PageWriter.IsPage(File.ReadAllText(page)));
            Assert.Equal(1, SimProcessRun.Run("explain", file.Path, "--no-cause").ExitCode);
        }
        finally
        {
            File.Delete(page);
        }
    }

    [Fact]
    public void The_explain_command_overwrites_only_its_own_pages()
    {
        using var file = TemporaryFile.With(Duplicate.Value.Write());
        using var precious = TemporaryFile.With("precious", ".html");
        var (exitCode, _, errors) = SimProcessRun.Run("explain", file.Path, "--no-cause", "-o", precious.Path);
        Assert.Equal(2, exitCode);
        Assert.Contains("--force", errors, StringComparison.Ordinal);
        Assert.Equal("precious", File.ReadAllText(precious.Path));
        Assert.Equal(1, SimProcessRun.Run("explain", file.Path, "--no-cause", "-o", precious.Path, "--force").ExitCode);
        Assert.True(PageWriter.IsPage(File.ReadAllText(precious.Path)));
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Explain_refuses_invalid_schedules_like_replay()
    {
        using var file = TemporaryFile.With("not json");
        Assert.Equal(
            Refusal("replay", file.Path),
            Refusal("explain", file.Path));
        using var other = TemporaryFile.With(
            (Duplicate.Value with { Choices = [.. Duplicate.Value.Choices.Skip(1)] }).Write());
        Assert.Equal(3, SimProcessRun.Run("explain", other.Path).ExitCode);
    }

    private static void AssertUnmarkedPaths(int pathsPerScope) => Assert.All(
        SuiteCatalog.States.Scopes.SelectMany(_ => Enumerable.Range(1, pathsPerScope), (scope, seed) => (scope, seed)),
        path =>
        {
            var run = new Setup(SuiteCatalog.States) { Scope = path.scope }.Run(new RandomWalk((ulong)path.seed));
            var page = Explained.WithCheckedSteps(Schedule.Of(run, (ulong)path.seed, nameof(Strategy.Random))).Data;
            Assert.Empty(page.Violations);
            Assert.NotEmpty(page.Panels);
            var watches = page.Panels.OfType<StorePanels>().SelectMany(store => store.Watches).ToList();
            Assert.DoesNotContain(watches.SelectMany(watch => watch.Expected), one => one.Mark.Length > 0);
            Assert.DoesNotContain(watches.SelectMany(watch => watch.Delivered), one => one.Mark.Length > 0);
        });

    private static (int ExitCode, string Errors) Refusal(string command, string path)
    {
        var (exitCode, _, errors) = SimProcessRun.Run(command, path);
        return (exitCode, errors);
    }
}
