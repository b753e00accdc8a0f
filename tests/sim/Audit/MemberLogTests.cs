using Vigil.Sim.Audit;
using Xunit;

namespace Vigil.Tests.Sim.Audit;

/// <summary>A member's output is recorded, and tests can wait for a line.</summary>
public sealed class MemberLogTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("log-");
    private readonly MemberLog _log;

    public MemberLogTests() => _log = new MemberLog(Path.Combine(_directory.FullName, "a.log"));

    public void Dispose()
    {
        _log.Dispose();
        _directory.Delete(recursive: true);
    }

    [Fact]
    public async Task Waiting_for_a_line_ignores_earlier_ones()
    {
        _log.Write("applying snapshot 1");
        var printed = _log.PrintedAsync("applying snapshot");
        _log.Write("applied it");
        Assert.False(printed.IsCompleted);
        _log.Write("I | applying snapshot 2");
        await printed;
    }

    [Fact]
    public void The_last_lines_are_kept()
    {
        Enumerable.Range(0, 100).ToList().ForEach(i => _log.Write($"line {i}"));
        Assert.Equal("line 94\nline 95\nline 96\nline 97\nline 98\nline 99", _log.LastLines);
    }

    [Fact]
    public void A_panic_message_is_shown_with_the_start_of_its_stack_trace()
    {
        _log.Write("served");
        _log.Write("panic: no such page");
        Enumerable.Range(0, 20).ToList().ForEach(i => _log.Write($"\tmain.go:{i}"));
        Assert.StartsWith("panic: no such page\n\tmain.go:0\n", _log.LastLines, StringComparison.Ordinal);
    }
}
